/** Shared options and output of the commands for a cluster in Kubernetes. */
import { Option } from '@commander-js/extra-typings';
import { dump } from 'js-yaml';
import { pause } from '../../../base/timing.ts';
import { systemClock } from '../../../system/clock.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withEqualSign } from '../option-values.ts';
import { paintFor } from '../../inspect/view/paint.ts';
import type { Paint } from '../../inspect/view/paint.ts';

const OUTPUTS = ['json', 'yaml'] as const;

export const NAMESPACE = withEqualSign(
  new Option('-n, --namespace <NAMESPACE>', "namespace of the StorageCluster (default: the context's)"),
);
export const CONTEXT = new Option('--context <CONTEXT>', 'context of the kubeconfig (default: the current one)');
export const KUBECONFIG = new Option('--kubeconfig <FILE>', 'kubeconfig file (default: KUBECONFIG, then ~/.kube/config)');
export const OUTPUT = withEqualSign(new Option('-o, --output <FORMAT>', 'print machine-readable output').choices(OUTPUTS));
export const WATCH = new Option('-w, --watch', 'check every 2 seconds and print changes, until Ctrl-C');

export const WATCH_INTERVAL_MS = 2_000;

export function painterOf({ stdout, env }: CommandContext): Paint {
  return paintFor(stdout.isTTY === true, env);
}

export function nowMsOf({ clock = systemClock }: CommandContext): number {
  return clock.wallMs();
}

export interface ShowOptions {
  readonly output?: (typeof OUTPUTS)[number] | undefined;
  readonly watch?: boolean | undefined;
}

/** One result: a value for JSON and YAML, and text. */
export interface Shown {
  readonly value: unknown;
  readonly text: string;
}

/**
 * Prints the result of `look`, with `--watch` again after every change. On a terminal, each result replaces the previous one.
 */
export async function show(
  { output, watch = false }: ShowOptions,
  context: CommandContext,
  look: () => Promise<Shown>,
): Promise<void> {
  const textOf = ({ value, text }: Shown): string => {
    if (output === undefined) return text;
    return output === 'json' ? `${JSON.stringify(value, null, 2)}\n` : dump(value, { lineWidth: -1, noRefs: true });
  };
  let last = textOf(await look());
  const isLive = output === undefined && context.stdout.isTTY === true && watch;
  context.stdout.write(isLive ? clearScreen + last : last);
  if (!watch) return;
  const { clock = systemClock, signal = new AbortController().signal } = context;
  while (await pause(clock, WATCH_INTERVAL_MS, signal)) {
    const next = textOf(await look());
    if (next === last) continue;
    const separator = output === 'yaml' ? '---\n' : output === undefined ? '\n' : '';
    context.stdout.write(isLive ? clearScreen + next : separator + next);
    last = next;
  }
}

/** ECMA-48: move the cursor to the top left (CUP), and clear everything below (ED). */
const clearScreen = '\u001b[H\u001b[J';
