/** `railkv kubernetes restore`: connects the chart's restore to the commands that restore a backup and a snapshot. */
import { inWorkFolder } from '../../../ops/backup/continuous/work-folder.js';
import { kubernetesOfPod } from '../../../ops/launch/kubernetes/api.js';
import { RELEASE_VARIABLE, readRelease } from '../../../ops/launch/kubernetes/release.js';
import { runRestore } from '../../../ops/launch/kubernetes/run-restore.js';
import type { Invocation, Result } from '../../invocation.js';
import { restoreBackup } from '../backup/restore.js';
import { stepsAfterStart } from '../snapshot/restore-steps.js';
import { describeRestored, restore } from '../snapshot/results.js';

/** The mount point of the Job's temporary space, in deploy/chart/templates/restore.yaml. */
const SCRATCH = '/scratch';

export async function restoreRelease(invocation: Invocation): Promise<Result> {
  const { terminal } = invocation;
  const api = kubernetesOfPod(terminal.env);
  const release = readRelease(terminal.env[RELEASE_VARIABLE]);
  let steps: string[] = [];
  const nodes = await inWorkFolder(SCRATCH, (work) =>
    runRestore({
      ...{ api, release, work },
      pause: (ms) => terminal.pause(ms),
      async writePoint({ from, to, point, skipErasures }, snapshot) {
        const { to: target, ...access } = Object(release.file['backup']);
        const { human, json } = await restoreBackup(invocation, {
          ...{ ...access, target, snapshot, from, to, skipErasures, yes: true },
          point: point?.toString(),
        });
        terminal.err(String(human));
        return (json as { point: { number: number } }).point.number;
      },
      async restore(snapshot, values) {
        const { restored } = await restore(invocation, snapshot, values);
        terminal.err(`${describeRestored(invocation, restored)}waiting for the nodes to fetch their data\n`);
        steps = stepsAfterStart(restored).map(([number, step]) => `${number}. ${step}`);
      },
    }),
  );
  if (nodes.length === 0) return { human: 'no node is waiting for restored data\n', json: { nodes, steps } };
  return {
    human: `${nodes.join(', ')} have their data\nthe remaining steps (docs/backup.md#restoring):\n${steps.map((step) => `  ${step}\n`).join('')}`,
    json: { nodes, steps },
  };
}
