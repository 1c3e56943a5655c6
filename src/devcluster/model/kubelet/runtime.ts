/**
 * The interface between the kubelet and its containers, which are either simulated or local processes. The kubelet decides when
 * to pull, start, probe, stop and restart. Callbacks must not run before the call returns.
 */
import type { Container, Pod, Probe } from '../kinds.ts';

export type PullOutcome =
  | { readonly ok: true; readonly imageId: string }
  | { readonly ok: false; readonly reason: 'ErrImagePull' | 'InvalidImageName'; readonly message: string };

export type SandboxOutcome = { readonly ok: true; readonly address: string } | { readonly ok: false; readonly message: string };

export interface ContainerExit {
  readonly exitCode: number;
  /** The reason, such as `Completed`, `Error` or `OOMKilled`. */
  readonly reason: string;
  readonly message?: string | undefined;
}

export type ProbeOutcome = { readonly ok: true } | { readonly ok: false; readonly message: string };

/** Where the content of a mount comes from. */
export type MountSource =
  | {
      readonly type: 'claim';
      readonly namespace: string;
      readonly claimName: string;
      readonly claimUid: string;
      readonly volumeName: string;
    }
  /** The contents of each file as base64, by file name. */
  | { readonly type: 'files'; readonly files: Readonly<Record<string, string>>; readonly mode: number }
  | { readonly type: 'empty' };

export interface Mount {
  /** The name of the volume in the pod. Containers that mount the same volume share its content. */
  readonly volume: string;
  readonly mountPath: string;
  /** The path in the volume, or empty for the whole volume. */
  readonly subPath: string;
  readonly source: MountSource;
}

export interface ContainerRequest {
  readonly node: string;
  readonly pod: Pod;
  readonly container: Container;
  readonly address: string;
  readonly env: Readonly<Record<string, string>>;
  /** Replaces the entry point of the image; null keeps it. */
  readonly command: readonly string[] | null;
  readonly args: readonly string[];
  readonly mounts: readonly Mount[];
  /** Number of earlier starts of the container in this pod. */
  readonly restart: number;
}

export interface RunningContainer {
  readonly id: string;
  /** SIGTERM asks the container to exit, which may take some time. SIGKILL kills it immediately. */
  readonly stop: (signal: 'SIGTERM' | 'SIGKILL') => void;
  readonly probe: (probe: Probe, done: (outcome: ProbeOutcome) => void) => void;
}

export interface ContainerRuntime {
  readonly pull: (node: string, image: string, policy: string, done: (outcome: PullOutcome) => void) => void;
  /** Sets up the pod's network. The pod keeps its address until `removeSandbox`. */
  readonly createSandbox: (node: string, pod: Pod, done: (outcome: SandboxOutcome) => void) => void;
  readonly removeSandbox: (node: string, pod: Pod) => void;
  /** Whether running containers get the changed resources of their pod. */
  readonly resizes?: boolean;
  /** Updates the mounted files. A runtime without files does not need this. */
  readonly refresh?: (pod: Pod, mounts: readonly Mount[]) => void;
  /** Calls `exited` at most once, and never if `cutPower` ends the container. */
  readonly start: (request: ContainerRequest, exited: (exit: ContainerExit) => void) => RunningContainer;
  /** Kills all containers on the node immediately, without calling `exited`. */
  readonly cutPower: (node: string) => void;
}
