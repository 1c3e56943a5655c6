/**
 * SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE. A write is in the log on disk before it is acknowledged, so no data depends on them. The first
 * three take a snapshot on this member, which shortens its log.
 */
import { errorReply, integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { NodeFacts } from '../../../member/calls/command-service.ts';
import { NOT_OPEN } from '../../../member/calls/outcome-reply.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { ALWAYS, localCommand, SYNTAX_ERROR } from './local-command.ts';
import type { Handler, Handlers, SessionEnvironment } from './local-command.ts';
import { NOT_IN_TRANSACTION } from './sync-commands.ts';

const SAVE_FAILED = errorReply("ERR failed to take a snapshot; the member's log has the reason, and no write is lost");

/** All acknowledged writes are saved at any time. So this is the current log time, on whichever member a client asks. */
function lastSaveSeconds(facts: NodeFacts | null): number {
  return Math.floor((facts?.timeMs ?? 0) / 1000);
}

const lastsave: Handler = ({ environment }) => {
  const facts = environment.service.facts();
  return facts ? integerReply(lastSaveSeconds(facts)) : NOT_OPEN;
};

async function save({ copies }: SessionEnvironment): Promise<Reply> {
  if (!copies) return NOT_OPEN;
  return (await copies.catchUp()) ?? ((await copies.save()) ? OK : SAVE_FAILED);
}

const askSave: NonNullable<Handlers['ask']> =
  ({ environment }) =>
  (_own, done) =>
    void save(environment).then(done);

function inBackground(text: string): Handler {
  return ({ environment: { copies, service } }, words) => {
    if (words.length > 2 || (words.length === 2 && optionAt(words, 1) !== 'SCHEDULE')) return SYNTAX_ERROR;
    if (!copies || !service.capabilities()) return NOT_OPEN;
    if (copies.saves.running === 0) void copies.save();
    return { type: 'simple', text };
  };
}

/** For INFO persistence. */
export function saveFields(
  { copies }: SessionEnvironment,
  facts: NodeFacts | null,
): readonly (readonly [string, string | number])[] {
  const status = copies?.saves.hasFailed ? 'err' : 'ok';
  return [
    ['rdb_changes_since_last_save', 0],
    ['rdb_bgsave_in_progress', copies?.saves.running ? 1 : 0],
    ['rdb_last_save_time', lastSaveSeconds(facts)],
    ['rdb_last_bgsave_status', status],
    ['rdb_saves', copies?.saves.succeeded ?? 0],
    ['aof_last_bgrewrite_status', status],
  ];
}

const FLAGS = ['admin', 'noscript', 'no_async_loading'];

// prettier-ignore
export const saveCommands = [
  { name: 'save', since: '1.0.0', summary: 'Takes a snapshot on this member, and waits for it',
    arity: 1, flags: [...FLAGS, 'no_multi'], run: () => NOT_IN_TRANSACTION, ask: askSave },
  { name: 'bgsave', syntax: '[SCHEDULE]', since: '1.0.0', summary: 'Starts a snapshot on this member',
    arity: -1, flags: FLAGS, waits: true, run: inBackground('Background saving started') },
  { name: 'bgrewriteaof', since: '1.0.0', summary: 'Starts a snapshot on this member, which shortens its log',
    arity: 1, flags: FLAGS, waits: true, run: inBackground('Background append only file rewriting started') },
  { name: 'lastsave', since: '1.0.0', summary: 'Tells the Unix time up to which all acknowledged writes are on disk',
    arity: 1, flags: ALWAYS, categories: ['admin', 'dangerous'], waits: true, run: lastsave },
].map((row) => localCommand('server', row));
