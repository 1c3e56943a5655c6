/** The body of a request: decodes `aws-chunked`, and checks its length, its signatures and every checksum that the client sent. */
import { createHash } from 'node:crypto';
import { ByteSource } from '../../system/byte-source.ts';
import { ALGORITHMS, DIGEST_BYTES, digesterOf } from './checksums.ts';
import type { Algorithm } from './checksums.ts';
import { S3Error } from './errors.ts';
import { splitAt } from './request.ts';
import type { SignatureChain } from './signature.ts';

export const CHECKSUM_HEADER = 'x-amz-checksum-';
const LINE_BYTES_MAX = 256;
const TRAILER_LINES_MAX = 8;
const STREAMING = /^STREAMING-(UNSIGNED-PAYLOAD-TRAILER|AWS4-HMAC-SHA256-PAYLOAD(-TRAILER)?)$/;

type Headers = ReadonlyMap<string, string>;

export interface BodyDigests {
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
}

export function parseAlgorithm(name: string): Algorithm {
  if (/^xxhash(3|64|128)$/i.test(name)) throw new S3Error('NotImplemented', `the checksum algorithm ${name} is not supported`);
  const algorithm = ALGORITHMS.find((each) => each === name.toLowerCase());
  if (!algorithm)
    throw new S3Error('InvalidRequest', `the checksum algorithm must be one of ${ALGORITHMS.join(', ').toUpperCase()}`);
  return algorithm;
}

export function isDigest(text: string, bytes: number): boolean {
  const digest = Buffer.from(text, 'base64');
  return digest.length === bytes && digest.toString('base64') === text;
}

/** Iterate once. The iteration throws an S3Error at its end if the body is not what the client announced. */
export class RequestBody implements AsyncIterable<Buffer> {
  /** Without the framing of `aws-chunked`; null if the client didn't say. */
  readonly size: number | null;
  /** The checksum that the client sent. Set it before the iteration to compute one anyway. */
  algorithm: Algorithm | undefined;
  readonly #source: BodySource;
  readonly #isSent: boolean;
  readonly #trailers = new Map<string, string>();
  #digests: BodyDigests | null = null;

  /** @throws S3Error if the headers are invalid */
  constructor(source: BodySource) {
    const { headers, payloadHash } = source;
    this.#source = source;
    const isStreaming = STREAMING.test(payloadHash);
    if (!isStreaming && !/^([0-9a-f]{64}|UNSIGNED-PAYLOAD)$/.test(payloadHash))
      throw new S3Error('InvalidArgument', 'x-amz-content-sha256 must be a SHA-256 in hex, UNSIGNED-PAYLOAD or STREAMING-…');
    const size = headers.get(isStreaming ? 'x-amz-decoded-content-length' : 'content-length') ?? '';
    this.size = /^\d{1,15}$/.test(size) ? Number(size) : null;
    const md5 = headers.get('content-md5');
    if (md5 !== undefined && !isDigest(md5, 16)) throw new S3Error('InvalidDigest', 'Content-MD5 must be 16 bytes in Base64');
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
    const digester = algorithm && digesterOf(algorithm);
    let bytes = 0;
    for await (const piece of STREAMING.test(payloadHash) ? this.#decode() : stream) {
      bytes += piece.length;
      if (bytes > (this.size ?? Infinity)) break;
      for (const each of [md5, sha256, digester]) each?.update(piece);
      yield piece;
    }
    if (bytes !== (this.size ?? bytes))
      throw new S3Error('IncompleteBody', `the body does not have the announced ${this.size} bytes`);
    if (sha256 && sha256.digest('hex') !== payloadHash)
      throw new S3Error('XAmzContentSHA256Mismatch', 'the body does not match x-amz-content-sha256');
    const etag = md5.digest();
    if ((headers.get('content-md5') ?? etag.toString('base64')) !== etag.toString('base64'))
      throw new S3Error('BadDigest', 'the body does not match Content-MD5');
    const checksum = algorithm && digester && { algorithm, value: digester.digest().toString('base64') };
    if (this.#isSent && checksum) this.#compare(checksum.algorithm, checksum.value);
    this.#digests = { etag: etag.toString('hex'), checksum };
  }

  #compare(algorithm: Algorithm, value: string): void {
    const name = CHECKSUM_HEADER + algorithm;
    const sent = this.#source.headers.get(name) ?? this.#trailers.get(name);
    if (sent === undefined) throw new S3Error('MalformedTrailerError', `the announced trailer ${name} is missing`);
    checkFormat(algorithm, sent);
    if (sent !== value) throw new S3Error('BadDigest', `the body does not match ${name}`);
  }

  /** @throws S3Error if it is longer than `bytesMax` */
  async read(bytesMax: number): Promise<Buffer> {
    const whole = Buffer.allocUnsafe(Math.min(this.size ?? bytesMax, bytesMax));
    let bytes = 0;
    for await (const piece of this) {
      if (bytes + piece.length > bytesMax) throw new S3Error('EntityTooLarge', `this body must have at most ${bytesMax} bytes`);
      bytes += piece.copy(whole, bytes);
    }
    return whole.subarray(0, bytes);
  }

  /** https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-streaming-trailers.html */
  async *#decode(): AsyncGenerator<Buffer, void, undefined> {
    const { payloadHash, stream } = this.#source;
    const chain = payloadHash.includes('HMAC') ? this.#source.chain : null;
    const source = new ByteSource(stream);
    const malformed = new S3Error('IncompleteBody', 'the aws-chunked body is malformed or incomplete');
    try {
      for (let isLast = false; !isLast;) {
        const header = /^([0-9a-fA-F]{1,10})(?:;chunk-signature=(.*))?$/.exec((await source.line(LINE_BYTES_MAX)) ?? '');
        if (header === null) throw malformed;
        const hash = chain && createHash('sha256');
        let left = Number.parseInt(header[1] ?? '', 16);
        isLast = left === 0;
        while (left > 0) {
          const piece = await source.next(left);
          if (piece === null) throw malformed;
          left -= piece.length;
          hash?.update(piece);
          yield piece;
        }
        if (hash && !chain.signsPiece(header[2] ?? '', hash.digest('hex')))
          throw new S3Error('SignatureDoesNotMatch', 'the signature of a piece of the body does not match');
        if (!isLast && (await source.line(LINE_BYTES_MAX)) !== '') throw malformed;
      }
      await this.#readTrailers(source, payloadHash.endsWith('TRAILER') ? chain : null);
    } finally {
      await source.close();
    }
  }

  /** Clients differ in how they end lines, and in how many empty ones they send. */
  async #readTrailers(source: ByteSource, chain: SignatureChain | null): Promise<void> {
    let [signed, signature] = ['', ''];
    for (let count = 0; count < TRAILER_LINES_MAX; count += 1) {
      const line = await source.line(LINE_BYTES_MAX);
      if (line === null) break;
      const [name = '', value = ''] = splitAt(line, ':').map((part) => part.trim());
      if (name === 'x-amz-trailer-signature') signature = value;
      else if (name !== '') {
        if (this.#source.headers.get('x-amz-trailer')?.toLowerCase() !== name.toLowerCase())
          throw new S3Error('MalformedTrailerError', 'a trailer must be announced in x-amz-trailer');
        this.#trailers.set(name.toLowerCase(), value);
        signed += `${name.toLowerCase()}:${value}\n`;
      }
    }
    if (chain && !chain.signsTrailer(signature, signed))
      throw new S3Error('SignatureDoesNotMatch', 'the signature of the trailer does not match');
  }
}

function sentAlgorithm(headers: Headers): Algorithm | undefined {
  const trailers = headers.get('x-amz-trailer')?.toLowerCase().split(',') ?? [];
  const [algorithm, second] = [...new Set([...headers.keys(), ...trailers])]
    .filter((name) => name.startsWith(CHECKSUM_HEADER) && !/-(mode|type|algorithm)$/.test(name))
    .map((name) => parseAlgorithm(name.slice(CHECKSUM_HEADER.length)));
  if (second) throw new S3Error('InvalidRequest', `a request can have only one header ${CHECKSUM_HEADER}…`);
  const value = algorithm && headers.get(CHECKSUM_HEADER + algorithm);
  if (algorithm && value !== undefined) checkFormat(algorithm, value);
  const announced = headers.get('x-amz-sdk-checksum-algorithm');
  if (algorithm && announced !== undefined && parseAlgorithm(announced) !== algorithm)
    throw new S3Error('InvalidRequest', `x-amz-sdk-checksum-algorithm does not match ${CHECKSUM_HEADER}${algorithm}`);
  return algorithm;
}

function checkFormat(algorithm: Algorithm, value: string): void {
  if (!isDigest(value, DIGEST_BYTES[algorithm]))
    throw new S3Error('InvalidRequest', `${CHECKSUM_HEADER}${algorithm} must be ${DIGEST_BYTES[algorithm]} bytes in Base64`);
}
