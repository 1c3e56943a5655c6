/** A `follow` request without base64: its other fields as JSON, then each payload, all with their lengths in front. */
import { followFields } from '../../api/site-calls.ts';
import type { FollowRequest } from '../../api/site-calls.ts';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { allocatePayload } from '../../base/entry-memory.ts';
import { jsonOrText } from '../../base/json.ts';

/** The payloads are not copied. */
export function encodeFollow({ payloads, ...fields }: FollowRequest): readonly Buffer[] {
  return [Buffer.from(JSON.stringify(fields)), ...payloads].flatMap((bytes) => [
    new ByteWriter(4).uint32(bytes.length).view(),
    bytes,
  ]);
}

/** The result has no views of the body. @throws MalformedBytesError */
export function decodeFollow(body: Buffer): FollowRequest {
  const reader = new ByteReader(body);
  const fields = followFields.safeParse(jsonOrText(reader.bytes().toString())).data;
  if (!fields) throw new MalformedBytesError('the body does not begin with a request of type follow');
  const payloads: Buffer[] = [];
  do {
    const bytes = reader.bytes();
    if (bytes.length === 0) throw new MalformedBytesError('a payload is empty');
    const payload = allocatePayload(bytes.length);
    bytes.copy(payload);
    payloads.push(payload);
  } while (reader.remaining > 0);
  return { ...fields, payloads };
}
