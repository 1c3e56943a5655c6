/** The builds of the production code that machines run, loaded from their bundles. */
import type * as build from './build.ts';

export type Build = typeof build;

export interface Builds {
  /** The first build of a cluster, limited to feature level 5, so that upgrades cross a real change of format. */
  readonly first: Build;
  /** The next build, which also supports the next feature level. */
  readonly second: Build;
}

/** @param folder result of `bundleSimulation` */
export async function loadBuilds(folder: string): Promise<Builds> {
  const load = async (name: string): Promise<Build> => (await import(`${folder}/${name}.mjs`)) as Build;
  return { first: await load('first'), second: await load('second') };
}
