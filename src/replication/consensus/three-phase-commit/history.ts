/**
 * Finds out where two logs agree, with a single message. An epoch has one leader, which only appends. So if two logs contain the same
 * entry, they are equal up to that entry. For each epoch, the log with more entries from that epoch contains all of those in the other
 * log.
 */
import { present } from '../../../base/assert.ts';
import type { GaplessLog } from '../common/gapless-log.ts';
import type { LogPosition } from '../core.ts';
import type { History } from './messages.ts';

export function historyOf(log: GaplessLog, commitIndex: number): History {
  const positionAt = (index: number): LogPosition => ({ term: present(log.termAt(index), 'a log has no gaps'), index });
  const epochs: LogPosition[] = [];
  for (let index = commitIndex + 1; index <= log.lastIndex; index += 1) {
    const position = positionAt(index);
    if (epochs.at(-1)?.term === position.term) epochs.pop();
    epochs.push(position);
  }
  return [positionAt(commitIndex), ...epochs];
}

/** The last entry of the history. */
export function endOf(history: History): LogPosition {
  return present(history.at(-1), 'a history has at least one position');
}

export function isSame(left: LogPosition, right: LogPosition): boolean {
  return left.term === right.term && left.index === right.index;
}

/** The last entry that the history has in common with our log. If it is no longer kept, the member needs a snapshot. */
export function agreementWith(log: Pick<GaplessLog, 'termAt' | 'lastIndexWithTermAtMost'>, history: History): LogPosition {
  let last = endOf(history);
  for (const before of history.slice(0, -1).reverse()) {
    const index = log.lastIndexWithTermAtMost(last.index, last.term);
    if (index > before.index && log.termAt(index) === last.term) return { term: last.term, index };
    last = before;
  }
  return last;
}
