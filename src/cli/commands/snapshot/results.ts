/** Runs the work of the `railkv snapshot` commands with progress bars, and presents its results. */

import { Option } from '@commander-js/extra-typings';
import type { Clock } from '../../../env/env.js';
import type { SaveJob } from '../../../ops/backup/backup-job.js';
import { type Restored, type RestoreValues, restoreSnapshot } from '../../../ops/backup/restore.js';
import { type Saved, saveAndRotate, saveSnapshot } from '../../../ops/backup/save.js';
import { verifyDirectory } from '../../../ops/backup/verify.js';
import { formatBytes, plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Invocation, Result } from '../../invocation.js';
import { startProgress } from '../../output/progress.js';
import { renderTable, right } from '../../output/table.js';
import type { Terminal } from '../../terminal.js';
import { remainingSteps } from './restore-steps.js';

const GROUPS_NAMED_MAX = 20;

export const jobOf = (invocation: Invocation): SaveJob => ({
  version: invocation.host.version,
  environment: invocation.terminal.env,
  call: invocation.call,
  clock: clockOf(invocation.terminal),
  client: () => invocation.client(),
  usesTls: () => invocation.usesTls(),
  nowMs: () => invocation.terminal.now(),
  progress: (label, total) => startProgress(invocation.terminal, label, total),
});

const clockOf = (terminal: Terminal): Clock => ({
  wallMs: () => terminal.now(),
  monotonicMs: () => terminal.now(),
  soon: queueMicrotask,
  after(delayMs, callback) {
    let isCancelled = false;
    void terminal.pause(delayMs).then(() => isCancelled || callback());
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  },
});

export async function save(invocation: Invocation, directory: string): Promise<Result> {
  const saved = await saveSnapshot(jobOf(invocation), directory);
  return { ...present(invocation, saved), next: `railkv snapshot verify ${shellWord(directory)}` };
}

export async function rotate(invocation: Invocation, parent: string, keep: number): Promise<Result> {
  const { kept, removed, unrecognised, ...saved } = await saveAndRotate(jobOf(invocation), parent, keep);
  const { human, json } = present(invocation, saved);
  return {
    human: [
      human,
      `${invocation.colours.green('verified')}: all checksums match\n`,
      ...removed.map((path) => `deleted ${path}\n`),
      `${plural(kept.length, 'snapshot')} of this cluster in ${parent}\n`,
    ].join(''),
    ...(unrecognised.length > 0 && {
      aside: unrecognised
        .map(
          (path) =>
            `${path} was neither counted nor deleted, because it has other files or an invalid manifest\n`,
        )
        .join(''),
    }),
    json: { ...json, kept: [...kept], removed: [...removed], unrecognised: [...unrecognised] },
  };
}

function present(invocation: Invocation, { directory, manifest, whyInexact }: Saved) {
  const { clusterId, groups, exact = false } = manifest;
  if (whyInexact !== undefined)
    invocation.terminal.err(
      `warning: the snapshot is not consistent across groups (${whyInexact}). It can be restored, and the reconciliation repairs linked orders\n`,
    );
  const bytes = groups.reduce((sum, group) => sum + group.bytes, 0);
  const rows = groups.reduce((sum, group) => sum + group.rows, 0);
  return {
    human: `${invocation.colours.green('saved')} ${plural(groups.length, 'group')} of cluster ${clusterId} in ${directory}: ${plural(rows, 'row')}, ${formatBytes(bytes)}\n`,
    json: {
      directory,
      clusterId,
      exact,
      bytes,
      rows,
      groups: groups.map((group) => ({ ...group })),
    },
  };
}

export async function verify(invocation: Invocation, directory: string): Promise<Result> {
  const { manifest } = await verifyDirectory(jobOf(invocation), directory);
  const { colours } = invocation;
  const table = renderTable(
    [right('GROUP'), right('INDEX'), right('ROWS'), right('BYTES'), 'DIGEST'],
    manifest.groups.map(({ group, index, rows, bytes, digest }) => [
      String(group),
      String(index),
      String(rows),
      formatBytes(bytes),
      digest,
    ]),
    colours,
  );
  return {
    human: `cluster ${manifest.clusterId}, saved at ${manifest.savedAt} by railkv ${manifest.version}${manifest.exact ? ', consistent across groups' : ''}\n${table}${colours.green('ok')} ${plural(manifest.groups.length, 'group')}, all checksums match, and the key ranges have no gap and no overlap\n`,
    json: { directory, ...manifest, groups: manifest.groups.map((group) => ({ ...group })) },
  };
}

export const secureOption = () =>
  new Option(
    '--secure',
    'for railkv start --secure: the nodes need TLS although the cluster file has no security section',
  );

export async function restore(
  invocation: Invocation,
  directory: string,
  values: RestoreValues,
): Promise<Result & { readonly restored: Restored }> {
  const restored = await restoreSnapshot(jobOf(invocation), directory, values);
  const { config, data, clusterId, manifest, recoveryEpoch, groups, stopsSales, defaults, weakened } =
    restored;
  const steps = remainingSteps(restored);
  return {
    restored,
    human: [
      describeRestored(invocation, restored),
      'the remaining steps (docs/backup.md#restoring):\n',
      ...steps.map(([number, step]) => `  ${number}. ${step}\n`),
    ].join(''),
    next:
      values.secure && config.security === undefined
        ? 'railkv start --secure, with the same options as before'
        : `railkv serve --node ${shellWord(config.nodes[0]?.id ?? 'ID')} on each machine, or railkv start with the same options as before`,
    json: {
      clusterId,
      from: manifest.clusterId,
      recoveryEpoch,
      salesStopped: stopsSales,
      groups,
      data,
      defaults: { ...defaults },
      weakened: weakened.map((each) => ({
        ...each,
        saved: { ...each.saved },
        restored: { ...each.restored },
      })),
      steps: steps.map(([, step]) => step),
    },
  };
}

export function describeRestored({ colours }: Invocation, restored: Restored): string {
  const { clusterId, manifest, groups, nodes, stopsSales, defaults, weakened } = restored;
  const erasures = manifest.pendingErasures?.length ?? 0;
  return [
    `${colours.green('restored')} ${plural(groups, 'group')} of cluster ${manifest.clusterId}, saved at ${manifest.savedAt}, as cluster ${clusterId}\n`,
    ...nodes.map((node) => `  ${node.id}  ${node.directory}  ${plural(node.groups, 'group')}\n`),
    `new groups get ${describeNumbers(defaults)}\n`,
    restored.sales === 'open' ? '' : `the sales mode is ${restored.sales}\n`,
    ...describeWeakened(weakened).map((line) => `${colours.yellow('weakened')} ${line}\n`),
    'audited: every replica matches the snapshot\n',
    stopsSales ? 'nothing is sold until step 7, because the buyers of lost sales still hold tickets\n' : '',
    erasures > 0
      ? `the payment service repeats ${plural(erasures, 'later erasure')} after the reconciliation\n`
      : '',
  ].join('');
}

const describeNumbers = ({ voters, ackQuorum }: Restored['defaults']): string =>
  `${plural(voters, 'voter')} and an ack quorum of ${ackQuorum}`;

/** Returns one line for each set of groups with the same saved and restored numbers. */
function describeWeakened(weakened: Restored['weakened']): string[] {
  const byChange = Map.groupBy(
    weakened,
    ({ saved, restored }) => `from ${describeNumbers(saved)} to ${describeNumbers(restored)}`,
  );
  return [...byChange].map(([change, alike]) => {
    const groups = alike.map(({ group }) => group);
    const more = groups.length - GROUPS_NAMED_MAX;
    const named = `${groups.slice(0, GROUPS_NAMED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
    return `${groups.length === 1 ? 'group' : 'groups'} ${named} ${change}: join more nodes, then run railkv replication set`;
  });
}
