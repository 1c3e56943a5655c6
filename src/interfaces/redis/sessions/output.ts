/** The replies and messages of one session, until its client has read them. A client that reads too slowly is disconnected (rule S17). */
import type { Reply } from '../../../base/reply.ts';
import type { OutputSink, RespVersion } from '../resp/encoder.ts';
import type { ClientState } from './client-state.ts';
import type { ReplyReport } from './command-reporter.ts';
import type { LocalContext, SessionEnvironment } from '../server-commands/local-command.ts';
import { ReplyQueue } from './reply-queue.ts';
import type { ReplySlot } from './reply-queue.ts';
import { LONG_REPLY_BYTES } from '../../../base/memory/reply-room.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import type { Run } from '../../../storage/keyspace/commands/run.ts';
import { SHARED_MESSAGE_BYTES_MIN, sharedMessage, SharedMessages } from './shared-messages.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';

interface Reader {
  /** Output that was taken but not yet read by the client, in bytes. */
  unreadBytes(): number;
  onPushed(): void;
}

export class SessionOutput {
  readonly replies: ReplyQueue;
  /** The current command gets no reply (CLIENT REPLY). */
  isSilent = false;
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #reader: Reader;
  readonly #shared: SharedMessages;
  /** Of the output that was not taken yet. */
  #countedOutputBytes = 0;
  #isClosed = false;

  constructor({ client, environment }: LocalContext, reader: Reader) {
    this.#client = client;
    this.#environment = environment;
    this.#reader = reader;
    this.replies = new ReplyQueue(environment.registry.blocks);
    this.#shared = new SharedMessages(environment.registry.unread);
  }

  take(sink?: OutputSink): Buffer {
    this.#countedOutputBytes = 0;
    const output = this.replies.take(sink);
    this.#environment.registry.bytesSent += output.length;
    return output;
  }

  /** Reports new output to the member's memory budget. */
  count(): void {
    const addedBytes = this.replies.encodedBytes - this.#countedOutputBytes;
    this.#countedOutputBytes += addedBytes;
    if (addedBytes > 0) this.#environment.registry.unread.onAdded(addedBytes);
  }

  close(): void {
    this.#isClosed = true;
    this.replies.discard();
    this.#shared.countOf(0);
  }

  /** Sends a reply that belongs to no command. */
  push(reply: Reply, subscribers = 1): void {
    const client = this.#client;
    if (this.#isClosed || (reply.type !== 'push' && client.replies === 'off')) return;
    const { limits, registry } = this.#environment;
    if (this.#outputBytes > limits.clientUnreadBytesMax) {
      this.#client.disconnectSlowReader();
      return;
    }
    const bytes = replyBytes(reply);
    const isShared = reply.type === 'push' && subscribers > 1 && bytes >= SHARED_MESSAGE_BYTES_MIN;
    const shared = isShared ? sharedMessage(reply.items, client.protocol, subscribers) : null;
    const ownBytes = shared?.shareBytes ?? bytes;
    if (!registry.unread.makeRoomForMessage(client, ownBytes)) return;
    willAllocate(ownBytes);
    if (shared) {
      this.replies.pushShared(shared.part);
      this.#shared.add(shared);
    } else this.replies.push(reply, client.protocol);
    this.#reader.onPushed();
  }

  get #outputBytes(): number {
    return this.replies.encodedBytes + this.#reader.unreadBytes();
  }

  get unreadBytes(): number {
    return this.#isClosed ? 0 : this.#shared.countOf(this.#outputBytes);
  }

  get protocol(): RespVersion | null {
    return this.isSilent ? null : this.#client.protocol;
  }

  /** As in Redis, CLIENT REPLY does not suppress channel messages. */
  answer(reply: Reply): void {
    this.replies.append(reply, reply.type === 'push' ? this.#client.protocol : this.protocol);
  }

  fill(slot: ReplySlot, report: ReplyReport, reply: Reply, bytes: number, isRefused: boolean): void {
    report(reply, isRefused, bytes);
    if (this.#isClosed || this.#cutsOffSlowReader()) return;
    if (bytes < LONG_REPLY_BYTES || this.#environment.registry.unread.makeRoom(this.#client, bytes))
      this.replies.fill(slot, reply);
  }

  /** The same for the encoded replies of a part of a run. */
  fillPart(slotOf: (index: number) => ReplySlot, part: Run, reply: Reply & { readonly type: 'encoded' }): void {
    if (!this.#isClosed && !this.#cutsOffSlowReader()) this.replies.fillPart(slotOf, part, reply);
  }

  /** Call this before a reply is added. That one may exceed the limit: its command may have taken effect, so an error would be wrong. */
  #cutsOffSlowReader(): boolean {
    if (this.#outputBytes <= this.#environment.limits.clientUnreadBytesMax) return false;
    this.#client.disconnectSlowReader();
    return true;
  }
}
