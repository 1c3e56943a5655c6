/**
 * Gives all members of a standby the scripts that its clients have loaded. A standby logs nothing of its own (rule S28), so each member
 * sends its scripts to the others, and again after a connection broke. They last for as long as one member that has them keeps running.
 */
import type { MemberId } from '../../base/ids.ts';
import type { StandbyScriptFrame } from '../../replication/peers/frame.ts';
import { Scripts } from '../../storage/keyspace/commands/scripts.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** To one member at a time. The rest follows on later ticks. */
const SENT_BYTES_MAX = 256 * 1024;

export class StandbyScripts implements ReplicaComponent {
  readonly #replica: Replica;
  /** The state only borrows them, because a snapshot or a full copy replaces it. */
  #scripts = new Scripts();
  /** The loaded ones, oldest first, as of `#listedBytes`. A standby never removes one. */
  #sources: readonly Buffer[] = [];
  #listedBytes = 0;
  /** How many of `#sources` each member was sent. */
  readonly #sent = new Map<MemberId, number>();
  #wasStandby = false;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** A member that is behind keeps it until it learns that it is a standby. */
  onScript({ index, bytes }: StandbyScriptFrame): void {
    const { state, appliedIndex } = this.#replica;
    if (state.isStandby || appliedIndex < index) this.#scripts.load(Buffer.from(bytes));
  }

  /** It may have restarted, or lost frames. */
  onUnreachable(id: MemberId): void {
    this.#sent.delete(id);
  }

  /** Called on every tick. */
  expire(): void {
    if (this.#lend()) this.#send();
  }

  applied(): void {
    this.#lend();
  }

  installed(): void {
    this.#lend();
  }

  /** A new script leaves before the reply to its SCRIPT LOAD. */
  settle(): void {
    if (this.#lend() && this.#scripts.loadedBytes !== this.#listedBytes) this.#send();
  }

  /** Returns whether this is a standby. */
  #lend(): boolean {
    const { state } = this.#replica;
    if (state.isStandby) {
      this.#wasStandby = true;
      state.scripts.useUnlogged(this.#scripts);
      return true;
    }
    if (!this.#wasStandby) return false;
    state.scripts.useUnlogged(null);
    // The promotion has logged the scripts, but as a draft it can still be undone.
    if (!state.drafts.isEmpty) return false;
    [this.#scripts, this.#sources, this.#listedBytes, this.#wasStandby] = [new Scripts(), [], 0, false];
    this.#sent.clear();
    return false;
  }

  #send(): void {
    const { network, status, appliedIndex: index } = this.#replica;
    const { loadedBytes } = this.#scripts;
    if (loadedBytes !== this.#listedBytes) [this.#sources, this.#listedBytes] = [this.#scripts.loaded(), loadedBytes];
    for (const member of status.configuration.members) {
      if (member.id === status.id || !network.supportedLevels(member.id)) continue;
      let [count, sentBytes] = [this.#sent.get(member.id) ?? 0, 0];
      for (const bytes of this.#sources.slice(count)) {
        if (sentBytes >= SENT_BYTES_MAX || !network.send(member, 'bulk', { type: 'standby-script', index, bytes })) break;
        [count, sentBytes] = [count + 1, sentBytes + bytes.length];
      }
      this.#sent.set(member.id, count);
    }
  }
}
