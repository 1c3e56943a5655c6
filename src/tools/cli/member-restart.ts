/** Runs before the member's code is compiled (scripts/launcher.mjs), because it may replace the process. */
import { POOL_THREADS } from '../../base/thread-shares.ts';
import { restartWithMemberFlags } from '../../system/v8-flags.ts';

process.env['UV_THREADPOOL_SIZE'] ??= String(POOL_THREADS);
restartWithMemberFlags(process.env);
