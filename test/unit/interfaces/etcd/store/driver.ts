/** Applies operations of the etcd API to a real state machine. */
import { FEATURE_LEVEL_MAX } from '../../../../../src/base/build.ts';
import { decode, encode } from '../../../../../src/interfaces/etcd/messages/protobuf.ts';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import { WRITE_RESPONSE_BYTES_MAX } from '../../../../../src/interfaces/etcd/store/limits.ts';
import { Operation, Outcome } from '../../../../../src/interfaces/etcd/store/machine.ts';
import { StoreView } from '../../../../../src/interfaces/etcd/store/store.ts';
import { Driver, restore, snapshotOf, stateAt } from '../../../storage/keyspace/driver.ts';

export class EtcdDriver {
  driver: Driver;

  constructor(featureLevel = FEATURE_LEVEL_MAX) {
    this.driver = new Driver(stateAt(featureLevel));
  }

  get store(): StoreView {
    return new StoreView(this.driver.state.spaces.view('etcd'));
  }

  apply(operation: Draft<Operation>): Outcome {
    return this.applyBytes(encode(Operation, { reservedBytes: WRITE_RESPONSE_BYTES_MAX, ...operation }));
  }

  applyBytes(payload: Buffer): Outcome {
    const [reply] = this.driver.apply({ type: 'space', space: 'etcd', payload });
    return decode(Outcome, Buffer.from(reply as string, 'latin1'));
  }

  put(key: string, value = 'v', lease = 0n): Outcome {
    return this.apply({ txn: { success: [{ requestPut: { key: Buffer.from(key), value: Buffer.from(value), lease } }] } });
  }

  /** Adds the keys `k0`, `k1` and so on, a hundred in each revision. */
  fill(count: number, lease = 0n): void {
    for (let first = 0; first < count; first += 100) {
      const success = Array.from({ length: 100 }, (_, at) => ({ requestPut: { key: Buffer.from(`k${first + at}`), lease } }));
      this.apply({ txn: { success } });
    }
  }

  /** Continues from a snapshot. */
  restart(): void {
    const { state, timeMs, index } = this.driver;
    this.driver = new Driver(restore(snapshotOf(state)), timeMs, index);
  }
}
