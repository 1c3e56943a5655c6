/** From feature level 5 on, the volume is the capacity, and what it has accepted fits another volume of its size (rule S17). */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { assert, present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { misfitIn } from '../../../../src/operator/plan/backups/misfit-text.ts';
import { RestoreScratch } from '../../../../src/server/restore-scratch.ts';
import { RestoreUpload } from '../../../../src/server/restore-upload.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { generateMemberId, openDataFolder } from '../../../../src/replication/log/data-folder.ts';
import { commandOf } from '../../../support/commands.ts';
import { storedBytesOf } from '../../../../src/member/volume/compressed-limit.ts';
import type { Outcome } from '../../../../src/member/calls/command-service.ts';
import { NodeService } from '../../../../src/member/calls/node-service.ts';

const MIB = 2 ** 20;
const VOLUME_BYTES = 12 * MIB;
const CACHE_BYTES = 2 * MIB;
const TIMEOUT_MS = 300_000;

const noise = (key: string, outputLength: number): Buffer => createHash('shake128', { outputLength }).update(key).digest();
const text = (key: string): Buffer => Buffer.from(noise(key, 150).toString('hex').padEnd(1000, ' and so on'));

/** With little memory, so that the volume decides. */
function configure({ node }: GroupMember): void {
  assert(node !== null, 'it runs');
  Object.assign(node.config, { memoryLimitBytes: 2.5 * MIB });
  node.capacity.watch(() => node.serving?.replica.state);
}

/** Writes until that is refused, while one of three members is away. */
async function fill(size: 1 | 3, valueOf: (key: string) => Buffer, capacityBytes = VOLUME_BYTES) {
  const limits = { dataBytesMax: undefined, snapshotLogBytes: capacityBytes / 12, cacheBytesMax: capacityBytes / 6 };
  const group = await NodeGroup.create(size, limits, () => ({ capacityBytes }), undefined, 5);
  const [leader, [away]] = [present(group.leader(), 'a leader'), group.followers()];
  group.members.forEach(configure);
  if (away) await group.kill(away);
  await group.time.advance(1100);
  let [count, userBytes] = [0, 0];
  for (;;) {
    const words: Buffer[] = [];
    let bytes = 0;
    while (bytes < 32 * 1024) {
      const key = `key:${(count += 1)}`;
      const value = valueOf(key);
      words.push(Buffer.from(key), value);
      bytes += key.length + value.length;
    }
    const outcomes: Outcome[] = [];
    new NodeService(present(leader.node, 'it runs'), 1).execute(commandOf('MSET', ...words), (outcome) => outcomes.push(outcome));
    await group.until('MSET is answered', () => outcomes.length > 0);
    const reply = textOf(outcomes[0] ?? null);
    await group.time.advance(100);
    if (reply !== 'OK') return { group, leader, away, reply, userBytes, state: group.servingOf(leader).replica.state };
    userBytes += bytes;
  }
}

function checksumOf(state: StateMachine): number {
  return [...state.chunks()].reduce((sum, chunk) => crc32(chunk, sum), 0);
}

async function emptyMember(capacityBytes: number, followsVolume = true): Promise<RestoreUpload> {
  const ports = { disk: new SimulatedDisk({ capacityBytes }), random: new SeededRandom(1) };
  await openDataFolder(ports.disk, ports.random);
  return new RestoreUpload(await RestoreScratch.open(ports, CACHE_BYTES, followsVolume));
}

/** Returns the checksum of the restored state, or the problem. */
async function upload(state: StateMachine, capacityBytes: number, followsVolume = true): Promise<number | string> {
  const member = await emptyMember(capacityBytes, followsVolume);
  let offset = 0;
  for (const chunk of [...state.chunks()]) {
    const added = await member.receive({ offset, dataBytes: state.dataBytes }, chunk, Math.floor(0.43 * capacityBytes));
    if (!added.ok) return added.reason;
    offset += chunk.length;
  }
  const restored = member.finish({ crc32: checksumOf(state) });
  if (!restored.ok) return restored.reason;
  await member.scratch.keepOnly(restored.value);
  return checksumOf(restored.value);
}

/** Returns the number of keys, or the code of the refusal. */
async function replay(state: StateMachine, capacityBytes: number, lastSlot = 16_383): Promise<number | string | undefined> {
  const { replay: member } = await emptyMember(capacityBytes);
  const [memberId, chunks, checksum] = [generateMemberId(new SeededRandom(1)), [...state.chunks()], checksumOf(state)];
  const ask = (request: Parameters<typeof member.answer>[0], ...body: Buffer[]) =>
    member.answer(request, body, 0.43 * capacityBytes);
  await ask({ type: 'begin', memberId, after: null, index: 1, stateHash: state.stateHash, bytes: Buffer.concat(chunks).length });
  let offset = 0;
  for (const chunk of chunks) {
    const answer = await ask({ type: 'backup', memberId, offset }, chunk);
    if (!answer.ok) return answer.reason.code;
    offset += chunk.length;
  }
  const answer = await ask({ type: 'end', memberId, crc32: checksum, slots: [{ first: 0, last: lastSlot }], keepsEtcd: true });
  return answer.ok ? member.take(checksum)?.size : answer.reason.code;
}

test.each([100, 1100, 20_000])(
  'random strings of %d bytes fill half of the volume, and can be restored',
  async (length) => {
    // On a smaller one, the fixed reserves and the last page of each layer would take too much.
    const volumeBytes = 30 * MIB;
    const { reply, userBytes, state } = await fill(1, (key) => noise(key, length), volumeBytes);
    expect(reply).toContain('OOM');
    expect(userBytes).toBeGreaterThan(volumeBytes / 2);
    expect(await upload(state, volumeBytes)).toBe(checksumOf(state));
  },
  TIMEOUT_MS,
);

test(
  'text exceeds the volume, and fits a restore and a member that has none of it',
  async () => {
    const { group, away, userBytes, state } = await fill(3, text);
    expect(userBytes).toBeGreaterThan(VOLUME_BYTES);
    expect(await upload(state, VOLUME_BYTES)).toBe(checksumOf(state));
    expect(await replay(state, VOLUME_BYTES)).toBe(state.keys);

    expect(await replay(state, VOLUME_BYTES / 4)).toBe('replay-too-large');
    expect(await replay(state, VOLUME_BYTES / 2, 14_000)).toBe('replay-too-large');
    expect(await upload(state, VOLUME_BYTES, false)).toContain('limits.dataBytesMax is 5410652;');
    const misfit = misfitIn(String(await upload(state, VOLUME_BYTES / 4)));
    assert(misfit !== null && misfit !== 'objects', 'the operator understands the refusal');
    expect(misfit.storedBytes).toBeGreaterThan(VOLUME_BYTES / 4);
    expect(misfit.storedBytes).toBeLessThan(1.2 * storedBytesOf(state));

    const member = present(away, 'one was away');
    await group.start(member);
    await group.until('it has all keys', () => member.node?.serving?.replica.state.keys === state.keys, 120_000);
    expect(member.logged).toContain('snapshot-received');
    expect(group.servingOf(member).volume.isFull).toBe(false);
  },
  TIMEOUT_MS,
);

test(
  'a cache that fills its volume evicts nothing after a restart',
  async () => {
    const { group, leader, state } = await fill(1, (key) => noise(key, 5000));
    const { keys } = state;
    await new MemberClient(group, leader).send('CONFIG SET maxmemory-policy allkeys-lru');
    await group.kill(leader);
    await group.start(leader);
    configure(leader);
    await group.time.advance(5000);
    const restarted = group.servingOf(leader).replica.state;
    expect([restarted.eviction.isEnabled, restarted.keys]).toEqual([true, keys]);
  },
  TIMEOUT_MS,
);
