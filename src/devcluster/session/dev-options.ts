/** Defines the options that `quorate-dev` and `quorate-dev chaos` share, and how they configure a development cluster. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import type { Command } from '@commander-js/extra-typings';
import { REPLICA_COUNTS } from '../../api/storage-cluster-spec.ts';
import type { ImageProgram } from '../runtime/process-runtime.ts';
import { systemClock } from '../../system/clock.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { portNumber, wholeNumber } from '../../tools/cli/option-values.ts';
import { exampleOf, IMAGE_REPOSITORY } from './example.ts';
import type { DevSessionOptions } from './dev-session.ts';
import { PROGRAM_FILES } from './programs.ts';

export interface ClusterOptions {
  readonly members?: string | undefined;
  readonly nodes?: number | undefined;
  readonly example?: string | undefined;
  readonly data?: string | undefined;
  readonly port?: number | undefined;
  readonly apiPort?: number | undefined;
  readonly kubeconfig?: string | undefined;
  readonly writes?: number | undefined;
  readonly image?: readonly string[] | undefined;
}

export function withClusterOptions(command: Command) {
  return command
    .optionsGroup('Cluster options:')
    .addOption(new Option('--members <COUNT>', 'members of the cluster (default: 3)').choices(REPLICA_COUNTS.map(String)))
    .option('--nodes <COUNT>', 'Kubernetes nodes (default: one per member, at least 3)', wholeNumber(1, NODES_MAX))
    .option('--example <FILE>', 'manifest to apply instead of the built-in example')
    .option('--data <FOLDER>', 'keep Kubernetes objects and volumes in this folder, and resume from it')
    .option('--port <PORT>', 'port on 127.0.0.1 for Redis clients (default: 6380, or a free one)', portNumber)
    .option('--api-port <PORT>', 'port on 127.0.0.1 for the API server (default: a free one)', portNumber)
    .option('--kubeconfig <FILE>', 'where to write the kubeconfig (default: in the folder for temporary files)')
    .option('--writes <COUNT>', `writes per second of the built-in writer (default: ${WRITES_DEFAULT})`, wholeNumber(1, 1_000))
    .option('--image <TAG=FILE...>', 'another build to upgrade to, such as 0.2.0=other/quorate.cjs')
    .optionsGroup('Options:');
}

const NODES_MIN = 3;
const NODES_MAX = 20;
export const WRITES_DEFAULT = 100;

/** @throws UsageError, KubectlError */
export async function sessionOptionsOf(
  options: ClusterOptions,
  { env, stdin, clock = systemClock }: CommandContext,
): Promise<DevSessionOptions> {
  const { data, kubeconfig, members, writes = WRITES_DEFAULT } = options;
  const example = await exampleOf(options.example, members === undefined ? null : Number(members), stdin);
  return {
    example,
    nodes: options.nodes ?? Math.max(NODES_MIN, example.members),
    dataFolder: data === undefined ? null : resolve(data),
    apiPort: options.apiPort ?? 0,
    clientPort: options.port ?? null,
    kubeconfigFile: kubeconfig === undefined ? null : resolve(kubeconfig),
    writesPerSecond: writes,
    image: imagesOf(options.image ?? []),
    env,
    clock,
    beganAtMs: clock.monotonicMs(),
  };
}

/** Maps images to programs. The current version uses the bundle next to this one. Other images come from --image. */
function imagesOf(named: readonly string[]): DevSessionOptions['image'] {
  const programs = new Map([[`${IMAGE_REPOSITORY}:${BUILD_VERSION}`, PROGRAM_FILES.quorate]]);
  for (const text of named) {
    const at = text.indexOf('=');
    const [tag, file] = [text.slice(0, Math.max(0, at)), text.slice(at + 1)];
    if (tag === '' || file === '')
      throw new UsageError(`--image must be TAG=FILE, such as 0.2.0=other/quorate.cjs (got ${text})`);
    if (!existsSync(file)) throw new UsageError(`--image ${text}: file not found: ${file}`);
    programs.set(tag.includes(':') ? tag : `${IMAGE_REPOSITORY}:${tag}`, resolve(file));
  }
  return (image) => {
    const program = programs.get(image);
    return program === undefined ? null : imageOf(program);
  };
}

/** Runs a bundle instead of its image. Commands can use the path of the bundle in the image, as in docs/guides/recover.md. */
export function imageOf(program: string): ImageProgram {
  return { entrypoint: [process.execPath, program], files: { '/app/quorate.cjs': program } };
}
