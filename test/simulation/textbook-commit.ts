/**
 * The textbook's three-phase commit (Skeen, "Nonblocking Commit Protocols", 1981), with its rules for timeouts. It exists only to
 * show what a network partition does to it (docs/how-it-works/protocols.md).
 */
export type Decision = 'commit' | 'abort';

type State = 'initial' | 'ready' | 'pre-committed' | 'committed';

interface Letter {
  readonly type: 'can-commit' | 'yes' | 'pre-commit' | 'acknowledgement' | 'do-commit';
  readonly from: number;
  readonly to: number;
}

/**
 * A member that knows that all members have agreed commits. Any other member aborts, because it may itself be the reason why others can't
 * commit.
 */
function timeOut(state: State): Decision {
  return state === 'pre-committed' || state === 'committed' ? 'commit' : 'abort';
}

/**
 * Runs one transaction, which every member agrees to. Member 0 coordinates. Returns the decision of each member.
 *
 * @param deliveries number of messages that arrive before the partition
 * @param side the members on one side of it
 */
export function decideByTextbook(size: number, deliveries: number, side: ReadonlySet<number>): Decision[] {
  const members = Array.from({ length: size }, (_, member) => member);
  const states = members.map((): State => 'initial');
  const network: Letter[] = [];
  const answers = { yes: 0, acknowledgement: 0 };
  const broadcast = (type: Letter['type'], state: State): void => {
    states[0] = state;
    for (const to of members.slice(1)) network.push({ type, from: 0, to });
  };
  broadcast('can-commit', 'ready');
  let delivered = 0;
  for (let letter = network.shift(); letter; letter = network.shift()) {
    const { type, from, to } = letter;
    if (delivered >= deliveries && side.has(from) !== side.has(to)) continue;
    delivered += 1;
    switch (type) {
      case 'can-commit':
        states[to] = 'ready';
        network.push({ type: 'yes', from: to, to: from });
        break;
      case 'pre-commit':
        states[to] = 'pre-committed';
        network.push({ type: 'acknowledgement', from: to, to: from });
        break;
      case 'do-commit':
        states[to] = 'committed';
        break;
      case 'yes':
        answers.yes += 1;
        if (answers.yes === size - 1) broadcast('pre-commit', 'pre-committed');
        break;
      case 'acknowledgement':
        answers.acknowledgement += 1;
        if (answers.acknowledgement === size - 1) broadcast('do-commit', 'committed');
        break;
    }
  }
  return states.map(timeOut);
}
