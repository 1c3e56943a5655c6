/** Prints the matrix of the nightly workflow: the parts that a hosted runner can run. This works before `npm ci`. */
import { PARTS } from './parts.ts';

const parts = PARTS.filter(({ folders, runnerLacks }) => folders === undefined && runnerLacks === undefined);
console.log(`parts=${JSON.stringify(parts.map(({ name }) => name))}`);
