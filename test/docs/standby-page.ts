/** Runs docs/guides/standby.md on any kind of cluster. */
import { expect } from '@jest/globals';
import { eventually } from '../support/system.ts';
import type { ClusterReader } from './cluster-pages.ts';
import { Reading } from './reading.ts';

export async function readStandby({ shell }: ClusterReader): Promise<void> {
  const reading = new Reading('a standby');
  const run = (words: string): Promise<string> => shell.run(reading.next(words));
  const ask = (site: string, words: string): Promise<string> => shell.ask(`kubectl quorate -n ${site} ${words} 2>&1 || :`);
  const arrives = (site: string, key: string): Promise<void> =>
    eventually(`${key} is in ${site}`, async () => (await ask(site, `connect orders GET ${key}`)).includes('yes'));
  const pods = (): Promise<string> =>
    shell.ask(`kubectl -n east get pods -l quorate.io/cluster=orders -o jsonpath='{.items[*].metadata.uid}'`);
  try {
    expect(await run('site east west')).toContain('"role":"Standby"');
    const before = await pods();
    expect(await ask('east', 'connect orders SET first yes')).toContain('OK');
    await arrives('west', 'first');
    expect(await ask('west', 'connect orders SET a 1')).toContain('READONLY');
    expect(await ask('west', 'status orders')).toMatch(/Site +Standby, Connected[^]*the standby is up to \d+ s/);

    for (const site of ['west', 'east'])
      await shell.ask(`kubectl -n ${site} patch stc orders --type=merge -p '{"spec":{"shards":3}}'`);
    for (const site of ['east', 'west']) {
      await shell.ask(`kubectl -n ${site} wait stc/orders --for=jsonpath='{.status.ready}'=3/3 --timeout=10m`);
      await shell.ask(`kubectl -n ${site} wait stc/orders --for=condition=Ready --timeout=10m`);
    }
    await arrives('west', 'first');

    await run('"primary": "west"');
    expect(await ask('west', 'connect orders SET second yes')).toContain('OK');
    await arrives('east', 'second');

    expect(await run('"hibernate": true')).toMatch(/\d{4}-\d\d-\d\dT/);
    await eventually('explain names the loss', async () => (await ask('east', 'explain orders')).includes('may be lost'));
    await run('promote-site');
    expect(await ask('east', 'connect orders SET third yes')).toContain('OK');

    await run('"hibernate": false');
    expect(await ask('west', 'connect orders SET a 1')).toContain('READONLY');
    expect(await ask('west', 'status orders')).toContain('Fenced');
    await run('discard-site-data');
    for (const key of ['first', 'second', 'third']) await arrives('west', key);
    expect([(await pods()).split(' '), reading.unread]).toEqual([expect.arrayContaining(before.split(' ')), []]);
  } finally {
    await shell.ask('kubectl delete namespace east west --ignore-not-found --wait=false');
  }
}
