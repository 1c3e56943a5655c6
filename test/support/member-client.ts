/** A client of one member of a NodeGroup, through a real session. */
import { present } from '../../src/base/assert.ts';
import { ClientRegistry } from '../../src/interfaces/redis/sessions/client-state.ts';
import { ClientSession } from '../../src/interfaces/redis/sessions/session.ts';
import type { GroupMember, NodeGroup } from './node-group.ts';
import { encodeCommand } from './resp-client.ts';

const MIB = 1024 * 1024;
const LIMITS = {
  clientsMax: 10,
  clientUnreadBytesMax: 8 * MIB,
  commandsInFlightMax: 64,
  pipelineBytesMax: 8 * MIB,
  requestBytesMax: 16 * MIB,
};

export class MemberClient {
  readonly registry: ClientRegistry;
  readonly session: ClientSession;
  #output = '';
  readonly #group: NodeGroup;

  constructor(group: NodeGroup, member: GroupMember, limits: Partial<typeof LIMITS> = {}) {
    const registry = new ClientRegistry(present(member.node, 'the node runs').ports.clock);
    const flush = (): void => {
      this.#output += this.session.takeOutput().toString('latin1');
      this.session.resume();
    };
    this.registry = registry;
    this.#group = group;
    this.session = new ClientSession(
      registry.open('client', member.name, true),
      {
        service: group.connect(member),
        registry,
        passwords: () => null,
        expectWork: (ms) => member.node?.serving?.watchdog.onWork(ms),
        limits: { ...LIMITS, ...limits },
      },
      { ready: () => queueMicrotask(flush), unreadBytes: () => 0, disconnect: () => undefined },
    );
  }

  write(...commands: readonly string[]): void {
    this.session.receive(Buffer.concat(commands.map((command) => encodeCommand(command.split(' ')))));
  }

  /** Sends a pipeline, and waits until a leader has proposed it. */
  async send(...commands: readonly string[]): Promise<this> {
    this.write(...commands);
    await this.#group.time.advance(10);
    return this;
  }

  /** What has arrived since the last call. */
  takeOutput(): string {
    const output = this.#output;
    this.#output = '';
    return output;
  }

  /** The same as lines, without the lengths of strings and arrays. */
  take(): string[] {
    return this.takeOutput()
      .split('\r\n')
      .filter((line) => !/^([$*]\d+)?$/.test(line));
  }
}
