import { ByteWriter } from '../../src/base/bytes.ts';
import type { MessageCodec } from '../../src/consensus/core.ts';

/** A message of a protocol in one buffer, as its receiver gets it. */
export function encodeMessage<Message>(codec: Pick<MessageCodec<Message>, 'write'>, message: Message): Buffer {
  const writer = new ByteWriter();
  codec.write(writer, message);
  return writer.view();
}
