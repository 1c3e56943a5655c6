/** Runs an operation on a fork that is then dropped. Within an attempt (pages/attempts.ts), that shows which pages it is going to need. */
import { itemsOf, releaseReply } from '../base/reply.ts';
import type { Reply } from '../base/reply.ts';
import { SHARED_BYTES_MIN } from '../base/bytes.ts';
import { LAZY_PIECE_BYTES, replyBytes } from '../base/reply-size.ts';
import { ABANDONED } from '../pages/cache.ts';
import { ChangeRecorder } from './changes/recorder.ts';
import { UndoLog } from './changes/undo-log.ts';
import type { Command } from './command.ts';
import { LeaderExecutor } from './executor.ts';
import type { Keyspace } from './keyspace.ts';
import { STREAMED } from './limits.ts';
import type { SpaceOperation } from './operation.ts';
import { UNSUPERVISED } from './pace.ts';
import { Reader } from './reader.ts';
import { ScriptCalls } from './script-calls.ts';

export type Rehearsed = Command | SpaceOperation;

/** A rehearsal ends at any of these limits. The rest of such an operation reads its pages with the thread blocked. */
const ELEMENTS_MAX = 32 * 1024;
const SCRIPT_QUESTIONS_MAX = 200;
const CHANGED_PAGES_MAX = 1024;
const WORKING_BYTES = 8 * 1024 * 1024;

const TOO_LONG = new Error('the rehearsal takes too long');

/** Call this between commands. */
export function rehearse(keyspace: Keyspace, operation: Rehearsed): void {
  const { counts } = keyspace.pages.cache;
  const { hits } = counts;
  const { supervisor } = keyspace.pace;
  const fork = keyspace.briefFork(operation.type === 'command' && operation.definition.isScript);
  let questions = 0;
  fork.pace.supervisor = {
    ...UNSUPERVISED,
    commandBytes: () => Math.min(WORKING_BYTES, supervisor.commandBytes()),
    mayScriptContinue: () => {
      supervisor.onWork(0);
      return (questions += 1) < SCRIPT_QUESTIONS_MAX;
    },
    onWork: () => {
      supervisor.onWork(0);
      if (fork.pace.total > ELEMENTS_MAX || fork.pages.counts.own > CHANGED_PAGES_MAX) throw TOO_LONG;
    },
  };
  try {
    run(fork, operation);
  } catch (error) {
    // The operation itself meets any other failure again, and reports it.
    if (error === ABANDONED) throw error;
  } finally {
    fork.end();
    counts.hits = hits;
  }
}

function run(fork: Keyspace, operation: Rehearsed): void {
  const calls = new ScriptCalls(fork);
  if (operation.type === 'command' && operation.action.type !== 'write') {
    const reply = new Reader(fork, calls).read(operation, fork.nowMs, STREAMED);
    try {
      readFirstPiece(reply);
    } finally {
      releaseReply(reply);
    }
    return;
  }
  const executor = new LeaderExecutor(fork, calls);
  fork.beginRecording(new UndoLog(), new ChangeRecorder());
  executor.beginRehearsal();
  executor.run(operation);
}

/** Its connection prepares the later ones. Without a size, the reply is that of KEYS, which prepares all. */
function readFirstPiece(reply: Reply): void {
  if (reply.type !== 'lazy' || reply.encodedBytes === undefined) return;
  let left = 2 * LAZY_PIECE_BYTES + (reply.shape === 'bulk' ? SHARED_BYTES_MIN : 0);
  for (const item of itemsOf(reply)) if ((left -= replyBytes(item)) <= 0) return;
}
