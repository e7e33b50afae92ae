import { defineConfig } from 'vitest/config';
import { ForksPoolWorker, type PoolOptions } from 'vitest/node';

const POOL = 'processes';

/** Says how a test process ended that nobody ended: by itself vitest tells neither the exit code nor the signal. */
class TestProcess extends ForksPoolWorker {
  /** A process takes another file only where this is the name of its pool. */
  override readonly name = POOL;
  #isAsked = false;

  override async start(): Promise<void> {
    await super.start();
    this.on('exit', (code: number | null, signal: string | null) => {
      if (!this.#isAsked) this.stderr.write(`a test process died: ${signal ?? `exit code ${code}`}\n`);
    });
  }

  override stop(): Promise<void> {
    this.#isAsked = true;
    return super.stop();
  }
}

export default defineConfig({
  test: {
    include: ['src/**/*.test.ts', 'test/**/*.test.ts', 'bench/**/*.test.ts', 'examples/**/*.test.ts'],
    // Tests wait for what happens, never for a time. On a busy machine that takes many times longer: only a test that hangs is ended.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // To load the product anew for each file takes longer than most files' tests. No test replaces a module.
    isolate: false,
    restoreMocks: true,
    maxWorkers: 2,
    pool: { name: POOL, createPoolWorker: (options: PoolOptions) => new TestProcess(options) },
  },
});
