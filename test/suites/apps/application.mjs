/** What all Node.js applications share. See test/suites/apps/run.ts. */
import { setTimeout as sleep } from 'node:timers/promises';

const { HOST, PORT, PASSWORD } = process.env;
export const connection = { host: HOST, port: Number(PORT), password: PASSWORD, maxRetriesPerRequest: null };

let isStopped = false;
process.stdin.resume().on('end', () => (isStopped = true));

/** Calls `send` with 1, 2, 3 and so on, at least `atLeast` times and until the input ends. Returns the last number. */
export async function sendJobs(send, atLeast = 1000) {
  let number = 0;
  while (!isStopped || number < atLeast) {
    number += 1;
    await retry(() => send(number));
    await sleep(20);
  }
  return number;
}

/** An error doesn't tell whether the command was executed, so jobs have IDs: a job that is sent twice is stored once. */
async function retry(act) {
  for (;;)
    try {
      return await act();
    } catch (error) {
      console.error(`retrying: ${error.message}`);
      await sleep(100);
    }
}

/** Counts how often each job ran. */
export class Jobs {
  #runs = new Map();

  ran(id) {
    this.#runs.set(id, (this.#runs.get(id) ?? 0) + 1);
  }

  /** How many of the first `sent` jobs are missing in the gaps that touch one of these numbers. */
  missingAround(numbers, sent) {
    const missing = new Set();
    for (const number of numbers) {
      for (let id = number; id >= 1 && !this.#runs.has(id); id -= 1) missing.add(id);
      for (let id = number + 1; id <= sent && !this.#runs.has(id); id += 1) missing.add(id);
    }
    return missing.size;
  }

  /** Waits until `sent` jobs have run. */
  async count(unit, sent, secondsMax = 120) {
    for (let second = 0; second < secondsMax && this.#runs.size < sent; second += 1) await sleep(1000);
    await sleep(2000);
    const repeated = [...this.#runs.values()].filter((times) => times > 1).length;
    return { unit, sent, lost: sent - this.#runs.size, repeated };
  }
}

export function report(counts) {
  process.stdout.write(`${JSON.stringify(counts)}\n`, () => process.exit(0));
}
