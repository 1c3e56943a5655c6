import { randomInt } from 'node:crypto';
import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { pause } from '../../base/timing.ts';
import { systemClock } from '../../system/clock.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Clock } from '../../base/clock.ts';
import { CommandError, EXIT_FAILED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { wholeNumber } from '../../tools/cli/option-values.ts';
import { Access } from '../../tools/inspect/access.ts';
import { userKubeConfig } from '../../tools/inspect/user-config.ts';
import type { ChangeEvent } from '../live-view/happenings.ts';
import type { Scene } from '../live-view/scene.ts';
import { Chaos, hasPassed, resultOf, resultText, FAULT_KINDS } from './chaos.ts';
import type { ChaosOptions } from './chaos.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { sessionOptionsOf, withClusterOptions, WRITES_DEFAULT } from './dev-options.ts';
import { DEV_LIMITS, DevSession } from './dev-session.ts';
import { openDisplay } from './display.ts';
import type { Display } from './display.ts';
import type { ClusterSnapshot } from './look.ts';
import { runningDevcluster } from './record.ts';
import type { DevclusterRecord } from './record.ts';
import { JSON_OUTPUT } from './start-command.ts';
import { listenForStop } from './stop.ts';

const CHAOS_LIMITS = {
  /** How long to wait for the cluster to become ready. */
  readyMs: 120_000,
  frameMs: 200,
  readBackMs: 30_000,
} as const;

const seconds = wholeNumber(0, 86_400);
const secondsAboveZero = wholeNumber(1, 86_400);

export function addChaosCommand(program: CommandUnknownOpts, context: CommandContext): void {
  const command = withClusterOptions(
    program.command('chaos').description('kill members, leaders and nodes while a writer detects lost writes'),
  )
    .option('--interval <SECONDS>', 'time between two kills', secondsAboveZero, 5)
    .option('--duration <SECONDS>', 'how long to run; 0 runs until Ctrl-C', seconds, 60)
    .addOption(new Option('--targets <KIND...>', 'what to kill').choices(FAULT_KINDS).default(FAULT_KINDS, 'all'))
    .option('--outage <SECONDS>', 'how long a node is down', secondsAboveZero, 5)
    .option('--seed <NUMBER>', 'repeat the random choices of an earlier run', wholeNumber(0, 2 ** 32 - 1))
    .addOption(JSON_OUTPUT)
    .addHelpText(
      'after',
      `
It uses the running development cluster. If none is running, it starts one with the cluster options
and stops it at the end.

Members and leaders are killed with SIGKILL; nodes lose power and come back. A kill is skipped if it
would leave no majority. The exit code is 1 if a write was lost or executed twice.

Examples:
  quorate-dev chaos
  quorate-dev chaos --interval 3 --duration 300 --targets leader
  quorate-dev chaos --seed 42 -o json`,
    );
  command.action(async ({ interval, duration, targets, outage, seed = randomInt(2 ** 32), output, ...cluster }) => {
    const options: ChaosOptions = {
      intervalMs: interval * 1_000,
      durationMs: duration === 0 ? null : duration * 1_000,
      kinds: targets,
      outageMs: outage * 1_000,
      seed,
    };
    const running = runningDevcluster(context.env);
    const { writes = WRITES_DEFAULT, ...others } = cluster;
    const [unused] = Object.keys(others);
    if (running !== null && unused !== undefined) {
      const flag = command.options.find((option) => option.attributeName() === unused)?.long ?? unused;
      throw new UsageError(
        `${flag} applies only to a new development cluster, but one is already running (process ${running.pid})`,
      );
    }
    const stage =
      running === null
        ? new DevSession(await sessionOptionsOf(cluster, context))
        : await runningCluster(running, writes, context);
    await runOn(stage, options, context, output === 'json');
  });
}

/** The development cluster to use, which is either the running one or a new one. */
interface ChaosTarget {
  readonly clock: Clock;
  readonly access: Access;
  readonly begin: () => Promise<void>;
  readonly last: ClusterSnapshot;
  readonly scene: () => Scene;
  readonly finishWriting: (withinMs: number) => Promise<boolean>;
  readonly stop: () => Promise<void>;
}

async function runningCluster(
  record: DevclusterRecord,
  writesPerSecond: number,
  { env, clock = systemClock }: CommandContext,
): Promise<ChaosTarget> {
  const config = await userKubeConfig({ file: record.kubeconfig }, env);
  const access = new Access(config, record.namespace, clock);
  const watch = new ClusterWatch({
    ...{ access, clock, cluster: record.cluster, beganAtMs: clock.monotonicMs() },
    writesPerSecond,
    key: `quorate:dev:chaos:${process.pid}`,
    pollMs: () => DEV_LIMITS.startPollMs,
  });
  return {
    clock,
    access,
    begin: async () => watch.start(),
    get last() {
      return watch.last;
    },
    scene: () => watch.scene(),
    finishWriting: (withinMs) => watch.finishWriting(withinMs),
    stop: async () => {
      await watch.stop();
      await access.server.close();
    },
  };
}

async function runOn(stage: ChaosTarget, options: ChaosOptions, context: CommandContext, asJson: boolean): Promise<void> {
  const ending = listenForStop(context);
  const display = openDisplay(asJson ? 'json' : 'lines', context);
  const frames = new AbortController();
  const shown = show(stage, display, frames.signal);
  try {
    await stage.begin();
    await waitUntilReady(stage, ending.signal);
    const { access, clock } = stage;
    const tell = (event: ChangeEvent, text: string): void => {
      const meaning = event === 'fault-failed' ? 'bad' : 'strong';
      display.showMessage({ atMs: Math.round(stage.scene().elapsedMs), event, about: 'chaos', text, meaning });
    };
    const random = new SeededRandom(options.seed);
    const chaos = new Chaos(options, { access, clock, random, last: () => stage.last, tell });
    tell('chaos-started', `started with seed ${options.seed}`);
    await chaos.run(ending.signal);
    const isReadBack = await stage.finishWriting(CHAOS_LIMITS.readBackMs);
    const { writes } = stage.scene();
    if (writes === null) throw new CommandError(EXIT_FAILED, 'the writer was not running');
    const result = resultOf(chaos, options.seed, writes, isReadBack);
    frames.abort();
    await shown;
    context.stdout.write(asJson ? `${JSON.stringify({ result })}\n` : `\n${resultText(result)}`);
    if (!hasPassed(result)) throw new CommandError(EXIT_FAILED);
  } finally {
    frames.abort();
    await shown;
    display.close();
    await stage.finishWriting(0);
    await stage.stop();
    ending.release();
  }
}

async function show(stage: ChaosTarget, display: Display, signal: AbortSignal): Promise<void> {
  do display.show(stage.scene());
  while (await pause(stage.clock, CHAOS_LIMITS.frameMs, signal));
}

/** Waits until every member is ready and the first write is acknowledged. */
async function waitUntilReady(stage: ChaosTarget, signal: AbortSignal): Promise<void> {
  const { clock } = stage;
  const endMs = clock.monotonicMs() + CHAOS_LIMITS.readyMs;
  const isReady = (): boolean => {
    const { cluster, members } = stage.last;
    const serves = members.length > 0 && members.every(({ ready }) => ready === true);
    return cluster?.phase === 'Ready' && serves && (stage.scene().writes?.acknowledged ?? 0) > 0;
  };
  while (!isReady()) {
    if (clock.monotonicMs() > endMs) throw new CommandError(EXIT_FAILED, 'the cluster did not become ready within 2 minutes');
    if (!(await pause(clock, CHAOS_LIMITS.frameMs, signal))) throw new CommandError(EXIT_FAILED, 'stopped before the first kill');
  }
}
