/**
 * Implements `quorate-dev kubectl …`, which runs kubectl against the running development cluster. If kubectl is not in the
 * PATH, built-in versions of the most important commands replace it, with the same output.
 */
import { spawn } from 'node:child_process';
import { devNull } from 'node:os';
import { Option } from '@commander-js/extra-typings';
import type { Command, CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../system/clock.ts';
import { CommandError, EXIT_FAILED, EXIT_NOT_FOUND } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { Access } from '../../tools/inspect/access.ts';
import { namespaceOf, userKubeConfig } from '../../tools/inspect/user-config.ts';
import { withEqualSign } from '../../tools/cli/option-values.ts';
import { programInPath } from '../../system/program-path.ts';
import { runningDevcluster } from '../session/record.ts';
import { ApiTypes } from './api-types.ts';
import { addGetCommand } from './get.ts';
import type { InSession } from './session.ts';
import { addApplyCommand, addDeleteCommand, addPatchCommand, addScaleCommand } from './writes.ts';

export function addKubectlCommand(program: CommandUnknownOpts, context: CommandContext): void {
  const kubectl = program.command('kubectl').description('run kubectl, or its basic commands if it is not installed');
  const file = programInPath('kubectl', context.env);
  if (file === null) addBuiltInCommands(kubectl, context);
  else {
    kubectl
      .helpOption(false)
      .allowUnknownOption()
      .passThroughOptions()
      .argument('[ARGUMENT...]', 'passed to kubectl unchanged')
      .addHelpText('after', CLUSTER_HELP)
      .action((words) => runProgram(file, words, context));
  }
}

const CLUSTER_HELP = `
It uses the kubeconfig of the running development cluster and ignores KUBECONFIG. To use another
cluster, pass --kubeconfig FILE.

Examples:
  quorate-dev kubectl get stc
  quorate-dev kubectl get pods -l quorate.io/cluster=orders -o wide --watch
  quorate-dev kubectl scale stc/orders --replicas=5`;

/** Runs the program in our terminal and process group, so Ctrl-C reaches both processes. */
function runProgram(file: string, words: readonly string[], { env }: CommandContext): Promise<void> {
  const child = spawn(file, words, { env: { ...env, KUBECONFIG: kubeconfigFor(words, env) }, stdio: 'inherit' });
  const pass = (signal: NodeJS.Signals): void => void child.kill(signal);
  process.on('SIGTERM', pass);
  // The terminal also sends Ctrl-C to kubectl. Ignore it here and wait for kubectl to exit.
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  return new Promise<void>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => (code === 0 ? resolve() : reject(new CommandError(EXIT_FAILED))));
  }).finally(() => {
    process.off('SIGTERM', pass);
    process.off('SIGINT', ignore);
  });
}

function kubeconfigFor(words: readonly string[], env: CommandContext['env']): string | undefined {
  if (words.some((word) => word === '--kubeconfig' || word.startsWith('--kubeconfig='))) return env['KUBECONFIG'];
  // Help works without a cluster.
  const isHelp = words.length === 0 || ['help', '--help', '-h'].some((word) => words.includes(word));
  return isHelp && runningDevcluster(env) === null ? devNull : kubeconfigOf(env);
}

/** @throws CommandError if no development cluster is running */
function kubeconfigOf(env: CommandContext['env']): string {
  const running = runningDevcluster(env);
  if (running !== null) return running.kubeconfig;
  throw new CommandError(
    EXIT_NOT_FOUND,
    'no development cluster is running; start one with `quorate-dev`, or choose a cluster with --kubeconfig FILE',
  );
}

function addBuiltInCommands(kubectl: Command, context: CommandContext): void {
  const { env, stdin, stdout, stderr, clock = systemClock, signal = new AbortController().signal } = context;
  // Like kubectl, accept these options before and after the command.
  const choices = kubectl
    .enablePositionalOptions(false)
    .addOption(withEqualSign(new Option('-n, --namespace <NAMESPACE>', "namespace (default: the context's)")))
    .option('--kubeconfig <FILE>', 'kubeconfig file (default: that of the development cluster)')
    .addHelpText(
      'after',
      `
kubectl is not in your PATH, so only these commands are available. To install kubectl:
  Linux     https://kubernetes.io/docs/tasks/tools/install-kubectl-linux/ (it is one file)
  macOS     brew install kubectl
  Windows   winget install -e --id Kubernetes.kubectl
${CLUSTER_HELP}`,
    );
  const inSession: InSession = async (run) => {
    const { kubeconfig = kubeconfigOf(env), namespace } = choices.opts();
    const config = await userKubeConfig({ file: kubeconfig }, env);
    const access = new Access(config, namespace ?? namespaceOf(config), clock);
    try {
      const types = await ApiTypes.of(access.server);
      await run({ server: access.server, types, namespace: access.namespace, clock, stdin, stdout, stderr, signal });
    } finally {
      await access.server.close();
    }
  };
  addGetCommand(kubectl, inSession);
  addApplyCommand(kubectl, inSession);
  addScaleCommand(kubectl, inSession);
  addDeleteCommand(kubectl, inSession);
  addPatchCommand(kubectl, inSession);
  // After an unknown command, show the available ones.
  kubectl.showHelpAfterError();
}
