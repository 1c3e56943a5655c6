import { readdirSync } from 'node:fs';
import type { Run } from '../support/runner.ts';

/** Compiles the Java files in `sources` into `built`/classes, and copies the libraries of its pom.xml into `built`/java. */
export async function compileJava(run: Run, sources: string, built: string): Promise<void> {
  await run.prepare('mvn', ['-q', '-B', 'dependency:copy-dependencies', `-DoutputDirectory=${built}/java`], sources);
  const files = readdirSync(sources).filter((name) => name.endsWith('.java'));
  await run.prepare('javac', ['-cp', `${built}/java/*`, '-d', `${built}/classes`, ...files], sources);
}
