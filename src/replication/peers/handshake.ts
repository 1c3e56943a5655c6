/**
 * The handshake between two members (rules S5, S12, S16, S19), which comes before everything else:
 *
 *   dialer   → hello      its identity, the expected peer, a nonce
 *   acceptor → answer     its identity, a nonce, proof that it knows the secret; or a rejection with the reason
 *   dialer   → proof      proof that it knows the secret, and what it remembers of the acceptor
 *   acceptor → welcome    what it remembers of the dialer
 *
 * A proof is an HMAC-SHA256 of both sides' messages with the shared secret and a label for each direction, so it can be neither
 * replayed nor reflected. The remembered positions are sent only after the proof was verified.
 *
 * Members of different generations of a cluster also exchange proofs, then disconnect without a welcome. The one with the lower
 * generation permanently stops serving (rule S5), so an unauthenticated peer must not be able to cause this.
 */
import { createHmac } from 'node:crypto';
import type { LogPosition } from '../consensus/core.ts';
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { parseClusterId, parseMemberId, sameGeneration } from '../../base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import type { Lane } from './frame.ts';

export const HANDSHAKE_FORMAT_VERSION = 1;
export const HANDSHAKE_BYTES_MAX = 4096;
const NONCE_BYTES = 16;

export function generateNonce(random: Random): Buffer {
  return Buffer.from(random.hex(2 * NONCE_BYTES), 'hex');
}

/** Identity of a member, and the feature levels that it supports (rule S16). */
export interface PeerIdentity {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  readonly id: MemberId;
  readonly name: string;
  readonly featureLevelMin: number;
  readonly featureLevelMax: number;
  readonly featureLevel: number;
}

/** What one member durably remembers of another's acknowledgements (rule S12); null when it remembers nothing. */
export interface AcknowledgedPosition {
  readonly term: number;
  readonly position: LogPosition;
}

export interface Hello {
  readonly identity: PeerIdentity;
  readonly lane: Lane;
  /** The member that the dialer wants to reach. */
  readonly expected: MemberId;
  readonly nonce: Uint8Array;
}

/**
 * `…-generation`: how the other member's generation compares to ours. `other-generation` has the same number, but comes from
 * another recovery.
 */
export type RefusalCode =
  | 'other-cluster'
  | 'lower-generation'
  | 'higher-generation'
  | 'other-member'
  | 'feature-level'
  | 'wrong-secret'
  | 'not-serving'
  | 'other-generation'
  | 'wrong-certificate';

export interface HandshakeRefusal {
  readonly code: RefusalCode;
  readonly message: string;
}

export type HelloAnswer =
  | { readonly type: 'answer'; readonly identity: PeerIdentity; readonly nonce: Uint8Array; readonly proof: Uint8Array }
  | { readonly type: 'refused'; readonly code: RefusalCode; readonly message: string };

/** While its secret file cannot be read, a member keeps serving and rejects handshakes. */
export const SECRET_UNREADABLE: HandshakeRefusal = { code: 'not-serving', message: 'this member cannot read its peer secret' };

const refusalCodes = [
  'other-cluster',
  'lower-generation',
  'higher-generation',
  'other-member',
  'feature-level',
  'wrong-secret',
  'not-serving',
  'other-generation',
  'wrong-certificate',
] as const satisfies readonly RefusalCode[];

export function encodeHello(hello: Hello): Buffer {
  const writer = new ByteWriter().uint8(HANDSHAKE_FORMAT_VERSION);
  writeIdentity(writer, hello.identity);
  writer
    .boolean(hello.lane === 'bulk')
    .text(hello.expected)
    .bytes(hello.nonce);
  return writer.toBuffer();
}

/** @throws MalformedBytesError */
export function decodeHello(bytes: Uint8Array): Hello {
  const reader = readerAfterVersion(bytes);
  const identity = readIdentity(reader);
  const lane = reader.boolean() ? 'bulk' : 'control';
  const expected = memberId(reader.text());
  const nonce = nonceOf(reader);
  reader.end();
  return { identity, lane, expected, nonce };
}

export function encodeHelloAnswer(answer: HelloAnswer): Buffer {
  const writer = new ByteWriter().uint8(HANDSHAKE_FORMAT_VERSION).boolean(answer.type === 'answer');
  if (answer.type === 'answer') {
    writeIdentity(writer, answer.identity);
    writer.bytes(answer.nonce).bytes(answer.proof);
  } else {
    writer.uint8(refusalCodes.indexOf(answer.code)).text(answer.message);
  }
  return writer.toBuffer();
}

/** @throws MalformedBytesError */
export function decodeHelloAnswer(bytes: Uint8Array): HelloAnswer {
  const reader = readerAfterVersion(bytes);
  if (reader.boolean()) {
    const identity = readIdentity(reader);
    const nonce = Buffer.from(nonceOf(reader));
    const proof = Buffer.from(reader.bytes());
    reader.end();
    return { type: 'answer', identity, nonce, proof };
  }
  const code = refusalCodes[reader.uint8()];
  if (!code) throw new MalformedBytesError('unknown refusal of a handshake');
  return { type: 'refused', code, message: reader.text() };
}

export function encodeProof(remembered: AcknowledgedPosition | null, proof: Uint8Array): Buffer {
  const writer = new ByteWriter()
    .uint8(HANDSHAKE_FORMAT_VERSION)
    .bytes(proof)
    .boolean(remembered !== null);
  if (remembered) writer.uint53(remembered.term).uint53(remembered.position.term).uint53(remembered.position.index);
  return writer.toBuffer();
}

/** @throws MalformedBytesError */
export function decodeRemembered(bytes: Uint8Array): {
  readonly proof: Uint8Array;
  readonly remembered: AcknowledgedPosition | null;
} {
  const reader = readerAfterVersion(bytes);
  const proof = Buffer.from(reader.bytes());
  const remembered = reader.boolean()
    ? { term: reader.uint53(), position: { term: reader.uint53(), index: reader.uint53() } }
    : null;
  reader.end();
  return { proof, remembered };
}

/** The proof of one side, which covers everything that identifies this connection. */
export function proofOf(
  secret: string,
  side: 'dialer' | 'acceptor',
  hello: Uint8Array,
  acceptor: PeerIdentity,
  nonce: Uint8Array,
): Buffer {
  const writer = new ByteWriter().text(`quorate peer ${side}`).bytes(hello);
  writeIdentity(writer, acceptor);
  writer.bytes(nonce);
  return createHmac('sha256', secret).update(writer.view()).digest();
}

/** Why `own` must not connect to `other`; null if it may. Only members of the same generation connect (rule S5). */
export function refusalOf(own: PeerIdentity, other: PeerIdentity): HandshakeRefusal | null {
  if (own.clusterId !== other.clusterId) {
    return { code: 'other-cluster', message: `this member belongs to cluster ${own.clusterId}, not ${other.clusterId}` };
  }
  if (!sameGeneration(own.generation, other.generation)) {
    return {
      code: compareGenerations(own.generation, other.generation),
      message: `this member belongs to generation ${own.generation.number} (${own.generation.id}), not ${other.generation.number} (${other.generation.id})`,
    };
  }
  if (other.featureLevelMax < ACTIVE_LEVEL_MIN) {
    return {
      code: 'feature-level',
      message: `${other.name} supports only feature level ${other.featureLevelMax}, but ${own.name} needs ${ACTIVE_LEVEL_MIN}; stop all members, and start them with the version of ${own.name}`,
    };
  }
  if (other.featureLevel > own.featureLevelMax || own.featureLevel > other.featureLevelMax) {
    return {
      code: 'feature-level',
      message: `incompatible feature levels: active ${own.featureLevel} and ${other.featureLevel}, supported up to ${own.featureLevelMax} and ${other.featureLevelMax}`,
    };
  }
  return null;
}

function compareGenerations(own: Generation, other: Generation): RefusalCode {
  if (own.number === other.number) return 'other-generation';
  return other.number < own.number ? 'lower-generation' : 'higher-generation';
}

/**
 * A member permanently stops serving when it connects to a higher generation (rule S5). This requires that both sides have proved
 * that they know the secret.
 */
export function isGenerationMismatch({ code }: HandshakeRefusal): boolean {
  return code === 'lower-generation' || code === 'higher-generation' || code === 'other-generation';
}

function readerAfterVersion(bytes: Uint8Array): ByteReader {
  const reader = new ByteReader(bytes);
  const version = reader.uint8();
  if (version !== HANDSHAKE_FORMAT_VERSION) {
    throw new MalformedBytesError(`unsupported handshake version ${version}; this version supports ${HANDSHAKE_FORMAT_VERSION}`);
  }
  return reader;
}

function writeIdentity(writer: ByteWriter, identity: PeerIdentity): void {
  writer.text(identity.clusterId).uint53(identity.generation.number).text(identity.generation.id);
  writer.text(identity.id).text(identity.name);
  writer.uint16(identity.featureLevelMin).uint16(identity.featureLevelMax).uint16(identity.featureLevel);
}

function readIdentity(reader: ByteReader): PeerIdentity {
  const clusterText = reader.text();
  const clusterId = parseClusterId(clusterText);
  if (!clusterId) throw new MalformedBytesError('the handshake contains an invalid cluster ID');
  const generation = { number: reader.uint53(), id: reader.text() };
  const id = memberId(reader.text());
  const name = reader.text();
  const featureLevelMin = reader.uint16();
  const featureLevelMax = reader.uint16();
  return { clusterId, generation, id, name, featureLevelMin, featureLevelMax, featureLevel: reader.uint16() };
}

function memberId(text: string): MemberId {
  const id = parseMemberId(text);
  if (!id) throw new MalformedBytesError('the handshake contains an invalid member ID');
  return id;
}

function nonceOf(reader: ByteReader): Buffer {
  const nonce = reader.bytes();
  if (nonce.length !== NONCE_BYTES) throw new MalformedBytesError(`a nonce has ${NONCE_BYTES} bytes, not ${nonce.length}`);
  return nonce;
}
