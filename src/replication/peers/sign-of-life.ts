/**
 * A member whose thread is blocked can't use its connections: with TLS, each write needs a turn of the event loop. So another process sends
 * signs of life for it (rule S18). Each is a connection with a single message: the proof with which the member has opened its current
 * control connection to that peer. It only postpones an election, and only while that connection is open.
 */
import { lengthPrefixed } from './length-prefix.ts';

/** The first byte, in place of the format of a hello. */
export const SIGN_OF_LIFE = 0x4c;

export interface LinkEndpoint {
  readonly host: string;
  readonly port: number;
  readonly usesTls: boolean;
}

export interface SignOfLife extends LinkEndpoint {
  readonly hex: string;
}

export function signOfLifeFor(endpoint: LinkEndpoint, proof: Buffer): SignOfLife {
  return { ...endpoint, hex: lengthPrefixed(Buffer.concat([Buffer.of(SIGN_OF_LIFE), proof])).toString('hex') };
}
