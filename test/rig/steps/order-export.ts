/** Runs `railkv export orders --follow` during a sale, kills it and splits its lines, and then compares its output with the store. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { renderJsonLine } from '../../../src/cli/output/json.js';
import { type ChangedOrder, type ListedOrder, RailkvError, type RunKey } from '../../../src/client/index.js';
import { trainKey } from '../../../src/proto/keys.js';
import { railkv, type Watched } from '../../cluster/faults/command-line.js';
import type { Stage, Step } from '../stage.js';

/** The export runs for at least this long, and is killed only after it has written something. */
const UP_MS = 4_000;
const SPLITS_MAX = 2;
const CALL = { timeoutMs: 60_000 };

const idOf = ({ buyer, reference, createdMs }: ListedOrder): string => `${buyer} ${reference} ${createdMs}`;

/** Takes steps while the export runs, and then audits the export. */
export const whileExporting =
  (...steps: Step[]): Step =>
  async (stage) => {
    const exported = new OrderExport(stage);
    await exported.during(async () => {
      for (const step of steps) await step(stage);
    });
    await exported.audit();
  };

class OrderExport {
  readonly #path: string;
  #kills = 0;
  #splits = 0;
  #isOver = false;

  constructor(private readonly stage: Stage) {
    this.#path = join(stage.directory, 'export.jsonl');
  }

  async during(sell: () => Promise<void>): Promise<void> {
    const lines = await this.#lines();
    const sale = sell().finally(() => {
      this.#isOver = true;
    });
    await Promise.all([sale, this.#killRepeatedly(), this.#split(lines)]);
  }

  /** Lets the export catch up from its cursor. It must then have every order as the store lists it. */
  async audit(): Promise<void> {
    const { code, err } = await this.#start().ended;
    if (code !== 0) throw new Error(`the export failed: ${err}`);
    const lines = readFileSync(this.#path, 'utf8').split('\n').filter(Boolean);
    const changes = lines
      .map((line) => JSON.parse(line) as ChangedOrder)
      .sort((a, b) => a.revision - b.revision);
    const exported = new Map(changes.map(({ order }) => [idOf(order), order]));
    const stored = new Map<string, ListedOrder>();
    for (const run of (await this.#lines()).flatMap(({ runs }) => runs))
      for await (const order of this.stage.cluster.railkv.staff.orders(run, CALL))
        stored.set(idOf(order), JSON.parse(renderJsonLine(order)) as ListedOrder);
    const wrong = [...new Set([...stored.keys(), ...exported.keys()])].filter(
      (id) => !isDeepStrictEqual(stored.get(id), exported.get(id)),
    );
    for (const id of wrong.slice(0, 3))
      this.stage.report([
        `the export has ${JSON.stringify(exported.get(id))}, and the store ${JSON.stringify(stored.get(id))}`,
      ]);
    const entries = [...stored.values()].flatMap((order) => order.changes ?? []).length;
    this.stage.say(
      `export: ${wrong.length} differences in ${stored.size} orders with ${entries} history entries, after ${this.#kills} kills of the export and ${this.#splits} splits`,
    );
  }

  #start(...flags: string[]): Watched {
    const { nodes, directory } = this.stage.cluster;
    const files = ['--out', this.#path, '--cursor', `${this.#path}.cursor`];
    return railkv(['export', 'orders', '--with-passengers', ...files, ...flags], {
      cwd: directory,
      env: { RAILKV_CLUSTER: nodes.seeds.join() },
    });
  }

  #bytes(): number {
    return existsSync(this.#path) ? statSync(this.#path).size : 0;
  }

  async #killRepeatedly(): Promise<void> {
    while (!this.#isOver) {
      const [bytes, untilMs] = [this.#bytes(), performance.now() + UP_MS];
      const running = this.#start('--follow');
      const kill = (): boolean => running.child.kill('SIGKILL');
      process.once('exit', kill);
      while (!this.#isOver && !running.isOver && (performance.now() < untilMs || this.#bytes() <= bytes))
        await sleep(50);
      if (kill()) this.#kills += 1;
      else this.stage.say(`the export exited, and is restarted: ${running.err}`);
      await running.ended;
      process.off('exit', kill);
    }
  }

  /** Splits lines at their middle train once the export has begun. A split is retried, because nodes are being killed. */
  async #split(lines: readonly Line[]): Promise<void> {
    while (!this.#isOver && this.#bytes() === 0) await sleep(50);
    for (const { line, group, runs } of lines.slice(0, SPLITS_MAX))
      while (!this.#isOver)
        try {
          const key = trainKey(line, runs[runs.length >> 1]!.train);
          await this.stage.cluster.railkv.cluster.changeGroup(group, { kind: 'split', key }, CALL);
          this.#splits += 1;
          break;
        } catch (error) {
          if (!(error instanceof RailkvError)) throw error;
          await sleep(500);
        }
  }

  async #lines(): Promise<Line[]> {
    const { tickets } = this.stage.cluster.railkv;
    const lines: Line[] = [];
    for (const { line, group } of await tickets.lines(CALL)) {
      const runs: RunKey[] = [];
      for await (const { run } of tickets.runs(line, CALL)) runs.push(run);
      if (runs.length > 0) lines.push({ line, group, runs });
    }
    return lines;
  }
}

interface Line {
  readonly line: string;
  readonly group: number;
  readonly runs: readonly RunKey[];
}
