/** Writes every file that is derived from definitions in src, or from the results of `make evidence`. Run it with `make generate`. */
import { writeFileSync } from 'node:fs';
import { generatedFiles } from './generate/files.ts';

for (const [path, content] of generatedFiles()) writeFileSync(path, content);
