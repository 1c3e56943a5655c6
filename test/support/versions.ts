import { readFileSync } from 'node:fs';

/** The version of this checkout, and the tag of its image. */
export const VERSION = (JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string }).version;

/** The version of the second build, which has the next feature level. Tests upgrade to it. */
export const NEXT_VERSION: string = VERSION.replace(/\.(\d+)\..*/, (_, minor: string) => `.${Number(minor) + 1}.0`);
