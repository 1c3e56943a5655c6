/** The log interface of this folder. The operator passes in its own log. */
import type { StructuredLog } from '../../base/structured-log.ts';

export type KubernetesLog = StructuredLog<KubernetesLogEvent>;

export type KubernetesLogEvent =
  | 'change-handler-failed'
  | 'event-lost'
  | 'lease-acquired'
  | 'lease-lost'
  | 'lease-released'
  | 'lease-unreachable'
  | 'leader-work-failed'
  | 'reconcile-failed'
  | 'watch-failed';
