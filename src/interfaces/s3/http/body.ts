/** The body of a request: decodes `aws-chunked`, and checks its length, its signatures and every checksum that the client sent. */
import { createHash } from 'node:crypto';
import { ByteSource } from '../../../system/byte-source.ts';
import { DIGEST_BYTES, digesterOf } from './checksums.ts';
import type { Algorithm } from './checksums.ts';
import { S3Error } from './errors.ts';
import { splitAt } from './request.ts';
import { checkPayloadHash, STREAMING } from './signature.ts';
import type { SignatureChain } from './signature.ts';
import { CHECKSUM_ALGORITHMS } from '../../../base/checksum-algorithms.ts';

export const CHECKSUM_HEADER = 'x-amz-checksum-';
const LINE_BYTES_MAX = 256;
const TRAILER_LINES_MAX = 8;
const PIECE_HEADER = /^([0-9a-fA-F]{1,10})(?:;chunk-signature=([0-9a-f]{64}))?\r\n$/;

type Headers = ReadonlyMap<string, string>;

export interface BodyDigests {
  readonly size: number;
  /** MD5 in hex. */
  readonly etag: string;
  /** In Base64. */
  readonly checksum: { readonly algorithm: Algorithm; readonly value: string } | undefined;
}

export interface BodySource {
  readonly headers: Headers;
  /** The SHA-256 of the body in hex, or how it is sent. */
  readonly payloadHash: string;
  /** Null if signatures are not checked. */
  readonly chain: SignatureChain | null;
  readonly stream: AsyncIterable<Buffer>;
  /** An upper bound, if the headers have no length. */
  readonly sizeMax?: number;
}

export function parseAlgorithm(name: string): Algorithm {
  const algorithm = CHECKSUM_ALGORITHMS.find((each) => each === name.toLowerCase());
  if (!algorithm)
    throw new S3Error('InvalidRequest', `the checksum algorithm must be one of ${CHECKSUM_ALGORITHMS.join(', ').toUpperCase()}`);
  return algorithm;
}

export function isDigest(text: string, bytes: number): boolean {
  const digest = Buffer.from(text, 'base64');
  return digest.length === bytes && digest.toString('base64') === text;
}

/** Iterate once. The iteration throws an S3Error at its end if the body differs from what the client declared. */
export class RequestBody implements AsyncIterable<Buffer> {
  /** Excludes the framing of `aws-chunked`. Null if the client sent no length. */
  readonly size: number | null;
  readonly sizeMax: number | null;
  /** The algorithm of the checksum that the client sent. If it sent none, set this before the iteration to compute one. */
  algorithm: Algorithm | undefined;
  readonly #source: BodySource;
  readonly #isSent: boolean;
  #trailer: string | undefined;
  #digests: BodyDigests | null = null;

  /** @throws S3Error if the headers are invalid */
  constructor(source: BodySource) {
    const { headers, payloadHash } = source;
    this.#source = source;
    checkPayloadHash(payloadHash);
    const size = headers.get(STREAMING.test(payloadHash) ? 'x-amz-decoded-content-length' : 'content-length') ?? '';
    this.size = /^\d{1,15}$/.test(size) ? Number(size) : null;
    this.sizeMax = this.size ?? source.sizeMax ?? null;
    const md5 = headers.get('content-md5');
    if (md5 !== undefined && !/^[\w+/]{22}==$/.test(md5))
      throw new S3Error('InvalidDigest', 'Content-MD5 must be 16 bytes in Base64');
    this.algorithm = sentAlgorithm(headers);
    this.#isSent = this.algorithm !== undefined;
  }

  get digests(): BodyDigests {
    if (this.#digests === null) throw new S3Error('IncompleteBody', 'the body was not read to its end');
    return this.#digests;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Buffer, void, undefined> {
    const { headers, payloadHash, stream } = this.#source;
    const { algorithm } = this;
    const md5 = createHash('md5');
    const sha256 = payloadHash.length === 64 ? createHash('sha256') : null;
    const digester = algorithm && (await digesterOf(algorithm));
    let bytes = 0;
    for await (const piece of STREAMING.test(payloadHash) ? this.#decode() : stream) {
      bytes += piece.length;
      if (bytes > (this.size ?? Infinity)) break;
      for (const each of [md5, sha256, digester]) each?.update(piece);
      yield piece;
    }
    if (bytes !== (this.size ?? bytes))
      throw new S3Error('IncompleteBody', `the length of the body differs from the declared ${this.size} bytes`);
    if (sha256 && sha256.digest('hex') !== payloadHash)
      throw new S3Error('XAmzContentSHA256Mismatch', 'the body does not match x-amz-content-sha256');
    const etag = md5.digest();
    if (headers.has('content-md5') && !etag.equals(Buffer.from(headers.get('content-md5') ?? '', 'base64')))
      throw new S3Error('BadDigest', 'the body does not match Content-MD5');
    const checksum = algorithm && digester && { algorithm, value: digester.digest().toString('base64') };
    if (this.#isSent && checksum) this.#compare(checksum.algorithm, checksum.value);
    this.#digests = { size: bytes, etag: etag.toString('hex'), checksum };
  }

  #compare(algorithm: Algorithm, value: string): void {
    const name = CHECKSUM_HEADER + algorithm;
    const sent = this.#source.headers.get(name) ?? this.#trailer;
    if (sent === undefined) throw missingTrailer(name);
    checkFormat(algorithm, sent);
    if (sent !== value) throw new S3Error('BadDigest', `the body does not match ${name}`);
  }

  /** @throws S3Error if it is longer than `bytesMax` */
  async read(bytesMax: number): Promise<Buffer> {
    const whole = Buffer.allocUnsafe(Math.min(this.sizeMax ?? bytesMax, bytesMax));
    let bytes = 0;
    for await (const piece of this) {
      if (bytes + piece.length > bytesMax)
        throw new S3Error('EntityTooLarge', `the body of this request must be at most ${bytesMax} bytes`);
      bytes += piece.copy(whole, bytes);
    }
    return whole.subarray(0, bytes);
  }

  /** https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-streaming-trailers.html */
  async *#decode(): AsyncGenerator<Buffer, void, undefined> {
    const { payloadHash, stream } = this.#source;
    const chain = payloadHash.includes('HMAC') ? this.#source.chain : null;
    const source = new ByteSource(stream);
    try {
      for (let isLast = false; !isLast;) {
        const header = PIECE_HEADER.exec(await source.line(LINE_BYTES_MAX));
        if (header === null || (chain && header[2] === undefined)) throw malformed();
        const hash = chain && createHash('sha256');
        let left = Number.parseInt(header[1] ?? '', 16);
        isLast = left === 0;
        while (left > 0) {
          const piece = await source.next(left);
          if (piece === null) throw malformed();
          left -= piece.length;
          hash?.update(piece);
          yield piece;
        }
        if (hash && !chain.signsPiece(header[2] ?? '', hash.digest('hex')))
          throw new S3Error('SignatureDoesNotMatch', 'the signature of a chunk of the body does not match');
        if (!isLast && (await source.line(LINE_BYTES_MAX)) !== '\r\n') throw malformed();
      }
      await this.#readTrailers(source, payloadHash.endsWith('TRAILER') ? chain : null);
    } finally {
      await source.close();
    }
  }

  /** Clients differ in how they end these lines, and in how many empty lines they send. */
  async #readTrailers(source: ByteSource, chain: SignatureChain | null): Promise<void> {
    const lines: string[] = [];
    while (!(await source.isAtEnd())) {
      const line = await source.line(LINE_BYTES_MAX);
      if (!/^[^\r\n]*\r?\n$/.test(line) || lines.push(line.trim()) > TRAILER_LINES_MAX) throw malformed();
    }
    if (lines.at(-1) !== '') throw malformed();
    const declared = this.#source.headers.get('x-amz-trailer')?.toLowerCase();
    let signature = '';
    for (const line of lines.filter((each) => each !== '')) {
      const [name, value] = splitAt(line, ':');
      if (/^x-amz-trailer-signature: ?[0-9a-f]{64}$/.test(line)) signature = value.trim();
      else if (this.#trailer !== undefined) throw malformed();
      else if (name.toLowerCase() === declared) this.#trailer = value.trim();
      else throw new S3Error('MalformedTrailerError', 'a trailer must be declared in x-amz-trailer');
    }
    if (declared !== undefined && this.#trailer === undefined) throw missingTrailer(declared);
    if (chain && !chain.signsTrailer(signature, declared === undefined ? '' : `${declared}:${this.#trailer}\n`))
      throw new S3Error('SignatureDoesNotMatch', 'the signature of the trailer does not match');
  }
}

function malformed(): S3Error {
  return new S3Error('IncompleteBody', 'the aws-chunked body is malformed or incomplete');
}

function missingTrailer(name: string): S3Error {
  return new S3Error('MalformedTrailerError', `the declared trailer ${name} is missing`);
}

/** The algorithm of the checksum in the headers or the trailer. @throws S3Error if there are several */
export function checksumAlgorithmIn(headers: Headers): Algorithm | undefined {
  const trailers = headers.get('x-amz-trailer')?.toLowerCase().split(',') ?? [];
  const [algorithm, second] = [...headers.keys(), ...trailers]
    .filter((name) => name.startsWith(CHECKSUM_HEADER) && !/-(mode|type|algorithm)$/.test(name))
    .map((name) => parseAlgorithm(name.slice(CHECKSUM_HEADER.length)));
  if (second) throw new S3Error('InvalidRequest', `a request can have only one ${CHECKSUM_HEADER}* header`);
  return algorithm;
}

function sentAlgorithm(headers: Headers): Algorithm | undefined {
  const algorithm = checksumAlgorithmIn(headers);
  const value = algorithm && headers.get(CHECKSUM_HEADER + algorithm);
  if (algorithm && value !== undefined) checkFormat(algorithm, value);
  const announced = headers.get('x-amz-sdk-checksum-algorithm');
  if (algorithm && announced !== undefined && parseAlgorithm(announced) !== algorithm)
    throw new S3Error('InvalidRequest', `x-amz-sdk-checksum-algorithm does not match ${CHECKSUM_HEADER}${algorithm}`);
  return algorithm;
}

/** @throws S3Error */
export function checkFormat(algorithm: Algorithm, value: string): void {
  if (!isDigest(value, DIGEST_BYTES[algorithm]))
    throw new S3Error('InvalidRequest', `${CHECKSUM_HEADER}${algorithm} must be ${DIGEST_BYTES[algorithm]} bytes in Base64`);
}
