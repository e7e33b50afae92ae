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

/** The slow files that take longest, in the order in which they start. */
const LONGEST = [
  'test/hosts/hosts.test.ts',
  'test/cluster/manual.test.ts',
  'test/web/shop.test.ts',
  'src/cli/commands/deploy/deploy.test.ts',
  'test/cluster/demonstration-orders.test.ts',
  'test/cluster/operations/operations.test.ts',
  'test/web/three-nodes.test.ts',
  'test/web/secure-node.test.ts',
  'test/cluster/installed-package.test.ts',
  'test/cluster/client-package.test.ts',
  'bench/peers.test.ts',
  'test/rig/scenes.test.ts',
  'test/web/branded-railway.test.ts',
  'test/sim/railway/railway.test.ts',
  'test/sim/sim.test.ts',
  'test/cluster/older-paid-version.test.ts',
  'test/cluster/flipped-bytes.test.ts',
  'bench/sustained.test.ts',
  'bench/web.test.ts',
  'bench/day.test.ts',
  'bench/overload.test.ts',
];

/** The suites that start clusters, run the fault simulator or sync thousands of files. `npm run test:slow` runs them. */
const SLOW = [
  ...LONGEST,
  // These three stay fast, so that `npm test` elects a leader, sells a seat, pays for it, loses a node and adds one.
  'test/node/!(three-nodes|orders|members).test.ts',
  'src/cli/commands/deploy/{install,secrets}.test.ts',
  'src/railway/web/search/view.test.ts',
  'src/railway/web/shop/checkout/{booking,draft}.test.ts',
  'src/raft/random-schedules.test.ts',
  'src/store/{power-cut,log/log-model,tickets/reference-model}.test.ts',
  'src/store/tickets/commands/links/random-{histories,exchanges}.test.ts',
  'test/{campaign,compatibility,suggested}/*.test.ts',
  'test/portability.test.ts',
  'test/cluster/*.test.ts',
  'test/security/**/*.test.ts',
  'test/web/**/*.test.ts',
  'test/sim/regressions.test.ts',
  'test/sim/reverts/reverts.test.ts',
  'test/sim/lasting/*.test.ts',
  'test/sim/disasters/disasters.test.ts',
  'test/sim/interruptions/interruptions.test.ts',
  'bench/{builds,failover}.test.ts',
  'examples/**/*.test.ts',
];

/**
 * Starts the longest files first, so that no worker runs one of them alone at the end. Without the durations of an earlier run, vitest
 * orders files by size, and a short file can start a long demonstration.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const at = LONGEST.findIndex((path) => moduleId.endsWith(path));
      return at < 0 ? LONGEST.length : at;
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const CAMPAIGN = {
  name: 'campaign',
  description: 'A repetition or a long scene, which only `npm run campaign` runs.',
};

/** Tests wait for events, never for a time. A busy machine can be many times slower, so a timeout ends only a test that hangs. */
const endingAfter = (ms: number) => ({ testTimeout: ms, hookTimeout: ms });

const shared = {
  setupFiles: ['test/fixed-seed.ts'],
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
    sequence: { sequencer: LongestFirst },
    projects: [
      // The longest fast test takes about 30 s on a busy machine.
      { test: { ...shared, ...endingAfter(180_000), name: 'fast', include: ALL, exclude: SLOW } },
      // The test hosts take up to seven minutes, and the orders demo may wait four minutes for redelivered tasks.
      { test: { ...shared, ...endingAfter(900_000), name: 'slow', include: SLOW, tags: [CAMPAIGN] } },
    ],
  },
});
