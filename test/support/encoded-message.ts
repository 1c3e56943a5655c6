import { ByteWriter } from '../../src/base/bytes.ts';
import type { MessageCodec } from '../../src/replication/consensus/core.ts';
import type { PeerFrame } from '../../src/replication/peers/frame.ts';
import type { OutgoingFrame } from '../../src/replication/peers/peer-network.ts';

/** A message of a protocol in one buffer, as its receiver gets it. */
export function encodeMessage<Message>(codec: Pick<MessageCodec<Message>, 'write'>, message: Message): Buffer {
  const writer = new ByteWriter();
  codec.write(writer, message);
  return writer.view();
}

/** The frame as its receiver gets it. */
export function wholeFrame(frame: OutgoingFrame): PeerFrame {
  const { rest = [] } = frame;
  return 'bytes' in frame && rest.length > 0
    ? { ...frame, bytes: Buffer.concat([frame, ...rest].map(({ bytes }) => bytes)) }
    : frame;
}
