/**
 * The bugs listed in README.md as changes of the source: `find` occurs exactly once in its file, and is replaced by `replace`
 * when the test build is bundled. The source itself does not change. Tests check that every change still applies, and that
 * README.md lists the same bugs.
 */

export interface Edit {
  /** Relative to the root of the repository. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface Mutant {
  readonly id: string;
  readonly edits: readonly Edit[];
}

const pages = 'src/storage/pages/pages.ts';
const cache = 'src/storage/pages/cache.ts';
const checkpointer = 'src/member/cache/member-pages.ts';
const election = 'src/replication/consensus/raft/election.ts';
const replication = 'src/replication/consensus/raft/replication.ts';
const reads = 'src/replication/consensus/common/reads.ts';
const raft = 'src/replication/consensus/raft/raft.ts';
const state = 'src/replication/consensus/common/state.ts';
const membership = 'src/replication/consensus/common/membership.ts';
const following = 'src/replication/consensus/raft/following.ts';
const log = 'src/replication/consensus/common/gapless-log.ts';
const ballots = 'src/replication/consensus/multi-paxos/campaign.ts';
const accepting = 'src/replication/consensus/multi-paxos/accepting.ts';
const adoption = 'src/replication/consensus/multi-paxos/adoption.ts';
const proposing = 'src/replication/consensus/multi-paxos/proposing.ts';
const ticking = 'src/replication/consensus/common/tick.ts';
const paxos = 'src/replication/consensus/multi-paxos/multi-paxos.ts';
const discovery = 'src/replication/consensus/three-phase-commit/discovery.ts';
const synchronization = 'src/replication/consensus/three-phase-commit/synchronization.ts';
const failover = 'src/replication/consensus/primary-replica/failover.ts';
const streaming = 'src/replication/consensus/primary-replica/streaming.ts';
const logWriter = 'src/replication/log/log-writer.ts';
const keyspace = 'src/storage/keyspace/keyspace.ts';
const stateMachine = 'src/storage/keyspace/state-machine.ts';
const changes = 'src/storage/keyspace/changes/entry.ts';
const leader = 'src/member/writes/leader.ts';
const grants = 'src/replication/consensus/common/lease-grants.ts';
const holder = 'src/replication/consensus/common/lease-holder.ts';
const localReads = 'src/member/reads/local-reads.ts';
const marks = 'src/storage/keyspace/changes/change-marks.ts';
const rounds = 'src/member/writes/rounds.ts';

/**
 * This guard never sends a message before its term is on disk. To plant a vote that is sent too early, the guard must be removed
 * as well.
 */
const TERM_GUARD_GONE: Edit = {
  file: state,
  find: 'const termIsDurable = this.disk.durableHardState.term === this.term;',
  replace: 'const termIsDurable = true;',
};

function one(id: string, file: string, find: string, replace: string): Mutant {
  return { id, edits: [{ file, find, replace }] };
}

export const MUTANTS: readonly Mutant[] = [
  {
    id: 'M01',
    edits: [
      TERM_GUARD_GONE,
      { file: election, find: 'state.sendAfterPersist(from, response);', replace: 'state.send(from, response);' },
    ],
  },
  {
    id: 'M02',
    edits: [
      TERM_GUARD_GONE,
      {
        file: election,
        find: 'state.sendAfterPersist(voter, request);',
        replace: 'state.send(voter, request);\n  state.votes.set(state.options.id, true);',
      },
    ],
  },
  one('M03', following, 'state.sendAfterPersist(leader, {', 'state.send(leader, {'),
  one(
    'M04',
    replication,
    'if (id === state.options.id) return state.disk.durableThrough(state.lastIndex);',
    'if (id === state.options.id) return state.log.lastIndex;',
  ),
  one(
    'M05',
    replication,
    'if (index <= state.commitIndex || state.log.termAt(index) !== state.term) return;',
    'if (index <= state.commitIndex) return;',
  ),
  one('M06', state, "this.appendAsLeader(this.leadership, 'noop', NO_PAYLOAD);", ''),
  one('M07', reads, 'return state.commitIndex >= leadership.noopIndex;', 'return leadership.noopIndex > 0;'),
  one('M08', reads, 'if (!isConfirmed) return;', 'if (!isConfirmed && readRound.round < 0) return;'),
  one('M09', reads, 'state.readRound += 1;', 'state.readRound = 1;'),
  one('M10', 'src/member/reads/read-handler.ts', ' || head.confirmation.index > appliedIndex', ''),
  one('M11', membership, "if (!hasCommittedInTerm(state, leadership)) return refuse('no-commit-in-term');", ''),
  one('M12', membership, "if (configuration.index > commitIndex) return refuse('change-in-flight');", ''),
  one('M13', log, 'while (this.#configurations.length > 1 && this.configuration.index >= index) this.#configurations.pop();', ''),
  one(
    'M14',
    'src/replication/consensus/common/member-core.ts',
    'committedConfiguration: log.configurationAt(commitIndex),',
    'committedConfiguration: state.configuration,',
  ),
  one(
    'M15',
    'src/member/replica/replica.ts',
    'configuration: this.#host.configurationAt(index)',
    'configuration: this.status.configuration',
  ),
  one('M16', following, 'if (base.index > state.commitIndex) {', 'if (base.index > 0) {'),
  one(
    'M17',
    log,
    'this.#base = { index: through, term, configuration };',
    'this.#base = { index: through, term: 0 * term, configuration };',
  ),
  one('M18', election, 'return comparePositions(position, state.log.position) >= 0;', 'return position.index >= 0;'),
  one(
    'M19',
    'src/replication/consensus/core.ts',
    'return left.term !== right.term ? left.term - right.term : left.index - right.index;',
    'return left.index !== right.index ? left.index - right.index : left.term - right.term;',
  ),
  one(
    'M20',
    election,
    'const canVote = vote === null ? state.leader === null : vote === from.id;',
    'const canVote = vote !== undefined && state.leader === null;',
  ),
  one(
    'M21',
    'src/replication/consensus/quorum.ts',
    "const voters = configuration.members.filter((member) => member.role === 'voter').map((member) => member.id);",
    'const voters = configuration.members.map((member) => member.id);',
  ),
  one('M22', raft, "if (message.type === 'vote-request' && !message.transfer && state.hasActiveLeader) return;", ''),
  one('M23', election, 'if (state.mayLead) {\n    preCampaign(state);', 'if (state.mayLead) {\n    campaign(state, false);'),
  one('M24', ticking, '!hasActiveQuorum(state, leadership) || ', ''),
  one('M25', replication, 'peer.becomeProbe(agreed + 1);', 'peer.becomeProbe(Math.max(agreed + 1, rejected));'),
  one(
    'M26',
    following,
    'const firstNew = entries.findIndex((entry) => state.log.termAt(entry.index) !== entry.term);',
    'const firstNew = entries.length > 0 ? 0 : -1;',
  ),
  one(
    'M27',
    following,
    'const firstNew = entries.findIndex((entry) => state.log.termAt(entry.index) !== entry.term);',
    'const firstNew = entries.findIndex((entry) => entry.index > state.log.lastIndex);',
  ),
  one(
    'M28',
    following,
    'state.commitThrough(Math.max(state.commitIndex, Math.min(message.commit, lastIndex)));',
    'state.commitThrough(Math.max(state.commitIndex, Math.min(message.commit, state.log.lastIndex)));',
  ),
  one(
    'M29',
    'src/replication/consensus/common/disk-ledger.ts',
    'if (this.#pending.get(index) === persist.sequence) this.#pending.delete(index);',
    'this.#pending.delete(index);',
  ),
  one(
    'M30',
    'src/member/writes/forwarder.ts',
    "isReachable &&= this.#replica.network.send(leader, 'bulk', frame);",
    "this.#replica.network.send(leader, 'bulk', frame);\n      isReachable &&= this.#replica.network.send(leader, 'bulk', frame);",
  ),
  one('M31', rounds, "ORPHAN_WAIT_MS ? { type: 'unknown', message }", 'ORPHAN_WAIT_MS ? LOST'),
  one('M32', membership, "if (!peer || !isCaughtUp(state, peer)) return refuse('not-caught-up');", ''),
  one('M33', logWriter, 'file.writeDurably(this.#end', 'file.write(this.#end'),
  one(
    'M34',
    'src/replication/log/durable-file.ts',
    'await disk.rename(pathIn(folder, temporaryName), pathIn(folder, name));\n  await disk.syncFolder(folder);',
    'await disk.rename(pathIn(folder, temporaryName), pathIn(folder, name));',
  ),
  one(
    'M35',
    'src/replication/log/segment-files.ts',
    'await file.writeDurably(0, [header, ...batch.chunks]);',
    'await file.write(0, [header, ...batch.chunks]);',
  ),
  one('M36', 'src/replication/log/recovery.ts', 'if (read < needed) return corrupt(', 'if (read < 0) return corrupt('),
  one(
    'M37',
    'src/replication/log/batch.ts',
    "if (crc32(body, saltChecksum) !== bodyChecksum) return { type: 'torn-body', header };",
    '',
  ),
  one(
    'M38',
    logWriter,
    'if (this.#cancelIdle || this.#failure || this.#closed || this.#storedSyncedThrough >= this.#lastContent) return;',
    'if (this.#storedSyncedThrough >= 0) return;',
  ),
  one(
    'M39',
    logWriter,
    'this.#segment.file.writeDurably(this.#end, inPlace.chunks)',
    'this.#segment.file.writeDurably(this.#end, inPlace.chunks).catch(() => this.#segment.file.datasync())',
  ),
  one(
    'M40',
    'src/replication/consensus/configuration.ts',
    "if (findRemoval(configuration, change.id)) return refuse('id-was-removed');",
    '',
  ),
  {
    id: 'M41',
    edits: [
      {
        file: 'src/member/membership/membership-watch.ts',
        find: 'if (!(await this.#admin.confirmLeadership())) return;',
        replace: '',
      },
      {
        file: 'src/member/membership/membership-watch.ts',
        find: 'const { committedConfiguration } = this.#replica.status;',
        replace: 'const { configuration: committedConfiguration } = this.#replica.status;',
      },
    ],
  },
  one('M42', 'src/replication/log/data-folder.ts', 'memberId: generateMemberId(this.#random),', 'memberId,'),
  one(
    'M43',
    'src/replication/peers/handshake.ts',
    'if (!sameGeneration(own.generation, other.generation)) {',
    'if (own.generation.number < 0) {',
  ),
  one(
    'M44',
    'src/replication/log/data-folder.ts',
    'if (!wanted.bootstrap || sameBootstrap(current.bootstrap, wanted.bootstrap)) return null;',
    'if (wanted.clusterId === current.clusterId) return null;',
  ),
  one(
    'M45',
    'src/member/running-member.ts',
    'if (!isOutdatedVolume({ term, termAtStart, last }, remembered)) return;',
    'if (term >= 0 && last.index >= 0) return;',
  ),
  one(
    'M46',
    'src/member/replica/replica.ts',
    'return this.#time.nowMs(this.#clock.wallMs(), this.#clock.monotonicMs());',
    'return Math.max(this.#state.timeMs, Math.floor(this.#clock.wallMs()));',
  ),
  {
    id: 'M47',
    edits: [
      { file: keyspace, find: 'this.nowMs = Math.max(this.nowMs, timeMs);', replace: 'this.nowMs = timeMs;' },
      {
        file: 'src/member/writes/log-time.ts',
        find: 'if (timeMs > this.#earliestMs(monotonicMs)) this.resetTo(timeMs, monotonicMs);',
        replace: '',
      },
    ],
  },
  one('M48', stateMachine, 'nextDeadlineMs > nowMs ||', 'nextDeadlineMs > 0 ||'),
  one('M49', 'src/interfaces/redis/sessions/submissions.ts', 'if (!isWrite && !this.#window.hasWrites) {', 'if (!isWrite) {'),
  one('M50', keyspace, '?? this.databaseAt(key.database).tombstones.modRevision(key.position);', '?? 0;'),
  one(
    'M51',
    'src/member/replica/replica.ts',
    'this.stop();\n        if (isPageError(error)) this.onPagesFailed(error, entry.index);\n        else this.#events.poisoned(entry.index, error);\n        return;',
    'void error;',
  ),
  one(
    'M52',
    'src/member/storage-node.ts',
    "if (divergence.verdict === 'minority') await this.#fence('StateDiverged', message);",
    '',
  ),
  one(
    'M53',
    'src/member/storage-node.ts',
    "if (!status.configuration.members.every((member) => supports(member.id))) return refuse('feature-level-unsupported');",
    'void supports;',
  ),
  one(
    'M54',
    'src/replication/log/segment.ts',
    "if (featureLevel < levels.min || featureLevel > levels.max) return { type: 'unknown-format', featureLevel };",
    '',
  ),
  one('M55', 'src/storage/keyspace/commands/executor.ts', 'if (!this.hasRoomFor(command, action.grows))', 'if (false)'),
  one(
    'M56',
    'src/replication/consensus/common/transfer.ts',
    'if (!isStuck || state.transfer) return false;',
    'if (isStuck || leadership.stalledTicks >= 0) return false;',
  ),
  one(
    'M57',
    'src/replication/log/snapshot-files.ts',
    'await file.datasync();\n      return await this.#publish(temporaryName, header, fileBytes, mark);',
    'return await this.#publish(temporaryName, header, fileBytes, mark);',
  ),
  one(
    'M58',
    'src/member/snapshots/taker.ts',
    'const coveredBytes = this.#laterBytes;',
    'const coveredBytes = this.#laterBytes;\n    await log.compact(replica.appliedIndex);',
  ),
  {
    id: 'M59',
    edits: [
      { file: state, find: '    if (this.isHealing) return false;\n', replace: '' },
      {
        file: election,
        find: 'const granted = message.term > state.term && isUpToDate(state, message.position) && !state.isHealing;',
        replace: 'const granted = message.term > state.term && isUpToDate(state, message.position);',
      },
      {
        file: election,
        find: 'const granted = canVote && isUpToDate(state, message.position) && !state.isHealing;',
        replace: 'const granted = canVote && isUpToDate(state, message.position);',
      },
    ],
  },
  one('M60', 'src/member/replica/core-host.ts', 'if (!this.isWriting) for', 'if (this.#lastSequence >= 0) for'),
  one(
    'M61',
    'src/replication/consensus/raft/codec.ts',
    "return message.type === 'append-request' && message.entries.length > 0 ? 'bulk' : 'control';",
    "return message.type === 'append-request' || message.type === 'append-response' ? 'bulk' : 'control';",
  ),
  one(
    'M62',
    reads,
    '(leadership.peers.get(id)?.ackedRound ?? 0) >= readRound.round;',
    '(leadership.peers.get(id)?.answeredAt ?? -Infinity) > state.now - state.options.electionTicks;',
  ),
  one(
    'M63',
    leader,
    'if (!this.#current) this.#replica.wake();',
    'const last = this.#closed.at(-1);\n    if (last?.index && !this.#current && !this.#replica.state.drafts.isOpen) return last;\n    if (!this.#current) this.#replica.wake();',
  ),
  {
    id: 'M64',
    edits: [
      TERM_GUARD_GONE,
      {
        file: ballots,
        find: "state.sendAfterPersist(from, { type: 'promise', term, commit, from: partFrom, through, isLast: true, values: part });",
        replace: "state.send(from, { type: 'promise', term, commit, from: partFrom, through, isLast: true, values: part });",
      },
    ],
  },
  {
    id: 'M65',
    edits: [
      TERM_GUARD_GONE,
      {
        file: ballots,
        find: "state.sendAfterPersist(voter, { type: 'prepare',",
        replace: "state.send(voter, { type: 'prepare',",
      },
    ],
  },
  one('M66', accepting, "state.sendAfterPersist(leader, { type: 'accepted',", "state.send(leader, { type: 'accepted',"),
  one('M67', proposing, 'id === options.id ? disk.isDurable(slot) :', 'id === options.id ? disk !== null :'),
  one(
    'M68',
    ballots,
    'if (!isQuorum(campaign.configuration, (id) => isComplete(campaign.promises.get(id)))) return;',
    'if (![...campaign.promises.values()].some(isComplete)) return;',
  ),
  one(
    'M69',
    ballots,
    'for (const value of message.values) campaign.found.set(value.index, newerOf(campaign.found.get(value.index), value));',
    '',
  ),
  one('M70', adoption, 'return left && ballotOf(left) >= ballotOf(right) ? left : right;', 'return left ?? right;'),
  one('M71', adoption, 'adopted.push(noopAt(gap, ballot));', 'adopted.push(withBallot({ ...value, index: gap }, ballot));'),
  one('M72', adoption, 'if (!value || ballotOf(value) < newestTerm) continue;', 'if (!value) continue;'),
  one(
    'M73',
    ballots,
    'const canVote = vote === null ? state.leader === null : vote === from.id;',
    'const canVote = vote !== undefined;',
  ),
  one('M74', paxos, 'if (message.term < state.term) {', "if (message.term < state.term && message.type !== 'accept') {"),
  one(
    'M75',
    ballots,
    'return promise !== undefined && promise.lastSlot !== null && promise.slots.through >= promise.lastSlot;',
    'return promise !== undefined;',
  ),
  one('M76', accepting, 'Math.min(commit, state.confirmedIndex)', 'Math.min(commit, state.log.contiguousIndex)'),
  one('M77', proposing, 'recordRound(peer, message.round);', 'recordRound(peer, Math.max(state.readRound, message.round));'),
  one(
    'M78',
    ballots,
    'if (!canVote || state.isHealing || first <= state.log.base.index) return;',
    'if (!canVote || state.isHealing) return;',
  ),
  one('M79', ballots, 'if (!canVote || state.isHealing || first', 'if (!canVote || first'),
  one('M80', ballots, 'campaign.configuration = configurationFound(state, campaign);\n  if (', 'if ('),
  {
    id: 'M81',
    edits: [
      TERM_GUARD_GONE,
      {
        file: discovery,
        find: "state.sendAfterPersist(from, { type: 'epoch-accepted',",
        replace: "state.send(from, { type: 'epoch-accepted',",
      },
    ],
  },
  one('M82', discovery, 'discovery.answers.set(from.id, isNewer ? null : history);', 'discovery.answers.set(from.id, history);'),
  one('M83', discovery, 'if (term <= state.term && !isRepeated) {', 'if (term < state.term) {'),
  one(
    'M84',
    synchronization,
    "state.sendAfterPersist(leader, { type: 'acknowledgement',",
    "state.send(leader, { type: 'acknowledgement',",
  ),
  one('M85', synchronization, 'if (!isSame(end, state.log.position)) {', 'if (end.index > state.lastIndex) {'),
  one('M86', synchronization, 'if (keep.index < state.lastIndex) state.truncateFrom(keep.index + 1);', ''),
  one(
    'M87',
    'src/replication/consensus/three-phase-commit/broadcast.ts',
    'if (index >= leadership.noopIndex && index > state.commitIndex)',
    'if (index > state.commitIndex)',
  ),
  one(
    'M88',
    streaming,
    'const index = Math.min(end, onReplicas, matchOf(state, primary, options.id));',
    'const index = Math.min(end, onReplicas);',
  ),
  one(
    'M89',
    'src/replication/consensus/primary-replica/following.ts',
    "state.sendAfterPersist(from, { type: 'received', term, through });",
    "state.send(from, { type: 'received', term, through });",
  ),
  one(
    'M90',
    failover,
    'canVote && comparePositions(position, state.log.position) >= 0 && !state.isHealing;',
    'canVote && !state.isHealing;',
  ),
  one('M91', streaming, ' || !hasLease(state)) return;', ') return;'),
  one('M92', streaming, ' || !hasCommittedInTerm(state, primary) ||', ' ||'),
  one(
    'M93',
    'src/replication/consensus/primary-replica/state.ts',
    'if (index < this.applyThrough) {',
    'if (index < this.commitIndex) {',
  ),
  one(
    'M94',
    'src/member/reads/read-handler.ts',
    'if (!isQuorum(configuration, (voter) => voter === id || voter === asker.to.id)) return false;',
    '',
  ),
  one('M95', proposing, "log.get(slot)?.kind === 'configuration';", 'log.get(slot) === null;'),
  one('M96', 'src/replication/consensus/multi-paxos/state.ts', 'isFilledGap(this.log.termAt(last))', 'isFilledGap(null)'),
  one(
    'M97',
    'src/replication/consensus/common/lease.ts',
    'clock - startedAt < leaseTicks(options)',
    'clock - startedAt < 20 * leaseTicks(options)',
  ),
  one('M98', leader, 'this.#undo();', ''),
  one(
    'M99',
    leader,
    'this.#proposedAtMs = this.#clock.monotonicMs();',
    'this.#proposedAtMs = this.#clock.monotonicMs();\n      for (const waiter of round.waiters.splice(0)) queueMicrotask(() => waiter(null));',
  ),
  one('M100', changes, 'if (afterTerm !== link.term || afterCount !== link.count) return;', ''),
  one('M101', stateMachine, 'return this.drafts.committedFork();', 'return this.#keyspace.fork();'),
  one('M102', keyspace, 'this.#addInverse(this.#databases.inverseForTombstones(number));', ''),
  one('M103', 'src/member/reads/read-handler.ts', 'if (!isConcerned && ', 'if ((isConcerned || outcome) && '),
  one('M104', rounds, 'state.hasHash(round.entry.hash) ? null : LOST', 'state ? LOST : null'),
  one('M105', rounds, 'state.hasHash(round.entry.hash) ? null : LOST', 'state ? null : LOST'),
  one('M106', keyspace, 'copy.parts = [...this.parts];', ''),
  one('M107', changes, 'if (offsetOf(part) === 0) return [part];', 'if (!last) return offsetOf(part) === 0 ? [part] : [];'),
  one('M108', stateMachine, 'return this.drafts.committed.announcements;', 'return this.#keyspace.announcements;'),
  one('M109', pages, 'const isShared = stamp <= this.#pins.stamp || ', 'const isShared = '),
  one('M110', pages, 'if (stamp > this.#pins.stamp) this.store.free(number);', 'if (stamp > 0) this.store.free(number);'),
  one(
    'M111',
    cache,
    'if ((frames.flagsOf(frame) & DIRTY) !== 0 && !this.#writeNow(frame)) return false;',
    'if ((frames.flagsOf(frame) & DIRTY) !== 0) this.#writeNow(frame);',
  ),
  one('M112', 'src/storage/pages/background.ts', 'await cache.file.sync();', ''),
  one(
    'M113',
    checkpointer,
    'const earlier = this.checkpointPin;',
    'const earlier = this.checkpointPin;\n    checkpoint.pin.release();',
  ),
  one('M114', 'src/storage/pages/layout.ts', "page.readDoubleLE(STAMP_AT) === stamp ? null : 'it holds another version'", 'null'),
  one(
    'M115',
    'src/member/replica/replica.ts',
    'if (!this.#stopped) this.#perform(this.#host.step(event));',
    'this.#perform(this.#host.step(event));',
  ),
  one('M116', pages, 'if (kind === REPLACED) used.delete(number);', 'if (kind === CREATED) used.delete(number);'),
  one('M117', 'src/interfaces/redis/sessions/submissions.ts', 'const reads = window.hasWrites', 'const reads = false'),
  one('M118', 'src/interfaces/redis/sessions/input-runs.ts', ' || (user && !isAllowed(user, definition))', ''),
  one('M119', 'src/member/calls/client-calls.ts', 'number: number + offset,', 'number,'),
  one('M120', 'src/member/writes/reply-grants.ts', 'return !this.#rejected.has(connectionOf(waiting));', 'return true;'),
  one(
    'M121',
    'src/member/writes/reply-grants.ts',
    'return !ticket || ticket.grantedBytes > 0 || this.#unaskedBytes > 0;',
    'return true;',
  ),
  one('M122', 'src/member/cache/cold-requests.ts', 'if (!line) return false;', 'return false;'),
  one(
    'M123',
    'src/storage/keyspace/keys/read-ahead.ts',
    "if ('value' in result && !this.#hasMissed) return",
    "if ('value' in result) return",
  ),
  one('M124', 'src/storage/layers/cooling.ts', 'dropsMarks: isWhole,', 'dropsMarks: true,'),
  one('M125', 'src/storage/layers/cooling.ts', 'generation === this.#generation && ', ''),
  one('M126', 'src/storage/layers/leaving.ts', ' && isSame(now, record)', ''),
  one(
    'M127',
    'src/member/volume/cooler.ts',
    'leader.whenDrained(() => this.#change(state, work))',
    'Promise.resolve(this.#change(state, work))',
  ),
  one(
    'M128',
    'src/storage/layers/table.ts',
    'searchBlock(readBlock(this.pages, layer, block), order, key, start, end)',
    'unlessDamaged(null, () => searchBlock(readBlock(this.pages, layer, block), order, key, start, end))',
  ),
  one('M129', 'src/storage/layers/table.ts', 'count += surplus;', 'count += 0;'),
  one(
    'M130',
    'src/storage/layers/walks.ts',
    'return layers.filter(({ id }) => !others.some((layer) => layer.id === id));',
    'return [];',
  ),
  one('M131', 'src/storage/layers/policy.ts', 'room.isHeld ? RANGE_BYTES_MAX / 32 : Infinity', 'Infinity'),
  one('M132', 'src/storage/layers/cooling.ts', 'parts > 1 ? this.rawBytes / parts : Infinity', 'Infinity'),
  one('M133', 'src/storage/layers/policy.ts', 'WARM_SHARE * cacheBytes - headBytes', 'WARM_SHARE * cacheBytes'),
  one('M134', 'src/member/volume/cooler.ts', 'fill <= SLOWED_FILL || ', 'true || '),
  one('M135', 'src/member/writes/request-numbers.ts', 'random.uint32() * SPACING', '0 * random.uint32() * SPACING'),
  one('M136', leader, 'this.#current = null;\n    this.#undo(0);', 'this.#current = null;'),
  one('M137', leader, 'if (consent.declined.length === 0) return true;', 'if (consent.declined.length >= 0) return true;'),
  one(
    'M138',
    'src/member/channels/message-streams.ts',
    'of gaps.filter(isLost)) this.#onMissed(beforeMs);',
    'of gaps.filter(isLost)) void beforeMs;',
  ),
  one('M139', holder, 'if (holding?.session !== message.session) return;', 'if (!holding) return;'),
  one('M140', grants, 'Math.max(request.lastIndex, state.commitIndex)', 'request.lastIndex'),
  one('M141', grants, 'Math.max(request.lastIndex, state.commitIndex)', 'state.commitIndex'),
  one('M142', grants, 'state.promisedUntil = state.now + promiseTicks(state.options);', 'void promiseTicks;'),
  one('M143', grants, 'if (clock < until) index = Math.min(index, receivedIndex);', 'void [clock, until, receivedIndex];'),
  one('M144', grants, 'leaseTicksLeft(state, leadership) : 0;', '4 + 0 * leaseTicksLeft(state, leadership) : 0;'),
  one('M145', grants, 'Math.ceil(ticks * CLOCK_SPEED_RATIO_MAX)', 'Math.min(ticks, ticks * CLOCK_SPEED_RATIO_MAX)'),
  one('M146', holder, 'message.askedAt + message.ticks', 'state.leaseClock + message.ticks'),
  one(
    'M147',
    'src/member/replica/replica.ts',
    'this.#perform(host.reportClock(this.#clock.monotonicMs()));',
    'if (this.#noted.length > 0) this.#perform(host.reportClock(this.#clock.monotonicMs()));',
  ),
  one('M148', 'src/replication/consensus/multi-paxos/state.ts', 'return this.confirmedIndex;', 'return this.log.topIndex;'),
  one('M149', 'src/replication/consensus/common/transfer.ts', ' || leadership.grants.areRunning(state.leaseClock)', ''),
  one('M150', grants, 'else if (grants.areRunning(state.leaseClock)) grants.heldChange = change;', ''),
  one(
    'M151',
    ticking,
    '  if (peer && peer.answeredAt !== null)',
    '  for (const each of state.leadership?.grants.holders ?? []) each.until += 1;\n  if (peer && peer.answeredAt !== null)',
  ),
  one('M152', localReads, 'return index > commitIndex ? Infinity : index;', 'return Math.min(index, commitIndex);'),
  one('M153', marks, 'if (reader?.isAtEnd !== true) this.#everything = this.latest;', ''),
  one('M154', marks, 'if (!UNSEEN_KINDS.includes(kind)) this.#everything = this.latest;', 'void [UNSEEN_KINDS, kind];'),
  one('M155', localReads, 'Math.max(leaderMs, this.#markThrough(index, term))', 'leaderMs + 0 * this.#markThrough(index, term)'),
  one('M156', localReads, 'Math.floor(known.timeMs + ageMs)', '0'),
  one('M157', 'src/storage/keyspace/changes/drafts.ts', 'if (this.#keyspace.expiry.mayBeBehind) return true;', ''),
  one('M158', 'src/member/reads/read-handler.ts', 'waiting.size > 0 && waiting.has(read.connection)', 'waiting.size < 0'),
  one('M160', 'src/member/snapshots/incoming-pages.ts', 'if (!balance.isEven) throw', 'if (balance.isEven && !next.done) throw'),
  one('M161', 'src/storage/pages/page-copy.ts', 'if (damage !== null) return damage;', 'void damage;'),
  one('M162', 'src/member/snapshots/sources.ts', ' && !this.#suspects.has(id)', ''),
  one('M163', 'src/member/snapshots/sources.ts', ' && !this.#parts.isDamaged()', ''),
  one('M164', 'src/replication/log/copied-pages.ts', '  await forgetOwnPages();\n', '  void forgetOwnPages;\n'),
  one('M165', 'src/storage/pages/page-store.ts', 'stamp + 2 * this.#skippedStamps', 'stamp + 0 * this.#skippedStamps'),
  one(
    'M166',
    'src/member/snapshots/incoming-pages.ts',
    '[...rootsOf(keyspace), ...keyspace.pages.garbage.list()]',
    'rootsOf(keyspace)',
  ),
  one('M167', 'src/member/snapshots/sources.ts', 'featureLevel >= PAGE_COPIES_LEVEL', 'featureLevel >= PAGE_COPIES_LEVEL - 1'),
  one(
    'M168',
    'src/member/snapshots/incoming-pages.ts',
    '      await file.sync();\n      await this.#close();',
    '      void file;\n      await this.#close();',
  ),
  one('M169', 'src/replication/log/copied-pages.ts', ' || (await checkpoints.hasLater(copy))', ''),
  one('M170', 'src/storage/pages/page-copy.ts', '    unwritten.set(number, page);\n', ''),
  one('M171', 'src/member/snapshots/taker.ts', "this.#capture('reader')", "this.#capture('checkpoint')"),
  one('M172', 'src/storage/keyspace/snapshot/reader.ts', 'list.beginLoad();', 'void list;'),
  one(
    'M180',
    'src/storage/keyspace/changes/replaced.ts',
    'writeReplaced(out: ChangeWriter, replaced: Replaced): void {',
    "writeReplaced(out: ChangeWriter, replaced: Replaced): void {\n  if (replaced !== 'missing') replaced = { type: replaced.type, length: replaced.length, deadlineMs: replaced.deadlineMs, fieldDeadlineMs: null };",
  ),
  one('M181', 'src/storage/layers/table.ts', 'if (unreadBytes > 0) this.#addDead(key, unreadBytes);', ''),
  one('M182', 'src/storage/keyspace/keyspace.ts', ' && this.mayLack === null', ''),
  one('M183', 'src/storage/keyspace/content/recount.ts', '> SLOT_KEYS_MAX', '> 0 * SLOT_KEYS_MAX'),
  one('M184', 'src/storage/keyspace/content/refill.ts', 'return countsNow() === before;', "return before !== '';"),
  one(
    'M185',
    'src/storage/keyspace/content/refill.ts',
    'entry.deadlineMs, entry.revision);',
    'entry.deadlineMs, keyspace.revision);',
  ),
  one('M186', 'src/storage/keyspace/content/excerpt.ts', ' && !covers(this.#unknown, change.key.position)', ''),
  one('M187', 'src/storage/keyspace/content/excerpt.ts', 'keyspace.discard(to);', ''),
  one('M188', 'src/member/integrity/give-up.ts', 'excerpts.length < sources.length', 'excerpts.length < 0'),
  one('M189', 'src/member/integrity/excerpt-fetch.ts', 'leader.hold()', '() => void leader'),
  one('M190', 'src/backup/archive/timeline.ts', 'segments: old.filter(({ last }) => last <= base.index) };', 'segments: old };'),
  one('M191', 'src/backup/archive/snapshot-policy.ts', ' || isOld || ', ' || (isOld && isSlow) || '),
  one(
    'M192',
    'src/backup/archive/timeline.ts',
    'after <= base.index && point.index <= last',
    'after <= point.index && point.index <= last',
  ),
  one(
    'M193',
    'src/backup/archive/verifier.ts',
    'return leadsTo(archive, base, index, log);',
    'return index >= base.index || leadsTo(archive, base, index, log);',
  ),
  one('M194', 'src/backup/archive/snapshot-policy.ts', 'return hasNewKey || ', 'return (hasNewKey && log.files < 0) || '),
  one('M195', 'src/backup/archive/archiver.ts', 'if (keep) await this.#pointKeeper', 'if (!keep) await this.#pointKeeper'),
  one('M196', 'src/backup/archive/archive.ts', "backup.point ? 'points' : 'backups'", "'backups'"),
  one('M197', 'src/backup/archive/snapshot-policy.ts', 'log.files > LOG_MAX.files || ', ''),
  one('M198', 'src/backup/archive/replay.ts', 'this.logSize.steps += this.state.work - work;', 'void work;'),
  one('M199', 'src/backup/archive/verifier.ts', '>= begun.leader.confirmed.index;', '>= 0;'),
];
