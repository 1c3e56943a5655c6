/** Checks what the clients in etcd-clients.ts observe. Each method throws if that breaks a guarantee of the etcd API. */
import type { KeyValue, WatchResponse } from '../../src/interfaces/etcd/messages/messages.ts';
import { hold } from '../support/core-checker.ts';

/** The revision of an empty store. */
const EMPTY = 1;
const KEYS_PER_WRITE = 2;

export class EtcdChecker {
  /** The highest revision that any client has seen. */
  newest = EMPTY;
  readonly #values = new Map<number, string>();
  /** The revision of each value; 0 if its write was rejected. */
  readonly #revisions = new Map<string, number>();
  #compacted = 0;

  /** @param floor `newest` when the write started */
  written(floor: number, revision: number, value: string, previous: KeyValue | null): void {
    hold(revision > floor, `etcd: a write got revision ${revision} after a client had seen ${floor}`);
    this.#observe(revision, value);
    this.#observeAt(revision - 1, previous);
  }

  /** The client was told that its write had no effect. */
  rejected(value: string): void {
    hold(!this.#revisions.has(value), `etcd: the rejected write of ${value} took effect`);
    this.#revisions.set(value, 0);
  }

  /** @param floor `newest` when the read started */
  read(floor: number, revision: number, kvs: readonly KeyValue[]): void {
    hold(revision >= floor, `etcd: a read returned revision ${revision} after a client had seen ${floor}`);
    for (let at = 0; at < KEYS_PER_WRITE; at += 1) this.#observeAt(revision, kvs[at] ?? null);
  }

  compacting(revision: number): void {
    this.#compacted = Math.max(this.#compacted, revision);
  }

  /** Returns the revision that the watch needs after this response. @param next the one that it needed before */
  watched(next: number, { header, events, created, canceled, compactRevision }: WatchResponse): number {
    if (canceled) {
      const isOvertaken = next < compactRevision && compactRevision <= this.#compacted;
      hold(isOvertaken, `etcd: a watch at revision ${next} was cancelled without a compaction`);
      return compactRevision;
    }
    hold(events.length % KEYS_PER_WRITE === 0, 'etcd: a watch got part of a revision');
    for (const [at, { kv, prevKv }] of events.entries()) {
      const revision = next + Math.floor(at / KEYS_PER_WRITE);
      this.#observeAt(revision, kv);
      if (prevKv || revision > this.#compacted) this.#observeAt(revision - 1, prevKv);
    }
    const after = next + events.length / KEYS_PER_WRITE;
    hold(created || header!.revision < after, `etcd: a watch was told of revision ${header!.revision} before it got ${after}`);
    return after;
  }

  /** Every revision changes both keys, so a key as of a revision was written in exactly that revision. */
  #observeAt(revision: number, kv: KeyValue | null): void {
    const actual = kv?.modRevision ?? EMPTY;
    hold(actual === revision, `etcd: expected a key of revision ${revision}, got ${actual}`);
    if (kv) this.#observe(revision, String(kv.value));
  }

  #observe(revision: number, value: string): void {
    const [knownValue, knownRevision] = [this.#values.get(revision) ?? value, this.#revisions.get(value) ?? revision];
    hold(knownValue === value, `etcd: revision ${revision} has the values ${knownValue} and ${value}`);
    hold(knownRevision !== 0, `etcd: the rejected write of ${value} took effect`);
    hold(knownRevision === revision, `etcd: the write of ${value} took effect in revisions ${knownRevision} and ${revision}`);
    this.#values.set(revision, value);
    this.#revisions.set(value, revision);
    this.newest = Math.max(this.newest, revision);
  }
}
