/**
 * Answers INFO and PING in the middle of another client's command, while that blocks the thread with the disk (rule S18). So nothing
 * here may use pages, or write to another session.
 */
import type { NodeFacts } from '../../../member/calls/command-service.ts';
import { encodeReply } from '../resp/encoder.ts';
import { RespParser } from '../resp/parser.ts';
import type { Reply } from '../../../base/reply.ts';
import { infoOf } from '../server-commands/info-command.ts';
import type { LocalContext } from '../server-commands/local-command.ts';
import { catalogue } from '../server-commands/local-commands.ts';
import { CommandReporter } from './command-reporter.ts';
import { denialOf } from './denials.ts';

/** Longer input isn't one of these commands. */
export const EARLY_REQUEST_BYTES_MAX = 256;

const PONG: Reply = { type: 'simple', text: 'PONG' };

/** For a session that is idle. Null, without any effect, if the input is anything else than one of these commands. */
export function earlyAnswer({ client, environment }: LocalContext, input: Buffer, facts: NodeFacts | null): Buffer | null {
  const { registry } = environment;
  if (!client.authenticated || client.replies !== 'on' || registry.pause.mode !== null || registry.monitors.size > 0) return null;
  const parser = new RespParser();
  parser.push(input);
  const words = parser.nextCommand();
  if (words === null || parser.hasInput) return null;
  const name = words[0]?.toString('latin1').toLowerCase() ?? '';
  const command = name === 'info' || (name === 'ping' && words.length === 1) ? catalogue.get(name) : undefined;
  if (!command || (client.user && denialOf(client.user, command, words))) return null;
  let reply: Reply;
  try {
    reply = name === 'info' ? infoOf(environment, facts, words) : PONG;
  } catch {
    // Such as a lack of file descriptors. It must not fail the other client's command.
    return null;
  }
  const reporter = new CommandReporter(client, registry);
  registry.bytesReceived += input.length;
  reporter.arrived(name, words, input.length);
  reporter.ran(reply);
  const output = encodeReply(reply, client.protocol);
  registry.bytesSent += output.length;
  return output;
}
