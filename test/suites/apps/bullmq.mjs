/** BullMQ: four workers, delayed jobs, jobs that fail at first, and flows. */
import { FlowProducer, Queue, Worker } from 'bullmq';
import { connection, Jobs, report, sendJobs } from './application.mjs';

const jobs = new Jobs();
const queue = new Queue('mail', { connection });
const flows = new FlowProducer({ connection });
// A worker that loses a reply leaves its job locked. Shorter than the default of 30 seconds, so that the test ends sooner.
const options = { connection, concurrency: 5, lockDuration: 10_000, stalledInterval: 5000 };
const run = async (job) => {
  if (job.data.failsAtFirst && job.attemptsMade === 0) throw new Error('try again');
  jobs.ran(job.id);
};
const workers = Array.from({ length: 4 }, () => new Worker('mail', run, options));
for (const each of [queue, flows, ...workers]) each.on('error', () => undefined);

const child = (number, index) => ({ name: 'child', queueName: 'mail', data: {}, opts: { jobId: `job-${number}-${index}` } });
let children = 0;
const sent = await sendJobs(async (number) => {
  const opts = { jobId: `job-${number}`, attempts: 3, backoff: 100, delay: number % 5 === 0 ? 2000 : 0 };
  const data = { failsAtFirst: number % 7 === 0 };
  if (number % 50 !== 0) return queue.add('job', data, opts);
  await flows.add({ name: 'parent', queueName: 'mail', data, opts, children: [child(number, 1), child(number, 2)] });
  children += 2;
});
report([await jobs.count('jobs', sent + children)]);
