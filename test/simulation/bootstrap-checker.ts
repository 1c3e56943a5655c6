/**
 * Checks rule S6: a member accepts only one bootstrap, all initial members start with identical data, and a majority of them forms
 * the cluster.
 */
import type { MemberId } from '../../src/base/ids.ts';
import type { BootstrapRecord } from '../../src/replication/log/types.ts';
import { hold } from '../support/core-checker.ts';

export class BootstrapChecker {
  /** The list of initial members that each id accepted, as text; null if it joined. */
  readonly #accepted = new Map<MemberId, string | null>();
  #first: { readonly name: string; readonly text: string } | null = null;

  /** @param bootstrap of a member that belongs to the cluster; null if it joined later */
  accepted(name: string, id: MemberId, bootstrap: BootstrapRecord | null): void {
    const text = bootstrap && JSON.stringify(bootstrap);
    const known = this.#accepted.get(id);
    hold(
      known === undefined || known === text,
      `S6: ${name} (${id}) accepted a list of initial members, but now reports a different one: ${text ?? 'none'}`,
    );
    this.#accepted.set(id, text);
    if (!bootstrap || text === null) return;
    hold(
      bootstrap.configuration.members.some((member) => member.id === id),
      `S6: ${name} accepted a list of initial members that does not contain it`,
    );
    this.#first ??= { name, text };
    hold(this.#first.text === text, `S6: ${this.#first.name} and ${name} start from different lists of initial members`);
  }

  /** @param members the members of the first configuration, if its leader knows no other */
  formed(name: string, members: readonly { readonly id: MemberId }[]): void {
    const initialMembers = members.filter(({ id }) => (this.#accepted.get(id) ?? null) !== null);
    hold(
      initialMembers.length * 2 > members.length,
      `S6: ${name} leads a cluster that ${initialMembers.length} of ${members.length} initial members accepted`,
    );
  }
}
