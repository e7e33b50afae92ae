/** The parts of `npm run kubernetes`. Each gets an empty namespace, and follows docs/kubernetes.md. */
import assert from 'node:assert/strict';
import { shellWord } from '../../src/text/shell-word.js';
import type { Step } from '../step.js';
import { BUY, type Buying, SAMPLE, SMALL, startBuying, withoutRestart } from './common-steps.js';
import { jobs } from './jobs.js';
import { type Namespace, RELEASE } from './namespace.js';
import { nine } from './nine.js';
import { previous } from './previous.js';
import { machine, rollback } from './repairs.js';
import { restore, rewind } from './restore.js';

const UNINSTALL = `helm uninstall ${RELEASE} --wait
  kubectl wait --for delete pod --selector 'app.kubernetes.io/name=railkv,app.kubernetes.io/component!=hook' --timeout 5m`;

async function loseVolumes(space: Namespace, pods: readonly number[]): Promise<void> {
  const names = pods.map((pod) => `${RELEASE}-${pod}`);
  await space.run(`kubectl delete --wait=false ${names.map((name) => `pvc/data-${name}`).join(' ')}
    kubectl delete pod ${names.join(' ')}`);
}

/** Waits until each of these pods has refused its volume, and checks that its node has not started. */
async function expectRefusal(space: Namespace, pods: readonly number[]): Promise<void> {
  for (const pod of pods) {
    const log = (container: string): Promise<string> =>
      space.run(`kubectl logs ${RELEASE}-${pod} -c ${container}`);
    await space.waitFor(`the refusal of pod ${pod}`, async () =>
      (await log('volume')).includes(`nodes.lost={n${pod + 1}}`),
    );
    await assert.rejects(log('node'), /waiting to start/);
  }
}

async function startSale(space: Namespace, step: Step): Promise<Buying> {
  await step('three empty nodes and the console', async () => {
    await space.install(`${SMALL} --wait`);
    assert.equal(
      await space.run(
        'railkv kv put greeting hello > /dev/null; kubectl get pods -o name | grep -c shop || true',
      ),
      '0\n',
    );
  });
  await step('an upgrade that adds the services', async () => {
    await space.upgrade(`${SAMPLE} --wait`);
    assert.equal(JSON.parse(await space.run('railkv sales -o json')).sales, 'paid');
  });
  await step('a ticket with the CLI', async () => {
    assert.match(await space.run(`${BUY} P1`), /^sold +CNY/);
  });
  return await startBuying(space, step);
}

async function sale(space: Namespace, step: Step): Promise<void> {
  const { selling, audit } = await startSale(space, step);
  const evict = (pod: number): Promise<string> => {
    const metadata = { name: `${RELEASE}-${pod}` };
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata });
    const path = `/api/v1/namespaces/${space.name}/pods/${metadata.name}/eviction`;
    return space.run(`kubectl create --raw ${path} -f - <<< ${shellWord(eviction)}`);
  };
  await selling('a rolling restart', () =>
    space.run(
      `kubectl rollout restart statefulset/${RELEASE}; kubectl rollout status statefulset/${RELEASE} --timeout 10m`,
    ),
  );
  await selling('an upgrade to the second tag', () =>
    space.upgrade(`--set-string image.tag=${shellWord(space.target.tags[1]!)} --wait`),
  );
  await selling('an eviction, during which a second is refused', async () => {
    await evict(1);
    await assert.rejects(evict(2), /disruption budget/);
    await space.ready(3);
  });
  const kill = async (): Promise<void> => {
    // Process 1 ignores SIGKILL from its own container, but not the one that ends its processor time.
    await space.run(`kubectl exec ${RELEASE}-2 -c node -- prlimit --pid 1 --cpu=1:1 || true`);
    await space.waitFor('the restart', async () => (await space.nodePods())[2]!.restarts > 0);
    await space.ready(3);
  };
  await selling('a kill', kill, false);
  await audit();
  await grow(space, step, { selling, audit });
}

/** Continues on the installation of `sale`, whose steps have destroyed nothing. */
async function grow(space: Namespace, step: Step, { selling, audit }: Buying): Promise<void> {
  await space.waitFor('a status without problems', () => space.run('railkv status'));
  await selling('the loss of a volume, during which an upgrade is refused', async () => {
    await loseVolumes(space, [0]);
    await expectRefusal(space, [0]);
    await withoutRestart(space, async () => {
      await assert.rejects(space.upgrade('--set config.logLevel=info'), /WOULD_STOP_SALES/);
      await space.upgrade("--set 'nodes.lost={n1}'");
      await space.ready(3);
    });
  });
  await selling('a growth to five nodes, with renewed certificates', async () => {
    const certificate = (): Promise<string> =>
      space.run(`kubectl exec ${RELEASE}-1 -c node -- cat /etc/railkv/certs/n2.peer.crt`);
    const before = await certificate();
    await withoutRestart(space, async () => {
      await space.upgrade('--set nodes.count=5,certificates.renew=true --wait');
      await space.waitFor('the new certificate', async () => (await certificate()) !== before);
    });
    await assert.rejects(space.upgrade('--set nodes.count=3'), /n4, n5 is not decommissioned/);
  });
  await step('an installation on the old data', async () => {
    await space.run(UNINSTALL);
    await assert.rejects(space.install(SAMPLE), /nodes\.count=5/);
    await space.run(UNINSTALL);
    await space.install(`${SAMPLE} --set nodes.count=5 --wait`);
    assert.match(await space.run('railkv kv get greeting'), /^hello/);
    await space.waitFor('a status without problems', () => space.run('railkv status'));
  });
  await selling('sales after it', async () => {});
  await audit();
}

async function volumes(space: Namespace, step: Step): Promise<void> {
  await step('an installation, whose initial data is deleted', async () => {
    await space.install(`${SMALL} --wait`);
    const record = await space.run(
      `kubectl get secret ${RELEASE}-record -o jsonpath='{.data.record\\.json}' | base64 -d`,
    );
    assert.doesNotMatch(record, /"initial"|"token"/);
  });
  await step('a node sees only its own keys', async () => {
    const found = await space.run(`kubectl exec ${RELEASE}-1 -c node -- \\
      sh -c "grep -rlE 'PRIVATE KEY|^eyJ' /etc/railkv /var/lib/railkv /secret /var/run/secrets /tmp 2> /dev/null || true"`);
    for (const path of found.trim().split('\n')) assert.match(path, /^\/etc\/railkv\/certs\/n2\./);
  });
  await step('two empty volumes', async () => {
    await loseVolumes(space, [1, 2]);
    await expectRefusal(space, [1, 2]);
  });
  await step('three empty volumes', async () => {
    await loseVolumes(space, [0, 1, 2]);
    await expectRefusal(space, [0, 1, 2]);
  });
  await step('a new installation on empty volumes', async () => {
    await space.run(`${UNINSTALL}; kubectl delete pvc --all`);
    await space.install(SMALL);
    await expectRefusal(space, [0, 1, 2]);
  });
}

async function recovery(space: Namespace, step: Step): Promise<void> {
  await step('the sample railway', async () => {
    await space.install(`${SAMPLE} --wait`);
    await space.waitFor('a ticket', () => space.run(`${BUY} P1`));
  });
  await step('a recovery from two lost volumes', async () => {
    await loseVolumes(space, [1, 2]);
    await expectRefusal(space, [1, 2]);
    await space.waitFor('a plan', () => space.run('railkv recover plan --lost n2,n3'));
    await space.run('railkv recover apply recovery-plan-1.json --yes');
    await space.upgrade("--set 'nodes.lost={n2,n3}' --wait");
    await space.ready(3);
  });
  await step('a reconciliation, after which tickets are sold again', async () => {
    await assert.rejects(space.run(`${BUY} P2`), /SALE_CLOSED/);
    // The command refuses until the recovered groups have their ack quorum again.
    await space.waitFor('a reconciliation', () => space.run('railkv payments reconcile'));
    assert.match(await space.run(`${BUY} P3`), /^sold +CNY/);
    await space.waitFor('a status without problems', () => space.run('railkv status'));
  });
}

export const PARTS = {
  sale,
  volumes,
  recovery,
  rollback,
  machine,
  jobs,
  nine,
  previous,
  restore,
  rewind,
};
