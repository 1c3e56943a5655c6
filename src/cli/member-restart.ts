/** Runs before the member's code is compiled (scripts/launcher.mjs), because it may replace the process. */
import { restartWithMemberFlags } from '../system/v8-flags.ts';

// With the default of four, a sync of the log would wait behind the pages that are read ahead.
process.env['UV_THREADPOOL_SIZE'] ??= '24';
restartWithMemberFlags(process.env);
