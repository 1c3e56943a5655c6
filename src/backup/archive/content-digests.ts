/** Compares a state that was rebuilt from the archive with the members' content (rule S33). */
import { MalformedBytesError } from '../../base/bytes.ts';
import { CachedWalk } from '../../storage/pages/cached-walk.ts';
import { checkNoteIn } from '../../storage/keyspace/content/check-note.ts';
import { walkContent, walkRange } from '../../storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';

export class ContentDigests {
  readonly #state: StateMachine;
  readonly #pause: () => Promise<void>;
  /** Of the range that was named last. */
  #walked: { readonly stateHash: string; readonly digest: string | null } | null = null;

  constructor(state: StateMachine, pause: () => Promise<void>) {
    [this.#state, this.#pause] = [state, pause];
  }

  /** @throws MalformedBytesError unless all content has this digest */
  async expect(expected: string, onProgress: () => void): Promise<void> {
    const { pages, offlineKeyspace } = this.#state;
    compare(
      'the restored backup',
      await new CachedWalk(pages, walkContent(offlineKeyspace)).finish(() => this.#pause().then(onProgress)),
      expected,
    );
  }

  /**
   * Call this after each entry that has announcements. A check entry names the next range, and carries the members' digest of the previous range.
   *
   * @throws MalformedBytesError if our digest differs
   */
  async afterEntry(index: number): Promise<void> {
    const { pages, offlineKeyspace, announcements, stateHash } = this.#state;
    const note = checkNoteIn(announcements);
    if (!note) return;
    const { previous, progress } = note;
    if (previous && previous.stateHash === this.#walked?.stateHash)
      compare(`the range before entry ${index}`, this.#walked.digest, previous.digest);
    const range = progress.next && (await new CachedWalk(pages, walkRange(offlineKeyspace, progress.next)).finish(this.#pause));
    this.#walked = range?.isComparable ? { stateHash, digest: range.digest } : null;
  }
}

function compare(what: string, digest: string | null, expected: string): void {
  if (digest === null) throw new Error(`failed to read ${what} from the scratch space`);
  if (digest !== expected)
    throw new MalformedBytesError(`the content of ${what} has the digest ${digest}, but the members had ${expected}`);
}
