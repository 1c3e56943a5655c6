/** Adds and removes members through their admin calls, as the operator does on Kubernetes. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConfigurationChange } from '../../api/admin-calls.ts';
import type { NodeConfiguration, NodeStatus } from '../../api/node-status.ts';
import { HttpNodeClient } from '../../operator/observe/http-node-client.ts';
import type { NodeAddress, AdminCall } from '../../operator/observe/node-client.ts';
import { present } from '../../base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import { systemClock } from '../../system/clock.ts';
import { authorityOf } from './member-certificates.ts';
import { TLS_LEVEL } from './member-tls-mode.ts';
import type { MemberAddress, StoreFolder } from './store-folder.ts';
import { readSecret } from '../../member/settings/secrets.ts';
import { CommandError, EXIT_NOT_FOUND, EXIT_UNREACHABLE } from '../../system/command.ts';

export const NO_LEADER = 'no leader is reachable; a majority of the members must be running';

export interface SeenMember {
  /** For admin calls. */
  readonly address: NodeAddress;
  readonly status: NodeStatus;
}

/** A leader that a quorum has confirmed. */
export interface Leader extends SeenMember {
  readonly configuration: NodeConfiguration;
}

/** Changes return why they failed, or null. Each names the configuration that it is based on, so a retry is safe (S1). */
export class Membership {
  readonly #client = new HttpNodeClient(systemClock);
  readonly #options: { readonly token: string };
  readonly #authority: string;

  constructor(secret: string) {
    this.#authority = authorityOf(secret).certificate;
    this.#options = { token: secret };
  }

  async see({ name, host, ports, hasTls }: MemberAddress, confirm = false): Promise<SeenMember | null> {
    const address = { host, port: ports.http };
    const status = await this.#client.status(address, { ...this.#options, confirm });
    if (!status.ok || status.value.name !== name) return null;
    // Anyone can read or forge a status, so it can turn TLS on, but not off.
    const usesTls = hasTls === true || status.value.featureLevelMax >= TLS_LEVEL;
    return { address: { ...address, ...(usesTls && { tls: { ca: this.#authority, servername: name } }) }, status: status.value };
  }

  /** Doesn't wait for members that are unreachable if the leader answers. */
  leaderAmong(members: readonly MemberAddress[]): Promise<Leader | null> {
    return new Promise((resolve, reject) => {
      const asked = members.map(async (member) => {
        const seen = await this.see(member, true);
        const configuration = seen?.status.replication?.committedConfiguration;
        if (seen?.status.confirmed === true && configuration) resolve({ ...seen, configuration });
      });
      Promise.all(asked).then(() => resolve(null), reject);
    });
  }

  /** Creates a cluster of this member alone. */
  async bootstrap({ address, status }: SeenMember): Promise<string | null> {
    const clusterId = present(parseClusterId(randomUUID()), 'a UUID is a cluster ID');
    const request = { clusterId, generation: FIRST_GENERATION, epoch: 1, members: [{ id: status.memberId, name: status.name }] };
    return this.#admin(address, { type: 'bootstrap', request });
  }

  /** Takes the next step that makes the member a voter. */
  async admit({ address, status }: SeenMember, leader: Leader): Promise<string | null> {
    const { memberId: id, name } = status;
    const { clusterId, generation } = leader.status;
    if (status.state === 'awaiting-membership' && clusterId !== null && generation !== null) {
      const request = { clusterId, generation, leader: { id: leader.status.memberId, name: leader.status.name } };
      return this.#admin(address, { type: 'join', request });
    }
    const known = leader.configuration.members.find((member) => member.name === name);
    if (known === undefined) return this.#change(leader, { type: 'add-learner', id, name });
    // Only one folder has this name, so the member that had it before has lost its data.
    return this.#change(leader, known.id === id ? { type: 'promote', id } : { type: 'remove', id: known.id });
  }

  /** Takes the next step that removes the member. A leader hands over first, so that writes continue. */
  async dismiss(id: MemberId, leader: Leader): Promise<string | null> {
    const hasOtherVoters = leader.configuration.members.some((member) => member.role === 'voter' && member.id !== id);
    if (leader.status.memberId !== id || !hasOtherVoters) return this.#change(leader, { type: 'remove', id });
    return this.#admin(leader.address, { type: 'transfer-leadership', request: { to: null } });
  }

  raiseFeatureLevel({ address }: SeenMember, level: number): Promise<string | null> {
    return this.#admin(address, { type: 'raise-feature-level', request: { level } });
  }

  async #change({ address, configuration }: Leader, change: ConfigurationChange): Promise<string | null> {
    return this.#admin(address, { type: 'change-configuration', request: { change, expectedIndex: configuration.index } });
  }

  async #admin(address: NodeAddress, call: AdminCall): Promise<string | null> {
    const done = await this.#client.admin(address, call, this.#options);
    return done.ok ? null : done.reason.message;
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

const ATTEMPTS_MAX = 20;
const PAUSE_MS = 250;

/** Repeats `dismiss` until the member is gone. @throws if it stays */
export async function removeMember(name: string, folder: StoreFolder): Promise<void> {
  const addresses = folder.addresses();
  if (addresses.length === 0)
    throw new CommandError(EXIT_NOT_FOUND, `quorate serve has not run in ${folder.path}; pass its --dir`);
  const membership = new Membership(readSecret(folder.secretFile));
  try {
    let failure: string | null = null;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      const leader = await membership.leaderAmong(addresses);
      const members = leader?.configuration.members ?? [];
      const id = members.find((member) => member.name === name)?.id;
      if (leader === null && attempt === 0) throw new CommandError(EXIT_UNREACHABLE, NO_LEADER);
      if (leader === null) failure = NO_LEADER;
      else if (id !== undefined) failure = await membership.dismiss(id, leader);
      else if (attempt > 0) return;
      else
        throw new CommandError(EXIT_NOT_FOUND, `no member ${name}; the cluster has ${members.map((one) => one.name).join(', ')}`);
      await sleep(PAUSE_MS);
    }
    throw new Error(`failed to remove ${name}: ${failure ?? 'it is still a member'}`);
  } finally {
    await membership.close();
  }
}
