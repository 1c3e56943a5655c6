import type { StructuredLog } from '../../base/structured-log.ts';

export type ArchiveLog = StructuredLog<
  | 'archive-damaged'
  | 'archive-surveyed'
  | 'archiving-failed'
  | 'backup-verified'
  | 'chunk-lost'
  | 'log-gap'
  | 'object-skipped'
  | 'replaying-in-archiver'
  | 'restore-checked'
  | 'restore-failed'
  | 'restored'
  | 'survey-failed'
>;
