/** Parses an upload from an HTML form (`multipart/form-data`): the fields, and then the file as a stream. Later fields are ignored. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Busboy } from '@fastify/busboy';
import type { BusboyInstance } from '@fastify/busboy';
import { S3Error } from './errors.ts';

/** As in Amazon S3. It also limits what an unauthenticated client can make us hold, because the signature is in the fields. */
export const FORM_FIELDS_BYTES_MAX = 20 * 1024;

export interface Form {
  /** Names are in lower case. */
  readonly fields: ReadonlyMap<string, string>;
  readonly file: AsyncIterable<Buffer>;
  /** The length of the body minus that of the fields' values. */
  readonly fileBytesMax: number;
}

/** The caller closes `stream`. @throws S3Error */
export async function readForm(headers: ReadonlyMap<string, string>, stream: AsyncIterator<Buffer>): Promise<Form> {
  const [type = '', length] = [headers.get('content-type'), headers.get('content-length')];
  if (!/^multipart\/form-data\b/i.test(type))
    throw new S3Error('PreconditionFailed', 'a POST to a bucket must have the content type multipart/form-data', {
      condition: 'Bucket POST must be of the enclosure-type multipart/form-data',
    });
  if (length === undefined) throw new S3Error('MissingContentLength', 'the request must have a Content-Length header');
  const reader = new FormReader(type, stream);
  const fileName = await reader.untilFile();
  const { fields } = reader;
  const fileBytesMax = Number(length) - [...fields.values()].join('').length;
  const key = fields.get('key');
  if (key !== undefined) fields.set('key', withFileName(key, fileName));
  return { fields, file: reader.file(), fileBytesMax };
}

/** Checks the length first: a short form could otherwise expand to megabytes before it is authenticated. */
function withFileName(key: string, fileName: string): string {
  const pieces = key.split('${filename}');
  if ((pieces.length - 1) * fileName.length > FORM_FIELDS_BYTES_MAX)
    throw new S3Error('KeyTooLongError', 'the key is too long with the name of the file');
  return pieces.join(fileName);
}

function malformed(): S3Error {
  return new S3Error('MalformedPOSTRequest', 'the body must be multipart/form-data, with unique fields and a field named file');
}

/** Takes bytes from the client only while its caller waits for more. */
class FormReader {
  readonly fields = new Map<string, string>();
  readonly #stream: AsyncIterator<Buffer>;
  readonly #parser: BusboyInstance;
  readonly #pieces: Buffer[] = [];
  #unparsed: Buffer = Buffer.alloc(0);
  #fileName: string | null = null;
  #isWhole = false;
  #isMalformed = false;

  constructor(type: string, stream: AsyncIterator<Buffer>) {
    this.#stream = stream;
    const fail = (): void => void (this.#isMalformed = true);
    try {
      this.#parser = new Busboy({ headers: { 'content-type': type }, isPartAFile: (name) => name?.toLowerCase() === 'file' });
    } catch {
      throw malformed();
    }
    this.#parser.on('error', fail);
    this.#parser.on('field', (given: string | undefined, value) => {
      const name = given?.toLowerCase() ?? '';
      if (this.#fileName !== null) return;
      if (name === '' || this.fields.has(name)) fail();
      this.fields.set(name, value);
    });
    this.#parser.on('file', (_name, file, fileName: string | undefined) => {
      file.on('error', fail).resume();
      if (this.#fileName !== null) return;
      this.#fileName = fileName ?? '';
      file.on('data', (piece: Buffer) => this.#pieces.push(piece)).on('end', () => (this.#isWhole = true));
    });
  }

  /** Returns the name of the file. */
  async untilFile(): Promise<string> {
    for (let leftBytes = FORM_FIELDS_BYTES_MAX; this.#fileName === null; leftBytes -= await this.#parse(leftBytes))
      if (leftBytes === 0)
        throw new S3Error('MaxPostPreDataLengthExceededError', `the fields must be at most ${FORM_FIELDS_BYTES_MAX} bytes`);
    return this.#fileName;
  }

  async *file(): AsyncGenerator<Buffer, void, undefined> {
    while (!this.#isWhole || this.#pieces.length > 0) {
      if (this.#pieces.length === 0) await this.#parse(Infinity);
      yield* this.#pieces.splice(0);
    }
  }

  /** Returns how many bytes it has parsed. */
  async #parse(bytesMax: number): Promise<number> {
    if (this.#unparsed.length === 0) {
      const next = await this.#stream.next();
      if (next.done === true) throw malformed();
      this.#unparsed = next.value;
    }
    const piece = this.#unparsed.subarray(0, bytesMax);
    this.#unparsed = this.#unparsed.subarray(piece.length);
    this.#parser.write(piece);
    // The parser reports what it has found within this turn.
    await nextTurn();
    if (this.#isMalformed) throw malformed();
    return piece.length;
  }
}
