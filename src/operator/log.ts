import type { KubernetesLogEvent } from '../kubernetes/log.ts';
import type { StructuredLog } from '../base/structured-log.ts';

export type OperatorLog = StructuredLog<KubernetesLogEvent | OperatorLogEvent>;

export type OperatorLogEvent =
  | 'events-unreadable'
  | 'pod-gone-reported'
  | 'pod-gone-unreported'
  | 'queue-full'
  | 'resource-invalid'
  | 'started'
  | 'status-conflict'
  | 'status-not-written'
  | 'step-done'
  | 'step-failed'
  | 'stopped'
  | 'volumes-not-released';
