import { readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, ForksPoolWorker, type PoolOptions, type TestSpecification } from 'vitest/node';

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

/** The files that `npm test` leaves out, because they start clusters, run the fault simulator or sync thousands of files. */
const NOT_FAST = [
  // These three stay fast, so that `npm test` elects a leader, sells a seat, pays for it, loses a node and adds one.
  'test/node/!(three-nodes|orders|members).test.ts',
  'src/cli/commands/deploy/{deploy,install,secrets}.test.ts',
  'src/railway/web/search/view.test.ts',
  'src/railway/web/shop/checkout/{booking,draft}.test.ts',
  'src/raft/random-schedules.test.ts',
  'src/store/{power-cut,log/log-model,tickets/reference-model}.test.ts',
  'src/store/tickets/commands/links/random-{histories,exchanges}.test.ts',
  'test/{campaign,cluster,compatibility,suggested}/*.test.ts',
  'test/{security,web}/**/*.test.ts',
  'test/portability.test.ts',
  'test/rig/scenes.test.ts',
  'test/sim/{sim,regressions,railway/railway,reverts/reverts,repeats/repeats,floor/floor,disasters/disasters,interruptions/interruptions}.test.ts',
  'test/sim/lasting/*.test.ts',
  'bench/{builds,day,failover,overload,peers,sustained,web}.test.ts',
  'examples/**/*.test.ts',
];

/** The files that guard against the bugs that the simulators have found. Those outside test/node are fast. */
const REGRESSIONS =
  readFileSync(new URL('test/sim/regressions.md', import.meta.url), 'utf8').match(
    /test\/node\/(?!(three-nodes|orders|members)\.)[\w-]+\.test\.ts/g,
  ) ?? [];

/** The files that CI runs after the fast ones. The campaign runs the rest of NOT_FAST. */
const SLOW = [
  'test/rig/scenes.test.ts',
  'test/cluster/older-*.test.ts',
  'test/sim/{sim,regressions,floor/floor,disasters/disasters}.test.ts',
  'test/web/shop.test.ts',
  'test/{compatibility,suggested}/*.test.ts',
  ...new Set(REGRESSIONS),
];

/** Starts the scenes first, so that no worker runs them alone at the end. vitest would order the files by size. */
class ScenesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      moduleId.endsWith('rig/scenes.test.ts') ? 0 : 1;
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
  setupFiles: ['test/fixed-seed.ts', 'test/check-reasons.ts'],
  env: { RAILKV_SHUTDOWN_DELAY: '0s' },
  // Loading the product again for each file would take longer than the tests of most files. No test replaces a module.
  isolate: false,
  restoreMocks: true,
  maxWorkers: 2,
  // Keeps the compiled modules between runs, because compiling the product takes longer than a short run's tests.
  fsModuleCache: true,
  pool: { name: POOL, createPoolWorker: (options: PoolOptions) => new TestProcess(options) },
};

export default defineConfig({
  test: {
    globalSetup: ['test/temporary-folder.ts'],
    sequence: { sequencer: ScenesFirst },
    projects: [
      // The longest fast test takes about 30 s on a busy machine.
      { test: { ...shared, ...endingAfter(180_000), name: 'fast', include: ALL, exclude: NOT_FAST } },
      // A scene with paid orders may wait four minutes for redelivered tasks.
      { test: { ...shared, ...endingAfter(600_000), name: 'slow', include: SLOW, tags: [CAMPAIGN] } },
      {
        test: {
          ...shared,
          ...endingAfter(900_000),
          name: 'long',
          include: NOT_FAST,
          exclude: SLOW,
          tags: [CAMPAIGN],
        },
      },
    ],
  },
});
