import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, ForksPoolWorker, type PoolOptions, type TestSpecification } from 'vitest/node';
import { PROJECTS } from './test/projects.js';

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

/** Starts the scenes first and the fast files last, so that no worker runs a long file alone at the end. vitest would order the files by size. */
class ScenesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId, project }: TestSpecification): number =>
      moduleId.endsWith('rig/scenes.test.ts') ? 0 : project.name === 'fast' ? 2 : 1;
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const CAMPAIGN = {
  name: 'campaign',
  description: 'A test in one of the files of CI that only `npm run campaign` runs.',
};

/** Tests wait for events, never for a time. A busy machine can be many times slower, so a timeout ends only a test that hangs. */
const endingAfter = (ms: number) => ({ testTimeout: ms, hookTimeout: ms });

const shared = {
  setupFiles: ['test/fixed-seed.ts', 'test/check-reasons.ts', 'test/shut-down-clusters.ts'],
  env: { RAILKV_SHUTDOWN_DELAY: '0s' },
  // Loading the product again for each file would take longer than the tests of most files. No test replaces a module.
  isolate: false,
  restoreMocks: true,
  tags: [CAMPAIGN],
  // Keeps the compiled modules between runs, because compiling the product takes longer than a short run's tests.
  fsModuleCache: true,
  pool: { name: POOL, createPoolWorker: (options: PoolOptions) => new TestProcess(options) },
};

export default defineConfig({
  test: {
    globalSetup: ['test/temporary-folder.ts'],
    // One more than the cores, because the tests of real processes mostly wait. The scenes set the duration of CI above eight.
    maxWorkers: Math.min(8, availableParallelism() + 1),
    sequence: { sequencer: ScenesFirst },
    projects: [
      // The longest fast test takes about 30 s on a busy machine.
      { test: { ...shared, ...endingAfter(180_000), name: 'fast', ...PROJECTS.fast } },
      // A scene with paid orders may wait four minutes for redelivered tasks.
      { test: { ...shared, ...endingAfter(600_000), name: 'slow', ...PROJECTS.slow } },
      { test: { ...shared, ...endingAfter(900_000), name: 'long', ...PROJECTS.long } },
    ],
  },
});
