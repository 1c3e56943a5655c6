/** CLIENT PAUSE and UNPAUSE, for all members of all shards. */
import { errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ChannelResult } from '../../../member/channels/channel-call.ts';
import type { FirstQuestion } from '../../../member/channels/subscriptions.ts';
import { HOLD_CHECK_MS, ORPHAN_WAIT_MS } from '../../../member/settings/limits.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { ClientRegistry } from '../sessions/client-state.ts';
import { ADMIN_FLAGS, parseInteger, SYNTAX_ERROR } from './local-command.ts';
import type { AskOthers, LocalContext, Prepare } from './local-command.ts';

/** The second word of the call that counts the connections with open writes. */
const WRITERS_CALL = 'writers';
/** The second word of the call that returns a name such as `write 1500` for each paused member: the mode, and the milliseconds left. */
const PAUSED_CALL = 'paused';
/** By then, every write has an outcome, even if its leader has failed. */
const OPEN_WRITES_MS_MAX = 2 * ORPHAN_WAIT_MS;

const IN_TRANSACTION = errorReply('ERR CLIENT PAUSE and UNPAUSE ask all members, which a transaction cannot wait for');
const PARTIAL = errorReply("ERR a member didn't answer, so the command has only taken effect on the others");
const STILL_WRITING = errorReply(
  `ERR clients are paused, but some earlier writes have no outcome after ${OPEN_WRITES_MS_MAX} ms`,
);

function parsePause(words: readonly Buffer[]): { readonly mode: 'write' | 'all'; readonly durationMs: number } | Reply {
  if (words.length > 4) return SYNTAX_ERROR;
  const mode = words.length === 4 ? optionAt(words, 3).toLowerCase() : 'all';
  if (mode !== 'write' && mode !== 'all') return errorReply('ERR CLIENT PAUSE mode must be WRITE or ALL');
  const durationMs = words[2] ? parseInteger(words[2]) : null;
  if (durationMs === null) return errorReply('ERR timeout is not an integer or out of range');
  return durationMs < 0 ? errorReply('ERR timeout is negative') : { mode, durationMs };
}

/** Runs on every member, including the caller's. Counts the connections that still write; null for other calls. */
export function answerPause(registry: ClientRegistry, name: string, words: readonly Buffer[]): ChannelResult | null {
  if (name === PAUSED_CALL) {
    const { mode, leftMs } = registry.pause;
    return { counts: [], names: mode === null ? [] : [Buffer.from(`${mode} ${leftMs}`)] };
  }
  const pause = name === 'pause' ? parsePause(words) : null;
  if (pause && 'mode' in pause) registry.pause.begin(pause.mode, pause.durationMs);
  else if (name === 'unpause') registry.pause.unpause();
  else if (name !== WRITERS_CALL) return null;
  return { counts: [registry.pause.mode === null ? 0 : registry.all().filter((client) => client.isWriting()).length], names: [] };
}

/** A pause is only in memory, so a member that starts has to ask for it. Restarting all members ends it, as in Redis. */
export function pauseQuestion({ identity, pause }: ClientRegistry): FirstQuestion {
  return {
    call: { type: 'clients', origin: identity, words: [Buffer.from('client'), Buffer.from(PAUSED_CALL)] },
    learn: ({ names }) => {
      for (const [mode, leftMs] of names.map((name) => name.toString().split(' ')))
        if (mode === 'write' || mode === 'all') pause.adopt(mode, Number(leftMs));
    },
  };
}

/** Replies once the writes that were under way have ended, so that the data doesn't change afterwards. */
export function askForPause({ environment: { registry, service } }: LocalContext, words: readonly Buffer[]): AskOthers {
  return (own, done) => {
    const deadlineMs = registry.nowMs() + OPEN_WRITES_MS_MAX;
    const call = (sent: readonly Buffer[]): void => {
      if (!service.callChannels({ type: 'clients', origin: registry.identity, words: sent }, answered)) done(PARTIAL);
    };
    const answered = ({ counts: [writers = 0], isPartial }: ChannelResult): void => {
      if (writers === 0) done(isPartial ? PARTIAL : OK);
      else if (registry.nowMs() >= deadlineMs) done(STILL_WRITING);
      else registry.clock.schedule(HOLD_CHECK_MS, () => call([Buffer.from('client'), Buffer.from(WRITERS_CALL)]));
    };
    if (own === IN_TRANSACTION) call(words);
    else done(own);
  };
}

/** Only checks the command. Outside of a transaction, `askForPause` replaces the last reply. */
const preparePause: Prepare = (capabilities, words) => {
  const parsed = parsePause(words);
  if ('type' in parsed) return { run: () => parsed };
  return capabilities && { run: () => IN_TRANSACTION };
};

// prettier-ignore
export const PAUSE_SUBCOMMANDS = [
  { name: 'pause', syntax: 'timeout:int [WRITE | ALL]', since: '2.9.50', summary: 'Holds the commands of the clients of all members',
    arity: -3, flags: ADMIN_FLAGS, prepare: preparePause },
  { name: 'unpause', since: '6.2.0', summary: 'Ends a pause', arity: 2, flags: ADMIN_FLAGS, run: (): Reply => IN_TRANSACTION },
];
