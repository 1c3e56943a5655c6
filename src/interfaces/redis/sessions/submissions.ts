/** Sends the data commands and runs of one session to the member, and puts each outcome in its place among the replies (rule S14). */
import { mayWait } from '../../../storage/keyspace/commands/command.ts';
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Arrival, Outcome, OutcomeCallback } from '../../../member/calls/command-service.ts';
import type { ClientState } from './client-state.ts';
import type { CommandReporter } from './command-reporter.ts';
import type { LocalContext, SessionEnvironment } from '../server-commands/local-command.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import { keepCommand } from './packed-command.ts';
import { phaseOf } from './pipeline-window.ts';
import type { PipelineWindow } from './pipeline-window.ts';
import type { Phase } from './pipeline-window.ts';
import type { SessionReads } from './reads.ts';
import type { OrderedCalls } from './multi.ts';
import type { SessionWaits } from './waits.ts';
import { copiedBytesMax, readKeyCount } from './copied-bytes.ts';
import type { QueuedCommands } from '../../../storage/keyspace/commands/queued-commands.ts';
import type { Run } from '../../../storage/keyspace/commands/run.ts';
import type { InputRuns } from './input-runs.ts';
import type { SessionOutput } from './output.ts';

interface Flow extends Pick<OrderedCalls, 'inOrder'> {
  /** Continues with the commands that have waited for this outcome. */
  continueAfter(outcome: Outcome): void;
}

interface Parts {
  readonly context: LocalContext;
  readonly output: SessionOutput;
  readonly reporter: CommandReporter;
  readonly window: PipelineWindow;
  readonly runs: InputRuns;
  readonly waits: SessionWaits;
  readonly reads: SessionReads;
}

export class SessionSubmissions {
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #output: SessionOutput;
  readonly #reporter: CommandReporter;
  readonly #window: PipelineWindow;
  readonly #runs: InputRuns;
  readonly #waits: SessionWaits;
  readonly #reads: SessionReads;
  readonly #flow: Flow;

  constructor(parts: Parts, flow: Flow) {
    this.#client = parts.context.client;
    this.#environment = parts.context.environment;
    this.#output = parts.output;
    this.#reporter = parts.reporter;
    this.#window = parts.window;
    this.#runs = parts.runs;
    this.#waits = parts.waits;
    this.#reads = parts.reads;
    this.#flow = flow;
  }

  submitInOrder(prepared: Command, bytes: number): void {
    const { unread } = this.#environment.registry;
    const isBlocking = mayWait(prepared);
    // A blocked command could keep its reservation forever.
    const copiedBytes = isBlocking ? 0 : copiedBytesMax(readKeyCount(prepared));
    const mustWait = unread.mustWait(copiedBytes);
    this.#reporter.prepared(prepared, mustWait);
    const isTracked = this.#client.tracker?.concerns(prepared) === true;
    const mayRun = !isBlocking && !mustWait && !isTracked && this.#window.admits('executed', bytes);
    const isWrite = prepared.action.type === 'write';
    const begin = (): OutcomeCallback => this.begin('executed', bytes, 0, outcomeReply, isWrite);
    if (mayRun && this.#executeNow(isWrite ? prepared : { type: 'read-after-write', command: prepared }, begin)) return;
    const phase = isBlocking ? 'alone' : phaseOf(prepared);
    // Most commands start at once, which needs no closures.
    if (!mustWait && this.#window.admits(phase, bytes)) this.#submit(phase, bytes, copiedBytes, prepared);
    else this.#submitLater(phase, bytes, copiedBytes, keepCommand(prepared, mustWait));
  }

  /** False, without any effect, unless this member has executed commands as the leader. @param begin gets their number */
  #executeNow(request: Arrival, begin: (count: number) => OutcomeCallback): boolean {
    const { service, registry } = this.#environment;
    const executed = registry.unread.isCrowded ? null : service.executeNow(request, (outcome, part) => done(outcome, part));
    if (!executed) return false;
    this.#window.executedBytes += executed.replyBytes;
    const done: OutcomeCallback = begin(executed.count);
    return true;
  }

  /** Starts as many commands as the window allows. False if they all have to wait. */
  submitRun(next: Run): boolean {
    const window = this.#window;
    const arrivedAtMs = this.#environment.registry.nowMs();
    const now = window.fitting('executed', next);
    if (
      now &&
      this.#executeNow({ type: 'run', run: now }, (count) => this.#beginRun('executed', now.slice(0, count), arrivedAtMs))
    )
      return true;
    // Reads before the first write stay on this member, which can stream their replies.
    const reads = window.hasWrites
      ? 0
      : next.writes === 0
        ? next.count
        : next.commands.findIndex(({ definition }) => definition.isWrite);
    const run = reads > 0 ? window.fitting('read', next.slice(0, reads)) : window.fitting('write', next);
    if (!run) return false;
    if (reads > 0) this.#reads.read(run, this.#beginRun('read', run, arrivedAtMs), 0);
    else
      this.#environment.service.write({ type: 'run', run }, this.#beginRun(run.writes > 0 ? 'write' : 'read', run, arrivedAtMs));
    return true;
  }

  #submitLater(phase: Phase, bytes: number, copiedBytes: number, command: () => Command): void {
    this.#flow.inOrder(phase, bytes, copiedBytes, () => this.#submit(phase, bytes, copiedBytes, command()));
  }

  #submit(phase: Phase, bytes: number, copiedBytes: number, command: Command): void {
    const { service } = this.#environment;
    const isWrite = command.action.type === 'write';
    const done = this.begin(phase, bytes, copiedBytes, outcomeReply, isWrite);
    const { tracker } = this.#client;
    if (mayWait(command)) {
      // Invalidations would have to wait for its reply, possibly for ever.
      if (tracker?.concerns(command)) this.#output.replies.newest.afterwards = () => tracker.invalidateReads([command]);
      this.#waits.block(command, done);
      return;
    }
    const tracked = tracker?.track([command], false, this.#output.replies.newest, tracker.writing([command], false, done));
    const sent = tracked?.commands[0] ?? command;
    if (!isWrite && !this.#window.hasWrites) {
      this.#reads.read(sent, tracked?.done ?? done, copiedBytes, tracked?.remember);
      return;
    }
    tracked?.remember();
    service.write(isWrite ? sent : { type: 'read-after-write', command: sent }, tracked?.done ?? done);
  }

  trackTransaction(queued: QueuedCommands, mayChangeTracking: boolean, done: OutcomeCallback): ReturnType<OrderedCalls['track']> {
    const client = this.#client;
    if (!client.tracker && !mayChangeTracking) return { commands: queued, done };
    const commands = [...queued];
    const slot = this.#output.replies.newest;
    const written = client.tracker?.writing(commands, true, done) ?? done;
    if (mayChangeTracking) slot.afterwards = () => client.tracker?.invalidateReads(commands);
    const tracked = mayChangeTracking ? null : client.tracker?.track(commands, true, slot, written);
    tracked?.remember();
    return tracked ?? { commands: queued, done: written };
  }

  /** Reserves a place for the reply; the returned callback fills it and continues with waiting commands. */
  begin(
    phase: Phase,
    bytes: number,
    copiedBytes: number,
    reply: (outcome: Outcome) => Reply,
    isWrite = phase === 'write',
  ): (outcome: Outcome) => void {
    const { registry } = this.#environment;
    const slot = this.#output.replies.reserve(this.#output.protocol);
    const report = this.#reporter.later();
    this.#window.begun(phase, bytes);
    registry.unread.reserve(copiedBytes);
    const write = isWrite ? this.#waits.beginWrite() : 0;
    return (outcome) => {
      const replyLength = this.#window.finished(phase, bytes, outcome);
      registry.unread.release(copiedBytes);
      if (write > 0) this.#waits.endWrite(write, outcome.type);
      this.#output.fill(slot, report, reply(outcome), replyLength, outcome.type === 'refused');
      this.#flow.continueAfter(outcome);
    };
  }

  /** The same for a run, which it takes out of the input. */
  #beginRun(phase: Phase, run: Run, arrivedAtMs: number): OutcomeCallback {
    const slotOf = this.#output.replies.reserveAll(run);
    const firstWrite = run.writes > 0 ? this.#waits.beginWrite(run.count) - run.count + 1 : 0;
    this.#output.isSilent = false;
    this.#runs.take(run);
    this.#reporter.arrivedAll(run, arrivedAtMs);
    this.#window.begun(phase, run.bytes, run.count);
    return (outcome, part = run) => {
      const replyLength = this.#window.finished(phase, part.bytes, outcome, part.count);
      if (firstWrite > 0)
        this.#waits.endWrite(part.writes > 0 ? firstWrite + part.first.index - run.first.index : 0, outcome.type, part.count);
      const reply = outcomeReply(outcome);
      if (reply.type === 'encoded') {
        this.#reporter.ranAll(part, arrivedAtMs);
        this.#output.fillPart(slotOf, part, reply);
      } else {
        for (const [place, { index, definition }] of part.commands.entries()) {
          const report = this.#reporter.laterFor(definition.general.name, part.wordsAt(place), arrivedAtMs);
          this.#output.fill(slotOf(index), report, reply, replyLength, outcome.type === 'refused');
        }
      }
      this.#flow.continueAfter(outcome);
    };
  }
}
