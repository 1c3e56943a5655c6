/**
 * `make bench-memory`: measures the memory of three members with the settings of a pod with 512Mi, when they are empty and after a
 * million writes to 100,000 keys. Linux only.
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { LocalCluster, PASSWORD } from '../test/support/local-cluster.ts';
import type { LocalMember } from '../test/support/local-cluster.ts';

const WRITES = '-t set -n 1000000 -r 100000 -d 256 -P 16'.split(' ');
const IDLE_SECONDS = 10;

const cluster = await LocalCluster.create({
  program: process.env['PROGRAM'] || 'dist/quorate.cjs',
  memoryLimit: '512Mi',
  limits: { segmentBytes: 16 * 1024 * 1024 },
});

function megabytes(member: LocalMember, field: string): string {
  const status = readFileSync(`/proc/${cluster.processId(member)}/status`, 'utf8');
  return (Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024).toFixed(0);
}

try {
  const leader = await cluster.leader();
  const members = [leader, ...cluster.members.filter((member) => member !== leader)];
  const print = (name: string, field = 'VmRSS'): void =>
    console.log(`${name.padEnd(40)}${members.map((member) => megabytes(member, field).padStart(10)).join('')}`);
  console.log(`${'Resident memory in MiB'.padEnd(40)}    leader  follower  follower`);
  print('empty');
  const target = ['-p', String(leader.clientPort), '-a', PASSWORD];
  const { stdout } = await promisify(execFile)('redis-benchmark', [...target, ...WRITES, '--csv']);
  print('right after the writes');
  await setTimeout(IDLE_SECONDS * 1000);
  print(`${IDLE_SECONDS} seconds later`);
  print('  of which files, such as Node.js', 'RssFile');
  print('peak', 'VmHWM');
  console.log(`${/"SET","(\d+)/.exec(stdout)?.[1]} writes per second`);
} finally {
  await cluster.stop();
}
