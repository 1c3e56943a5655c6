/** Parses an upload from an HTML form (`multipart/form-data`): the fields, and then the file as a stream. Later fields are ignored. */
import { S3Error } from './errors.ts';

/** As in Amazon S3. It also limits what an unauthenticated client can make us hold, because the signature is in the fields. */
export const FORM_FIELDS_BYTES_MAX = 20 * 1024;

export interface Form {
  /** Names are in lower case. */
  readonly fields: ReadonlyMap<string, string>;
  readonly file: AsyncIterable<Buffer>;
  /** The length of the body minus that of the fields. */
  readonly fileBytesMax: number;
}

/** The caller closes `stream`. @throws S3Error */
export async function readForm(headers: ReadonlyMap<string, string>, stream: AsyncIterator<Buffer>): Promise<Form> {
  const [type = '', length] = [headers.get('content-type'), headers.get('content-length')];
  if (!/^multipart\/form-data\b/i.test(type))
    throw new S3Error('PreconditionFailed', 'a POST to a bucket must have the content type multipart/form-data', {
      condition: 'Bucket POST must be of the enclosure-type multipart/form-data',
    });
  const boundary = parameterOf(type, 'boundary') ?? '';
  if (boundary.length === 0 || boundary.length > 70) throw malformed();
  if (length === undefined) throw new S3Error('MissingContentLength', 'the request must have a Content-Length header');
  const [reader, delimiter, fields] = [new PartReader(stream), `\r\n--${boundary}`, new Map<string, string>()];
  await reader.textUntil(delimiter);
  for (;;) {
    const disposition = /^content-disposition:.*/im.exec(await reader.textUntil('\r\n\r\n'))?.[0] ?? '';
    const name = parameterOf(disposition, 'name')?.toLowerCase() ?? '';
    if (name === '' || fields.has(name)) throw malformed();
    if (name !== 'file') {
      fields.set(name, await reader.textUntil(delimiter));
      continue;
    }
    // Some browsers send the whole path.
    const fileName = parameterOf(disposition, 'filename')?.split(/[\\/]/).at(-1) ?? '';
    const key = fields.get('key');
    if (key !== undefined) fields.set('key', withFileName(key, fileName));
    return { fields, file: reader.until(delimiter), fileBytesMax: Number(length) - reader.textBytes };
  }
}

/** Checks the length first: a short form could otherwise expand to megabytes before it is authenticated. */
function withFileName(key: string, fileName: string): string {
  const pieces = key.split('${filename}');
  if ((pieces.length - 1) * fileName.length > FORM_FIELDS_BYTES_MAX)
    throw new S3Error('KeyTooLongError', 'the key is too long with the name of the file');
  return pieces.join(fileName);
}

function parameterOf(header: string, name: string): string | undefined {
  const match = new RegExp(`; *${name}=(?:"([^"]*)"|([^; ]*))`, 'i').exec(header);
  return match?.[1] ?? match?.[2];
}

function malformed(): S3Error {
  return new S3Error('MalformedPOSTRequest', 'the body must be multipart/form-data, with unique fields and a field named file');
}

class PartReader {
  /** Read by `textUntil`, including the delimiters. */
  textBytes = -2;
  readonly #stream: AsyncIterator<Buffer>;
  /** Starts with a line break, so that the first boundary looks like the others. */
  #held: Buffer = Buffer.from('\r\n');

  constructor(stream: AsyncIterator<Buffer>) {
    this.#stream = stream;
  }

  /** Yields the bytes before the delimiter, and skips it. */
  async *until(delimiter: string): AsyncGenerator<Buffer, void, undefined> {
    for (;;) {
      const at = this.#held.indexOf(delimiter, 0, 'latin1');
      // The last bytes may be the start of the delimiter.
      const piece = this.#held.subarray(0, at === -1 ? Math.max(0, this.#held.length - delimiter.length + 1) : at);
      this.#held = this.#held.subarray(at === -1 ? piece.length : at + delimiter.length);
      if (piece.length > 0) yield piece;
      if (at !== -1) return;
      const next = await this.#stream.next();
      if (next.done === true) throw malformed();
      this.#held = Buffer.concat([this.#held, next.value]);
    }
  }

  async textUntil(delimiter: string): Promise<string> {
    let latin1 = '';
    this.textBytes += delimiter.length;
    for await (const piece of this.until(delimiter)) {
      this.textBytes += piece.length;
      if (this.textBytes > FORM_FIELDS_BYTES_MAX)
        throw new S3Error('MaxPostPreDataLengthExceededError', `the fields must be at most ${FORM_FIELDS_BYTES_MAX} bytes`);
      latin1 += piece.toString('latin1');
    }
    return Buffer.from(latin1, 'latin1').toString();
  }
}
