/** Real clients upload a folder and download it again, while leaders and followers are killed in turn. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServiceAddress } from '../../support/service-address.ts';
import { table } from '../../support/report.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { Killer } from './killer.ts';
import { run, withCluster } from './setup.ts';
import type { Measured } from './setup.ts';

const KILLS_MIN = 4;
const SIZES = [0, 40_000_000, 9_000_000, ...Array.from({ length: 47 }, (_, at) => at ** 3 + at)];

/** The commands that copy `source` to `target` through a new bucket. */
function commandsOf(host: string, bucket: string, source: string, target: string): Readonly<Record<string, string[][]>> {
  const rclone = [
    'rclone',
    '--config=',
    '--s3-provider=Other',
    '--s3-env-auth',
    `--s3-endpoint=http://${host}`,
    '--s3-upload-cutoff=8M',
  ];
  const restic = ['restic', '--no-cache', `--repo=s3:http://${host}/${bucket}`];
  const s3cmd = ['s3cmd', '--config=/dev/null', '--no-ssl', `--host=${host}`, `--host-bucket=${host}`];
  const boto3 = (direction: string, folder: string) => [
    'python',
    'test/suites/s3/boto3_client.py',
    direction,
    `http://${host}`,
    bucket,
    folder,
  ];
  return {
    boto3: [boto3('up', source), boto3('down', target)],
    rclone: [
      [...rclone, 'copy', source, `:s3:${bucket}`],
      [...rclone, 'copy', `:s3:${bucket}`, target],
      [...rclone, 'purge', `:s3:${bucket}`],
    ],
    restic: [
      [...restic, 'init'],
      [...restic, 'backup', source],
      [...restic, 'check', '--read-data'],
      [...restic, 'restore', 'latest', '--target', `${target}-root`],
      ['mv', '-T', `${target}-root${source}`, target],
    ],
    s3cmd: [
      [...s3cmd, 'sync', `${source}/`, `s3://${bucket}/`],
      [...s3cmd, 'sync', `s3://${bucket}/`, `${target}/`],
    ],
  };
}

export function measureClients(): Promise<Measured> {
  return withCluster(async (cluster) => {
    const service = await ServiceAddress.open(cluster.members.map(({ s3Port }) => s3Port));
    const [source, target] = [join(cluster.folder, 'source'), join(cluster.folder, 'target')];
    mkdirSync(join(source, 'a folder'), { recursive: true });
    for (const [at, size] of SIZES.entries())
      writeFileSync(join(source, at % 2 === 0 ? '' : 'a folder', `ä+${at}&.bin`), randomBytes(size));
    const [rows, problems]: [(string | number)[][], string[]] = [[], []];
    for (const name of Object.keys(commandsOf('', '', '', ''))) {
      const killer = new Killer(cluster, 1500);
      let [rounds, failed, different] = [0, 0, 0];
      for (; killer.kills < KILLS_MIN; rounds += 1) {
        const bucket = `${name}-${rounds}`;
        const client = new S3Client({ s3Port: service.port });
        await eventually('the bucket exists', async () => (await client.ask(`PUT /${bucket}`).catch(() => null))?.status === 409);
        for (const each of [target, `${target}-root`]) rmSync(each, { recursive: true, force: true });
        mkdirSync(target);
        const failure = await runAll(commandsOf(`127.0.0.1:${service.port}`, bucket, source, target)[name] ?? []);
        if (failure !== null) [failed, problems[problems.length]] = [failed + 1, `${name}: ${failure}`];
        else if ((await run(['diff', '--recursive', '--brief', source, target])).code !== 0) different += 1;
      }
      const { kills } = killer;
      await killer.stop();
      if (different > 0) problems.push(`${name} downloaded files that differ from those it uploaded`);
      rows.push([await versionOf(name), kills, rounds, failed, different]);
      console.log(rows.at(-1)?.join(' '));
    }
    service.close();
    return { text: table(['Client', 'Kills', 'Rounds', 'Failed rounds', 'Rounds with wrong content'], rows), problems };
  });
}

async function runAll(commands: readonly (readonly string[])[]): Promise<string | null> {
  for (const words of commands) {
    const { code, output } = await run(words, { RESTIC_PASSWORD: 'a password' });
    if (code !== 0) return `${words.join(' ')}: ${output.slice(-1500)}`;
  }
  return null;
}

async function versionOf(name: string): Promise<string> {
  const words =
    name === 'boto3'
      ? ['python', '-c', 'import boto3; print(boto3.__version__)']
      : [name, name === 's3cmd' ? '--version' : 'version'];
  return `${name} ${/\d+\.\d+\.\d+/.exec((await run(words)).output)?.[0] ?? ''}`;
}
