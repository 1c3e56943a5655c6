/**
 * PUBLISH and SPUBLISH in transactions and scripts: every member sends the message to its clients when it applies the entry. Outside
 * of them, messages don't go through the log (src/member/channels).
 */
import { integerReply } from '../../../base/reply.ts';
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import { ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { invalid, write } from '../../../storage/keyspace/commands/command.ts';
import type { CommandDefinition } from '../../../storage/keyspace/commands/command.ts';
import { CHANNEL_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import { CHANNEL_BYTES_MAX } from '../../../storage/keyspace/limits.ts';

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

// prettier-ignore
export const channelCommands = dataCommands('pubsub', [
  { name: 'publish', syntax: 'channel message', since: '2.0.0',
    summary: 'Sends a message to the subscribers of a channel on all members',
    opcode: 300, arity: 3, flags: FLAGS, access: { channels: 'first' }, parse: parsePublish(false) },
  { name: 'spublish', syntax: 'shardchannel message', since: '7.0.0',
    summary: 'Sends a message to the subscribers of a shard channel',
    opcode: 301, arity: 3, flags: FLAGS, keys: ONE_KEY, access: { channels: 'first' }, parse: parsePublish(true) },
]);
