import { statSync } from 'node:fs';

/** Folders with the longest tests. Jest would sort by file size, but these files are short. */
const LONGEST_FIRST = ['operator-simulation', 'simulation', 'scenarios', 'docs', 'integration'];

function rankOf({ path, context }) {
  const folder = path.slice(context.config.rootDir.length).split('/')[2];
  const rank = LONGEST_FIRST.indexOf(folder);
  return rank < 0 ? LONGEST_FIRST.length : rank;
}

/** Starts the longest test files first, so that no worker is idle at the end. */
export default class LongestFirst {
  sort(tests) {
    const ranked = tests.map((test) => ({ test, rank: rankOf(test), size: statSync(test.path).size }));
    return ranked.sort((one, other) => one.rank - other.rank || other.size - one.size).map(({ test }) => test);
  }

  /** Deals the files out in that order, so that each shard gets some of the longest. */
  shard(tests, { shardIndex, shardCount }) {
    const byPath = tests.toSorted((one, other) => (one.path < other.path ? -1 : 1));
    return this.sort(byPath).filter((_, at) => at % shardCount === shardIndex - 1);
  }

  cacheResults() {}
}
