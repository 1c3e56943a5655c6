/** `make sim`. Simulations run in WORKERS=2 processes. TRACE=yes prints every event. */
import { runNamed } from '../../support/runner.ts';

await runNamed('sim', {
  store: {
    about: 'whole clusters under faults: SEEDS=20 FIRST=1 TRACE=yes PROTOCOL=MultiPaxos FOCUS=kill,clog SHRINK=yes PLAN=FILE',
    load: () => import('./store.ts'),
  },
  shards: {
    about: 'moving slots, with a fault at every step: ONLY=^random EVERY=10 SEEDS=1 FIRST=1 TRACE=yes',
    load: () => import('./shards.ts'),
  },
  volumes: {
    about: 'small volumes that fill up, with backups and kills: SEEDS=12 FIRST=1 CYCLES=2 TRACE=yes ROOMY=yes',
    load: () => import('./volumes.ts'),
  },
  pairs: { about: 'every pair of fault types: SEEDS=5 for each group of TYPES=2', load: () => import('./pairs.ts') },
  corpus: { about: 'past failures, with and without their fix: ONLY=4,82', load: () => import('./corpus.ts') },
  operator: {
    about: 'the operator, killed before and after each of its writes: SCENARIO=NAME SAMPLE=2 FAULTS=20 FIRST=1',
    load: () => import('./operator.ts'),
  },
  porcupine: {
    about: 'our linearizability checker against porcupine: HISTORIES=1000 FIRST=1',
    load: () => import('./porcupine.ts'),
  },
});
