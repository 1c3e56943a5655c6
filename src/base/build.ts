/**
 * What the bundler adds to this build. It replaces the names below; in tests they are undefined and the defaults apply. Rolling upgrades are tested with a second build that has another version and the next feature level (rule S16).
 */
declare const __QUORATE_VERSION__: string | undefined;
declare const __QUORATE_FEATURE_LEVEL__: number | undefined;
declare const __QUORATE_CHART_SCRIPT__: string | undefined;
declare const __QUORATE_CONSOLE_FILES__: string | undefined;

export const BUILD_VERSION: string = typeof __QUORATE_VERSION__ === 'string' ? __QUORATE_VERSION__ : '0.0.0-development';

/**
 * The highest feature level that this build supports (rule S16). It reads all levels up to this one, and writes the active
 * level, which a log entry raises once every member supports it.
 */
export const FEATURE_LEVEL_MAX: number = typeof __QUORATE_FEATURE_LEVEL__ === 'number' ? __QUORATE_FEATURE_LEVEL__ : 6;

/** The lowest level of a stored file, and of a frame: an empty member of release 0.6.0 sends it. */
export const FEATURE_LEVEL_MIN: number = 1;
/** No state has a lower level. One that was stored or logged with a lower level gets this one (src/old-data). */
export const ACTIVE_LEVEL_MIN: number = 5;
/** Rule S16 says what each level adds. */
export const NEW_CLUSTER_FEATURE_LEVEL: number = Math.min(6, FEATURE_LEVEL_MAX);

/** The script of the page that `kubectl quorate advise --chart` writes: src/tools/inspect/view/chart-script.ts, for browsers. */
export const CHART_SCRIPT: string = typeof __QUORATE_CHART_SCRIPT__ === 'string' ? __QUORATE_CHART_SCRIPT__ : '';

/** The files of the web console as JSON, compressed with gzip and in base64, from scripts/console-files.mjs. */
export const CONSOLE_FILES: string | null = typeof __QUORATE_CONSOLE_FILES__ === 'string' ? __QUORATE_CONSOLE_FILES__ : null;
