/** The parts in which the chart repairs the nodes: after most of them crash, and after a machine is lost. */
import assert from 'node:assert/strict';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '../../src/text/shell-word.js';
import { projectRoot } from '../cluster/project-root.js';
import type { Step } from '../step.js';
import { SMALL, withoutRestart } from './common-steps.js';
import { CHART, type Namespace, RELEASE } from './namespace.js';

const TRIGGER = '/var/lib/railkv/crash';

/** Writes a chart whose nodes pass an update, but exit at each start once their volume has the file `TRIGGER`. */
function writeFaultyChart(folder: string): void {
  cpSync(join(projectRoot, CHART), folder, { recursive: true });
  const path = join(folder, 'templates/_helpers.tpl');
  const [sound, start] = [readFileSync(path, 'utf8'), 'exec railkv serve'];
  assert.ok(sound.includes(start));
  writeFileSync(path, sound.replace(start, `test ! -e ${TRIGGER} && ${start}`));
}

async function crash(space: Namespace, pods: readonly number[]): Promise<void> {
  for (const pod of pods)
    await space.run(`kubectl exec ${RELEASE}-${pod} -c node -- touch ${TRIGGER}
      kubectl exec ${RELEASE}-${pod} -c node -- sh -c 'kill 1' || true`);
  await space.waitFor('the crashes', async () => {
    const all = await space.nodePods();
    return pods.every((pod) => all[pod]!.restarts > 0) && all.every(({ isReady }) => !isReady);
  });
}

async function expectData(space: Namespace): Promise<void> {
  await space.ready(3);
  assert.match(await space.run('railkv kv get greeting'), /^hello/);
}

export async function rollback(space: Namespace, step: Step): Promise<void> {
  using faulty = mkdtempDisposableSync(join(tmpdir(), 'railkv-chart-'));
  writeFaultyChart(faulty.path);
  await step('a faulty release, of whose nodes two crash', async () => {
    await space.install(`${SMALL} --wait`, faulty.path);
    await space.run('railkv kv put greeting hello');
    await crash(space, [1, 2]);
  });
  await step('a repairing upgrade, which leaves the running node to the rolling update', async () => {
    await assert.rejects(space.upgrade(''), /WOULD_STOP_SALES/);
    // The upgrade replaces the pod of the rollout, so its log has to be followed from before.
    const following = space.run(`kubectl logs --follow deploy/${RELEASE}-rollout`);
    const [log] = await Promise.all([following, space.upgrade('--set nodes.restartWhileDown=true --wait')]);
    await expectData(space);
    const logs = log + (await space.run(`kubectl logs deploy/${RELEASE}-rollout`));
    assert.match(logs, new RegExp(`pod ${RELEASE}-1,`));
    assert.doesNotMatch(logs, new RegExp(`pod ${RELEASE}-0,`));
  });
  const sound = JSON.parse(await space.run(`helm status ${RELEASE} -o json`)).version as number;
  await step('a faulty upgrade, after which all nodes crash', async () => {
    for (const pod of [1, 2]) await space.run(`kubectl exec ${RELEASE}-${pod} -c node -- rm ${TRIGGER}`);
    await space.upgrade(`--set-string image.tag=${shellWord(space.target.tags[1]!)} --wait`, faulty.path);
    await crash(space, [0, 1, 2]);
  });
  await step('a rollback', async () => {
    await space.run(`helm rollback ${RELEASE} ${sound} --wait --timeout 10m`);
    await expectData(space);
  });
}

export async function machine(space: Namespace, step: Step): Promise<void> {
  const pod = `${RELEASE}-1`;
  const uid = async (): Promise<string | undefined> =>
    (await space.nodePods()).find(({ name }) => name === pod)?.uid;
  await step('a pod that stays Terminating', async () => {
    await space.install(`${SMALL} --wait`);
    await space.run('railkv kv put greeting hello');
    // A container that ignores SIGTERM keeps the pod as a lost machine does. A finalizer would also outlast a forced deletion.
    const image = shellWord(`${space.target.image}:${space.target.tags[0]}`);
    await space.run(`kubectl debug ${pod} --profile restricted --image ${image} -- sleep 900
      kubectl wait pod/${pod} --for 'jsonpath={.status.ephemeralContainerStatuses[0].state.running.startedAt}' --timeout 5m
      kubectl delete --wait=false --grace-period 900 pvc/data-${pod} pod/${pod}`);
  });
  const stuck = await uid();
  await step('an upgrade that does not list its node, and leaves it alone', async () => {
    await space.upgrade('');
    assert.equal(await uid(), stuck);
  });
  await step('an upgrade that declares its node lost', async () => {
    await withoutRestart(space, () => space.upgrade("--set 'nodes.lost={n2}' --wait"));
    await expectData(space);
    assert.notEqual(await uid(), stuck);
    assert.match(await space.run('railkv node list'), /n2-2/);
    await space.waitFor('a status without problems', () => space.run('railkv status'));
  });
}
