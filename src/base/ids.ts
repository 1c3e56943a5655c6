/** Identifiers. They are branded types, so the compiler reports when one is passed in place of another. */
declare const brand: unique symbol;
type Branded<Base, Name extends string> = Base & { readonly [brand]: Name };

/** 16 lower-case hex digits, chosen at random when a member formats an empty disk; never reused (rule S2). */
export type MemberId = Branded<string, 'MemberId'>;

/** The UID of the StorageCluster, or an id chosen by the user for a cluster run by hand (rule S5). */
export type ClusterId = Branded<string, 'ClusterId'>;

/**
 * The recovery generation of a cluster (rule S5), raised by each recovery, restore or new attempt to create the cluster. Members
 * only connect to members of the same generation. The number orders generations; the random id distinguishes two recoveries with
 * the same number.
 */
export interface Generation {
  readonly number: number;
  /** 16 lower-case hex digits; all zeros in the first generation. */
  readonly id: string;
}

export const FIRST_GENERATION: Generation = { number: 1, id: '0000000000000000' };

export function sameGeneration(left: Generation, right: Generation): boolean {
  return left.number === right.number && left.id === right.id;
}

/** Reads the number from a label or a file. Without a valid one, the cluster is in its first generation. */
export function generationNumberIn(text = ''): number {
  return /^[1-9]\d{0,14}$/.test(text.trim()) ? Number(text) : FIRST_GENERATION.number;
}

const memberIdPattern = /^[0-9a-f]{16}$/;

export function isMemberId(text: string): text is MemberId {
  return memberIdPattern.test(text);
}

/** Null when `text` is not 16 lower-case hex digits. */
export function parseMemberId(text: string): MemberId | null {
  return isMemberId(text) ? text : null;
}

const clusterIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

export function isClusterId(text: string): text is ClusterId {
  return clusterIdPattern.test(text);
}

/** Null when `text` is not 1 to 63 letters, digits, `.`, `_` or `-`, beginning with a letter or digit. */
export function parseClusterId(text: string): ClusterId | null {
  return isClusterId(text) ? text : null;
}
