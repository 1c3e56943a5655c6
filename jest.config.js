// Anything that keeps the event loop alive also keeps the run alive, so leaks are noticed. Once nothing does, exit here.
// Otherwise, the teardown of Node.js can loop forever over leftover child processes, such as an esbuild service that a test
// didn't stop. All reports are written by then.
process.once('beforeExit', () => process.exit());

// The workers inherit it. See test/support/program.ts.
process.env.QUORATE_TEST_RUN = `${process.pid}-${Date.now()}`;

/** `make test` runs `unit` and `integration` without their *.long.test.ts; `make check` runs those, `scenarios` and `pages`; `make e2e` runs `e2e`, which needs a cluster. */
const common = {
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.ts$': '<rootDir>/scripts/jest-esbuild.cjs' },
  testEnvironment: 'node',
};

export default {
  coverageProvider: 'v8',
  testSequencer: '<rootDir>/scripts/jest-order.mjs',
  modulePathIgnorePatterns: ['<rootDir>/.cache/'],
  // Only a hang takes this long: no test fails because the machine is busy.
  testTimeout: 600_000,
  // On a busy machine, a worker that has left nothing open needs more than the default of 500 ms to exit.
  workerGracefulExitTimeout: 30_000,
  // The modules of each file stay in its worker's memory, so a worker that has grown is replaced.
  ...(process.env.WORKER_HEAP_MAX && { workerIdleMemoryLimit: process.env.WORKER_HEAP_MAX }),
  collectCoverageFrom: ['src/**/*.ts'],
  projects: [
    {
      ...common,
      displayName: 'unit',
      testMatch: ['<rootDir>/test/{unit,tidy,transcripts,simulation,operator-simulation}/**/*.test.ts'],
    },
    { ...common, displayName: 'integration', testMatch: ['<rootDir>/test/integration/**/*.test.ts'] },
    { ...common, displayName: 'scenarios', testMatch: ['<rootDir>/test/scenarios/devcluster/**/*.test.ts'] },
    { ...common, displayName: 'pages', testMatch: ['<rootDir>/test/docs/pages/**/*.test.ts'] },
    { ...common, displayName: 'e2e', testMatch: ['<rootDir>/test/e2e/**/*.test.ts'] },
    { ...common, displayName: 'e2e-features', testMatch: ['<rootDir>/test/suites/features/**/*.test.ts'] },
    { ...common, displayName: 'endurance', testMatch: ['<rootDir>/test/suites/endurance/**/*.test.ts'] },
    { ...common, displayName: 'large-data', testMatch: ['<rootDir>/test/suites/large-data/**/*.test.ts'] },
    { ...common, displayName: 'soak', testMatch: ['<rootDir>/test/suites/soak/**/*.test.ts'] },
  ],
};
