import { defineConfig } from 'vitest/config';
import { ForksPoolWorker, type PoolOptions } from 'vitest/node';

const POOL = 'processes';

/** Reports the exit code or signal of a test process that dies, which vitest does not do by itself. */
class TestProcess extends ForksPoolWorker {
  /** A process is reused for another file only if this is the name of its pool. */
  override readonly name = POOL;
  #isStopping = false;

  override async start(): Promise<void> {
    await super.start();
    this.on('exit', (code: number | null, signal: string | null) => {
      if (!this.#isStopping) this.stderr.write(`a test process died: ${signal ?? `exit code ${code}`}\n`);
    });
  }

  override stop(): Promise<void> {
    this.#isStopping = true;
    return super.stop();
  }
}

const ALL = ['src', 'test', 'bench', 'examples'].map((folder) => `${folder}/**/*.test.ts`);

/** The suites that start clusters of real processes or run the fault simulator. `npm run test:slow` runs them. */
const SLOW = [
  'test/node/archive.test.ts',
  'test/cluster/**/*.test.ts',
  'test/security/**/*.test.ts',
  'test/web/**/*.test.ts',
  'test/sim/sim.test.ts',
  'test/sim/railway/railway.test.ts',
  'bench/**/*.test.ts',
  'examples/**/*.test.ts',
];

const shared = {
  setupFiles: ['test/fixed-seed.ts'],
  // Tests wait for events, never for a time. A busy machine can be many times slower, so the timeout ends only a test that hangs.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Loading the product again for each file would take longer than the tests of most files. No test replaces a module.
  isolate: false,
  restoreMocks: true,
  maxWorkers: 2,
  // Keeps the compiled modules between runs, because compiling the product takes longer than a short run's tests.
  experimental: { fsModuleCache: true },
  pool: { name: POOL, createPoolWorker: (options: PoolOptions) => new TestProcess(options) },
};

export default defineConfig({
  test: {
    globalSetup: ['test/temporary-folder.ts'],
    projects: [
      { test: { ...shared, name: 'fast', include: ALL, exclude: SLOW } },
      { test: { ...shared, name: 'slow', include: SLOW } },
    ],
  },
});
