/**
 * `make mutants`. WORKERS=2 bugs are tested at a time, and TESTS=no runs only the simulations. SEARCH=yes ignores what has detected each
 * bug before, and RECORD=yes remembers what detects it now.
 */
import { runNamed } from '../../support/runner.ts';

await runNamed('mutants', {
  store: { about: 'bugs in the store: ONLY=M03,M17 SEEDS=40', load: () => import('./store.ts') },
  operator: { about: 'bugs in the operator: ONLY=O03,O17 POINTS=2', load: () => import('./operator.ts') },
});
