import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import type { Clock } from '../../base/clock.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { LoadCooler } from '../../storage/keyspace/keys/load-cooler.ts';
import type { LoadCooling } from '../../storage/keyspace/keys/load-cooler.ts';

/** Until V8 has compiled the code, one chunk can take 100 ms. So it is decoded in pieces, and other work runs after this time. */
const TURN_MS_MAX = 10;
const PIECE_BYTES = 16 * 1024;

/** @throws DiskError if the file cannot be read, or MalformedBytesError if its content is invalid */
export async function restoreState(
  chunks: AsyncIterable<Buffer>,
  clock: Clock,
  catalog: Catalog,
  store: PageStore,
  cooling: LoadCooling,
): Promise<StateMachine> {
  const pages = new Pages(store);
  try {
    return await load(
      chunks,
      new StateMachineRestorer(catalog, pages),
      clock,
      new LoadCooler({ ...cooling, pause: () => nextTurn(clock) }),
    );
  } catch (error) {
    pages.end();
    throw error;
  }
}

async function load(
  chunks: AsyncIterable<Buffer>,
  restorer: StateMachineRestorer,
  clock: Clock,
  cooler: LoadCooler,
): Promise<StateMachine> {
  for await (const chunk of chunks) {
    let turnStartMs = clock.monotonicMs();
    for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
      if (clock.monotonicMs() - turnStartMs >= TURN_MS_MAX) {
        await nextTurn(clock);
        turnStartMs = clock.monotonicMs();
      }
      restorer.push(chunk.subarray(start, start + PIECE_BYTES));
    }
    await cooler.cool(restorer.keyspace);
  }
  return restorer.finish();
}

function nextTurn(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.schedule(0, resolve));
}
