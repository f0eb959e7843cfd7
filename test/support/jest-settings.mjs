// Runs the TypeScript sources as ES modules. Node itself strips the types.

const files = {
  snapshotResolver: '<rootDir>/test/support/printed-words.mjs',
  extensionsToTreatAsEsm: ['.ts'],
  moduleFileExtensions: ['ts', 'mjs', 'js', 'json'],
};

/** Each file of tests loads all modules again. */
const isolated = {
  ...files,
  testEnvironment: '<rootDir>/test/support/environment.mjs',
  transform: { '\\.ts$': '<rootDir>/test/support/strip-types.mjs' },
};

/** Files share the modules of their process. Loading them again would take longer than most tests. */
const shared = {
  ...files,
  runner: ['jest-light-runner', { runtime: 'child_process' }],
  setupFiles: ['<rootDir>/test/support/globals.mjs'],
};

export const settings = {
  maxWorkers: 2,
  testSequencer: '<rootDir>/test/support/sequencer.mjs',
  // For isolated files. No time fails a test: this only ends a test that hangs, also on a slow machine.
  testTimeout: 300_000,
  workerIdleMemoryLimit: '512MB',
  projects: [
    { ...shared, testMatch: ['<rootDir>/test/{unit,simulation}/**/*.test.ts'] },
    { ...isolated, testMatch: ['<rootDir>/test/contract/**/*.test.ts'] },
  ],
};
