/** The accepting side of a peer connection: handshake as the acceptor, then incoming frames. */
import { MalformedBytesError } from '../../base/bytes.ts';
import { equalsInConstantTime } from '../../system/constant-time.ts';
import { decodeFrame, FRAME_BYTES_MAX, LONG_FRAME_BYTES_MAX } from './frame.ts';
import {
  decodeHello,
  decodeRemembered,
  generateNonce,
  encodeHelloAnswer,
  encodeProof,
  HANDSHAKE_BYTES_MAX,
  isGenerationMismatch,
  proofOf,
  refusalOf,
  SECRET_UNREADABLE,
} from './handshake.ts';
import type { Lane } from './frame.ts';
import type { HandshakeRefusal, Hello, PeerIdentity } from './handshake.ts';
import { FrameSplitter, lengthPrefixed } from './length-prefix.ts';
import type { LinkEvents, PeerLink } from './link.ts';
import type { MemberNetworkOptions } from './network.ts';
import type { PeerAddress, PeerHandler } from './peer-network.ts';
import { acceptShard, SHARD_HELLO } from './shard-link.ts';
import type { ShardLink, ShardLinkEvents } from './shard-link.ts';
import { SIGN_OF_LIFE } from './sign-of-life.ts';

/** A connection that does not complete the handshake is closed after this time. */
export const HANDSHAKE_TIMEOUT_MS = 3000;

interface Pending {
  readonly secret: string;
  readonly hello: Hello;
  readonly helloBytes: Buffer;
  readonly identity: PeerIdentity;
  readonly nonce: Buffer;
  /** Set if the dialer belongs to another generation. Reported only after the dialer has proved its identity. */
  readonly refusal: HandshakeRefusal | null;
}

export function acceptPeer(
  link: PeerLink,
  options: MemberNetworkOptions,
  events: PeerHandler,
  /** The dialer has proved its identity. */
  accepted: (identity: PeerIdentity, lane: Lane, proof: Uint8Array) => void,
  /** The same for a member of another shard. */
  acceptedShard: (link: ShardLink) => ShardLinkEvents,
  onSignOfLife: (proof: Uint8Array) => void,
): LinkEvents {
  let splitter = new FrameSplitter(HANDSHAKE_BYTES_MAX);
  let pending: Pending | null = null;
  let peer: PeerAddress | null = null;
  /** Takes over if the dialer belongs to another shard. */
  let shard: LinkEvents | null = null;
  const cancelTimeout = options.clock.schedule(HANDSHAKE_TIMEOUT_MS, () => link.destroy());

  const refuse = ({ identity: { name, id } }: Hello, refusal: HandshakeRefusal): void => {
    events.onRefused({ name, id }, refusal.code, refusal.message);
    link.end(lengthPrefixed(encodeHelloAnswer({ type: 'refused', ...refusal })));
  };

  const onHello = (unit: Buffer): void => {
    const helloBytes = Buffer.from(unit);
    const hello = decodeHello(helloBytes);
    if (link.mayBe?.(hello.identity.name) === false) {
      refuse(hello, { code: 'wrong-certificate', message: `the certificate is not valid for ${hello.identity.name}` });
      return;
    }
    const identity = events.identity();
    const secret = options.secret();
    if (secret === null) {
      refuse(hello, SECRET_UNREADABLE);
      return;
    }
    const refusal = refuseHello(identity, hello);
    if (refusal && !isGenerationMismatch(refusal)) {
      refuse(hello, refusal);
      return;
    }
    const nonce = generateNonce(options.random);
    const proof = proofOf(secret, 'acceptor', helloBytes, identity, nonce);
    pending = { secret, hello, helloBytes, identity, nonce, refusal };
    link.write(lengthPrefixed(encodeHelloAnswer({ type: 'answer', identity, nonce, proof })));
  };

  const onProof = (unit: Buffer, { secret, hello, helloBytes, identity, nonce, refusal }: Pending): void => {
    const { proof, remembered } = decodeRemembered(unit);
    if (!equalsInConstantTime(proof, proofOf(secret, 'dialer', helloBytes, identity, nonce))) {
      events.onRefused({ name: hello.identity.name, id: null }, 'wrong-secret', 'the peer does not know the shared secret');
      link.destroy();
      return;
    }
    if (refusal) {
      events.onRefused({ name: hello.identity.name, id: hello.identity.id }, refusal.code, refusal.message);
      link.destroy();
      return;
    }
    cancelTimeout();
    peer = { id: hello.identity.id, name: hello.identity.name };
    const rest = splitter;
    splitter = new FrameSplitter(hello.lane === 'bulk' ? LONG_FRAME_BYTES_MAX : FRAME_BYTES_MAX);
    splitter.push(rest.rest());
    accepted(hello.identity, hello.lane, Buffer.from(proof));
    link.write(lengthPrefixed(encodeProof(events.remembered(peer.id), Buffer.alloc(0))));
    events.onAcknowledgedPosition(peer, remembered);
  };

  const onData = (chunk: Buffer): void => {
    try {
      splitter.push(chunk);
      for (let unit = splitter.next(); unit && !link.isDestroyed; unit = splitter.next()) {
        if (peer) {
          const { frame, sentAtMs } = decodeFrame(unit);
          events.onFrame(peer, frame, sentAtMs);
        } else if (pending) onProof(unit, pending);
        else if (unit[0] === SIGN_OF_LIFE) {
          onSignOfLife(unit.subarray(1));
          link.destroy();
        } else if (unit[0] !== SHARD_HELLO) onHello(unit);
        else {
          shard = acceptShard(link, unit, options, events.identity().name, (opened) => {
            cancelTimeout();
            return acceptedShard(opened);
          });
          return;
        }
      }
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) throw error;
      events.onRefused({ name: peer?.name ?? link.remoteAddress, id: peer?.id ?? null }, 'not-serving', error.message);
      link.destroy();
    }
  };
  return {
    onConnected: () => undefined,
    onData: (chunk) => {
      // A rejected peer can keep sending until its connection times out (rule S19).
      if (shard) shard.onData(chunk);
      else if (!link.isDestroyed) onData(chunk);
    },
    onClosed: (refused) => {
      cancelTimeout();
      shard?.onClosed(refused);
    },
  };
}

function refuseHello(own: PeerIdentity, hello: Hello): HandshakeRefusal | null {
  const refusal = refusalOf(own, hello.identity);
  if (refusal) return refusal;
  if (hello.expected !== own.id) {
    return { code: 'other-member', message: `this is member ${own.id}, not ${hello.expected}` };
  }
  return null;
}
