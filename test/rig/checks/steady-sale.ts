/** Prints the figures of a steady sale, and judges its failed purchases. */
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { movesBetween } from '../cluster/layout.js';
import {
  chart,
  failedCommands,
  pauseLines,
  phaseTable,
  secondLines,
  silenceLine,
} from '../figures/report.js';
import { figuresOf, pausesOf, type Span, successShare } from '../figures/timeline.js';
import type { Entry } from '../history.js';
import type { Stage, Step } from '../stage.js';
import { auditPurchases } from './purchases.js';

const wholeOf = ({ phases }: Stage): Span => ({
  name: 'all',
  fromMs: phases[0]?.fromMs ?? 0,
  toMs: phases.at(-1)?.toMs ?? 0,
});

function failedIn(stage: Stage): readonly Pick<Entry, 'outcome'>[] {
  const { fromMs, toMs } = wholeOf(stage);
  return failedCommands(stage.history.filter(({ dueMs }) => dueMs >= fromMs && dueMs < toMs));
}

/** Returns the times at which any node logged that a peer was unresponsive. */
const silencesOf = ({ cluster }: Stage): number[] =>
  cluster.nodeIds.flatMap((node) =>
    readFileSync(cluster.nodes.logPath(node), 'utf8')
      .split('\n')
      .filter((line) => line.includes('"peer is silent"'))
      .map((line) => Date.parse((JSON.parse(line) as { readonly time: string }).time)),
  );

export async function showFigures(stage: Stage): Promise<void> {
  const { history, phases, firstLayout } = stage;
  stage.moves = firstLayout && movesBetween(firstLayout, await stage.cluster.layout());
  stage.say(`\n${phaseTable([...phases, wholeOf(stage)].map((phase) => figuresOf(history, phase)))}`);
  stage.say(chart(history, phases));
  stage.say(pauseLines(phases.map((phase) => ({ name: phase.name, pauses: pausesOf(history, phase) }))));
  stage.say(`${silenceLine(silencesOf(stage), phases)}; load average ${loadavg()[0]?.toFixed(1)}`);
  writeFileSync(join(stage.directory, 'seconds.tsv'), `${secondLines(history, wholeOf(stage))}\n`);
}

function noFailedPurchase(stage: Stage): void {
  const { length } = failedIn(stage);
  stage.check(`no purchase failed after the SDK's retries (${length} did)`, length === 0);
}

/** The checks of an operation that buyers must not notice. */
export const UNNOTICED: readonly Step[] = [showFigures, noFailedPurchase, auditPurchases];

/**
 * The check of a scene that may exceed the machine's capacity, in which purchases may fail with SERVER_BUSY.
 * @param successShareMin This target holds for each phase, so that a quiet phase cannot make up for a bad one.
 */
export const withinOverload =
  (pauseMsMax: number, successShareMin: number): Step =>
  (stage) => {
    const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;
    const others = failedIn(stage).filter(({ outcome }) => outcome !== 'SERVER_BUSY').length;
    const pauseMs = Math.max(...pausesOf(stage.history, wholeOf(stage)).map(({ lengthMs }) => lengthMs));
    stage.check(`no purchase failed except with SERVER_BUSY (${others} did)`, others === 0);
    stage.figure({
      measured: `a line paused for ${pauseMs} ms`,
      target: `${pauseMsMax} ms`,
      isMet: pauseMs <= pauseMsMax,
    });
    for (const phase of stage.phases) {
      const share = successShare(stage.history, phase);
      stage.check(`purchases succeeded in "${phase.name}"`, share > 0);
      stage.figure({
        measured: `${percent(share)} of the purchases succeeded in "${phase.name}"`,
        target: percent(successShareMin),
        isMet: share >= successShareMin,
      });
    }
  };
