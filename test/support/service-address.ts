/** A single address in front of all members, like a Kubernetes Service. Each new connection goes to a member that is running. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';

export class ServiceAddress {
  readonly #server: Server;
  readonly #ports: readonly number[];
  /** If set, the next reply that ends with this text is dropped, and its connection is closed. */
  loses: string | null = null;
  #next = 0;

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.#server = createServer((client) => this.#lead(client, this.#ports.length));
  }

  /** @param port its own port; by default, a free one */
  static async open(ports: readonly number[], port = 0): Promise<ServiceAddress> {
    const address = new ServiceAddress(ports);
    await once(address.#server.listen(port, '127.0.0.1'), 'listening');
    return address;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === 'object' && address ? address.port : 0;
  }

  close(): void {
    this.#server.close();
  }

  #lead(client: Socket, triesLeft: number): void {
    const port = this.#ports[this.#next % this.#ports.length] ?? 0;
    this.#next += 1;
    const member = connect({ host: '127.0.0.1', port, noDelay: true });
    let isOpen = false;
    member.once('connect', () => {
      isOpen = true;
      client.setNoDelay(true);
      member.on('data', (reply) => {
        if (this.loses === null || !reply.toString('latin1').endsWith(this.loses)) return;
        this.loses = null;
        client.destroy();
      });
      client.pipe(member).pipe(client);
    });
    member.on('error', () => undefined);
    member.once('close', () => {
      if (!isOpen && triesLeft > 1) this.#lead(client, triesLeft - 1);
      else client.destroy();
    });
    client.on('error', () => undefined);
    client.once('close', () => member.destroy());
  }
}
