/** What the log, snapshots and members do for any space, tested with a state machine that only sets and deletes rows. */
import { describe, expect, test } from '@jest/globals';
import { SpaceService } from '../../../../src/member/spaces/space-service.ts';
import { MalformedBytesError } from '../../../../src/base/bytes.ts';
import type { SpaceView, SpaceName, SpaceMachine } from '../../../../src/base/space.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { Driver, restore, snapshotOf } from '../../storage/keyspace/driver.ts';
import { CATALOG } from '../../../../src/catalog.ts';

const machines: Record<SpaceName, SpaceMachine> = CATALOG.spaces;

/** `table key value` sets a row, and `table key` deletes it. */
machines.objects = {
  apply(space, payload) {
    const [table = '', key = '', value] = payload.toString().split(' ');
    if (value === undefined) return Buffer.from(String(space.table(table).delete(Buffer.from(key))));
    if (!space.hasRoom(value.length)) return Buffer.from('full');
    space.table(table).set(Buffer.from(key), Buffer.from(value));
    return Buffer.from('set');
  },
  addsData: () => true,
};

const change = (line: string) => ({ type: 'space', space: 'objects', payload: Buffer.from(line) }) as const;
const rowsOf = (view: SpaceView, table = 't'): string[] =>
  [...view.table(table).range(null, null)].map(({ key, value }) => `${key.toString()}=${value.toString()}`);

describe('the state', () => {
  test('keeps rows in byte order, and hides them from Redis commands', () => {
    const driver = new Driver();
    expect(driver.apply(change('t b 2'), change('t ab 3'), change('t a 1'), change('t c'))).toEqual([
      'set',
      'set',
      'set',
      'false',
    ]);
    expect([driver.line('DBSIZE'), driver.line('FLUSHALL')]).toEqual([':0', '+OK']);
    const view = driver.state.spaces.view('objects');
    expect(rowsOf(view)).toEqual(['a=1', 'ab=3', 'b=2']);
    expect([...view.table('t').range(Buffer.from('aa'), Buffer.from('b'))].map(({ key }) => key.toString())).toEqual(['ab']);
    expect(rowsOf(driver.state.spaces.view('etcd'))).toEqual([]);
  });

  test('counts rows towards the memory limit of all data', () => {
    const driver = new Driver();
    driver.apply(change(`t a ${'x'.repeat(5000)}`));
    expect(driver.state.dataBytes).toBeGreaterThan(5000);
    driver.dataBytesMax = 5000;
    expect(driver.line('SET a b')).toMatch(/^-OOM/);
    expect(driver.apply(change('t b 1'), change('t a'))).toEqual(['full', 'true']);
    expect(driver.state.dataBytes).toBe(0);
  });

  test.each([1, 7, 100_000])('is restored from a snapshot that arrives in pieces of %i bytes', (pieceBytes) => {
    const driver = new Driver();
    driver.line('SET key value');
    driver.apply(change('u  '), change(`u long ${'x'.repeat(70_000)}`));
    driver.apply(...Array.from({ length: 2000 }, (_, at) => change(`t key-${at} ${at}`)));
    const bytes = snapshotOf(driver.state);
    const copy = new Driver(restore(bytes, pieceBytes), driver.timeMs, driver.index);
    expect(rowsOf(copy.state.spaces.view('objects'), 'u')).toEqual(['=', `long=${'x'.repeat(70_000)}`]);
    expect(copy.state.dataBytes).toBe(driver.state.dataBytes);
    for (const each of [driver, copy]) each.apply(change('t key-7'));
    expect(snapshotOf(copy.state).equals(snapshotOf(driver.state))).toBe(true);
    expect(() => restore(bytes.subarray(0, -20))).toThrow(MalformedBytesError);
  });

  test('writes a point-in-time snapshot, in which empty tables take no space', () => {
    const driver = new Driver();
    const emptyBytes = snapshotOf(driver.state).length;
    driver.apply(change('t a 1'));
    const chunks = driver.state.chunks();
    const first = chunks.next().value ?? Buffer.alloc(0);
    driver.apply(change('t a'));
    expect(rowsOf(restore(Buffer.concat([first, ...chunks])).spaces.view('objects'))).toEqual(['a=1']);
    expect(snapshotOf(driver.state)).toHaveLength(emptyBytes);
  });

  test('has a different hash if the same entry changed different rows', () => {
    const [first, second] = [new Driver(), new Driver()];
    for (const each of [first, second]) each.apply(change('t a 1'));
    expect(second.state.stateHash).toBe(first.state.stateHash);
    const machine = machines.objects;
    first.apply(change('t a 2'));
    machines.objects = { ...machine, apply: (space) => machine.apply(space, Buffer.from('t a 3')) };
    second.apply(change('t a 2'));
    machines.objects = machine;
    expect(second.state.stateHash).not.toBe(first.state.stateHash);
  });
});

describe('the service', () => {
  const serviceOf = (member: GroupMember): SpaceService => new SpaceService(member.node!);

  async function settled<Value>(group: NodeGroup, promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    void promise.then(() => (isSettled = true));
    await group.until('the call has an outcome', () => isSettled);
    return promise;
  }

  test('holds a write during an election, and other members read it', async () => {
    const group = await NodeGroup.create(3);
    const [writer, reader] = group.followers().map(serviceOf);
    let changes = 0;
    reader!.onChange(() => (changes += 1));
    await group.kill(group.leader()!);
    const outcome = await settled(group, writer!.write('objects', Buffer.from('t a 1')));
    expect(outcome).toEqual({ type: 'replied', reply: Buffer.from('set') });
    expect(await settled(group, reader!.read('objects', rowsOf))).toEqual({ type: 'replied', value: ['a=1'] });
    await group.run(group.leader()!, 'SET', 'a', 'b');
    await group.time.advance(500);
    expect(changes).toBe(1);
  });

  test('rejects reads on a member that is cut off, and reports the snapshot that it gets later', async () => {
    const group = await NodeGroup.create(3, { keptLogBytesMax: 0, trailingEntries: 0, trailingBytesMax: 0 });
    const [leader, member] = [group.leader()!, group.followers()[0]!];
    const behind = serviceOf(member);
    const seen: string[][] = [];
    behind.onChange(() => seen.push(rowsOf(behind.local('objects')!)));
    group.isolate(member);
    for (const line of ['t a 1', 't b 2']) await settled(group, serviceOf(leader).write('objects', Buffer.from(line)));
    expect(await settled(group, behind.read('objects', rowsOf))).toMatchObject({ type: 'refused', code: 'LOADING' });
    await group.time.advance(60_000);
    await settled(group, group.servingOf(leader).takeSnapshot());
    group.heal();
    await group.until('the member has caught up', () => seen.length > 0);
    expect(seen).toEqual([['a=1', 'b=2']]);
  });
});
