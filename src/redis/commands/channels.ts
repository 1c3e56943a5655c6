/**
 * PUBLISH and SPUBLISH in transactions and scripts: every member sends the message to its clients when it applies the entry. Outside
 * of them, messages don't go through the log (src/member/channels).
 */
import { integerReply } from '../../base/reply.ts';
import { argumentAt } from '../../store/arguments.ts';
import { NO_KEYS, ONE_KEY } from '../command-row.ts';
import type { Row } from '../command-row.ts';
import { invalid, write } from '../../store/command.ts';
import type { CommandDefinition } from '../../store/command.ts';
import { CHANNEL_TOO_LONG } from '../../store/errors.ts';
import { CHANNEL_BYTES_MAX } from '../../store/limits.ts';

function parsePublish(isSharded: boolean): CommandDefinition['parse'] {
  return (command) => {
    if (argumentAt(command, 1).length > CHANNEL_BYTES_MAX) return invalid(CHANNEL_TOO_LONG);
    const [channel, message] = [argumentAt(command, 1), argumentAt(command, 2)];
    return write((writer) => {
      if (!writer.budget.spendAnnouncedBytes(channel.length + message.length)) return writer.budget.noRoomForMessage;
      writer.announce({ type: 'message', channel: Buffer.from(channel), message: Buffer.from(message), isSharded });
      return integerReply(writer.subscribersOf(channel, isSharded));
    });
  };
}

const FLAGS = ['pubsub', 'loading', 'stale', 'fast'];

export const channelCommands: readonly Row[] = [
  [300, 'publish', 3, FLAGS, ['pubsub'], NO_KEYS, null, parsePublish(false)],
  [301, 'spublish', 3, FLAGS, ['pubsub'], ONE_KEY, null, parsePublish(true)],
];
