/** The contract between a member and the APIs that it serves. */
import type { Registry } from 'prom-client';
import type { StorageNode } from './storage-node.ts';
import type { Log } from './status/log.ts';
import type { ResolveAddress } from '../base/address-book.ts';
import type { MemberTls } from '../system/tls/member-tls.ts';
import type { NodeStatus } from '../api/node-status.ts';
import type { Measurements } from './status/metric.ts';
import type { User } from './users/user.ts';

export interface InterfaceParts {
  readonly node: StorageNode;
  readonly log: Log;
  readonly addresses: ResolveAddress;
  /** For the ports of clients. */
  readonly tls: MemberTls | undefined;
  /** For connections between members. */
  readonly memberTls: MemberTls | undefined;
  /** For metrics that are counted where the events happen. `measure` returns the others. */
  readonly registry: Registry;
  /** A user with its current passwords, as for AUTH. @throws SecretError */
  readonly findUser: (name: string) => User | undefined;
}

/** It exists even if the configuration gives it no port, because the store may still hold its data. */
export interface Interface {
  /** Resolves once its configured ports are open. The member may not belong to a cluster yet. */
  listen(): Promise<void>;
  /** Stops listening, waits at most this long for open requests, and closes all connections. */
  close(drainMsMax: number): Promise<void>;
  /** Its part of the member's status document. */
  describe(): Partial<NodeStatus>;
  measure(): Measurements;
}
