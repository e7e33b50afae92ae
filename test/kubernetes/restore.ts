/** The parts that restore a release, with the commands of docs/kubernetes.md#restoring. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '../../src/text/shell-word.js';
import type { Books } from '../hosts/checker.js';
import type { Step } from '../step.js';
import type { Round } from './buyers.js';
import { BUY, SAMPLE, SMALL, withoutRestart } from './common-steps.js';
import { type Buyers, CHART, Namespace, RELEASE } from './namespace.js';

const BANK_SECRET = `whsec_${Buffer.alloc(32, 'test').toString('base64')}`;
const RESTORE_PODS = '--selector app.kubernetes.io/component=restore';
const RESTORE_LOG = `kubectl logs --tail 100 ${RESTORE_PODS}`;
const END_RESTORE = '--set restore.backup=false,restore.snapshot.claim=';
const SAVE_SECRETS = `kubectl get secret ${RELEASE}-authority ${RELEASE}-record -o yaml | grep -v '^    namespace:' > rail-secrets.yaml`;

const restoring = (value: object): string => `--set-json ${shellWord(`restore=${JSON.stringify(value)}`)}`;

/** Creates a pod of the railkv image that only waits for `kubectl exec`. */
async function idlePod(
  space: Namespace,
  name: string,
  spec: object = {},
  container: object = {},
): Promise<void> {
  const { image, tags } = space.target;
  const pod = {
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { run: name } } },
    spec: {
      securityContext: { runAsNonRoot: true, fsGroup: 10001, seccompProfile: { type: 'RuntimeDefault' } },
      terminationGracePeriodSeconds: 0,
      ...spec,
      containers: [
        {
          ...{ name, image: `${image}:${tags[0]}`, command: ['sleep', 'infinity'] },
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
          ...container,
        },
      ],
    },
  };
  await space.run(`kubectl create -f - <<< ${shellWord(JSON.stringify(pod))}
    kubectl wait --for condition=Ready pod/${name} --timeout 5m`);
}

/** Starts what outlives a railway's cluster: an S3 server and the payment provider. @returns their host */
async function startProviders(outside: Namespace): Promise<string> {
  const host = `providers.${outside.name}.svc.cluster.local`;
  const identity = {
    name: 'rail',
    credentials: [{ accessKey: 'rail', secretKey: 'test' }],
    actions: ['Admin'],
  };
  const script = `cd /tmp && mkdir s3 && chmod +x weed && echo ${BANK_SECRET} > bank.secret
    echo ${shellWord(JSON.stringify({ identities: [identity] }))} > s3.json
    ./weed server -dir=s3 -ip=127.0.0.1 -ip.bind=0.0.0.0 -master.peers=none -master.telemetry=false -master.volumeSizeLimitMB=64 \\
      -volume.max=16 -volume.minFreeSpace=0 -s3 -s3.config=s3.json -s3.port.iceberg=0 > weed.log 2>&1 &
    railkv payments sandbox --listen 0.0.0.0:7600 --public-url http://${host}:7600 --secret bank.secret > bank.log 2>&1 &`;
  await idlePod(outside, 'providers');
  await outside.run(`kubectl expose pod providers --port 7600,8333
    kubectl exec -i providers -- sh -c 'cat > /tmp/weed' < "$(command -v weed)"
    kubectl exec providers -- sh -c ${shellWord(script)}`);
  const create = "echo 's3.bucket.create -name backups' | timeout 20 /tmp/weed shell -master 127.0.0.1:9333";
  await outside.waitFor('the bucket', async () =>
    (await outside.run(`kubectl exec providers -- sh -c ${shellWord(create)}`)).includes('created bucket'),
  );
  return host;
}

/** Creates `secretFiles` from the folder that the operator has kept, and the name under which the buyers reach the bank. */
const prepare = (space: Namespace, kept: string, providers: string): Promise<string> =>
  space.run(`kubectl create secret generic railway-keys --from-file ${kept}/keys
    kubectl create service externalname ${RELEASE}-bank --external-name ${providers}`);

async function sell(space: Namespace, buyers: Buyers, seconds: number): Promise<string> {
  const token = (await space.run('railkv cert token searcher --role agency --dir certs')).trim();
  await buyers({ do: 'start', token });
  await space.run(`sleep ${seconds}`);
  const { orders, failures } = await buyers<Round>({ do: 'stop' });
  assert.deepEqual(failures, []);
  return `${orders} paid orders`;
}

/** Waits until the backup has a point that is later than this call. */
async function untilBackedUp(space: Namespace): Promise<void> {
  const startMs = Date.now();
  await space.waitFor('a later point', async () => {
    await space.run('railkv kv put tick tock');
    const listed = await space.run(`kubectl exec deploy/${RELEASE}-backup -- railkv backup list -o json`);
    return (listed.match(/\d{4}-\d\d-\d\dT[\d:.]+Z/g) ?? []).some(
      (time) => Date.parse(time) > startMs + 1_000,
    );
  });
}

const stopBackup = (space: Namespace): Promise<string> =>
  space.run(`kubectl scale deploy/${RELEASE}-backup --replicas 0
    kubectl wait --for delete pod --selector app.kubernetes.io/component=backup --timeout 2m`);

/** Sells paid tickets, first with the backup and then without it. @returns what the buyers saw up to the backup's last point */
async function sellAndLose(
  space: Namespace,
  step: Step,
  kept: string,
  providers: string,
): Promise<Books['seen']> {
  const values = {
    ...{
      noBackup: false,
      secretFiles: 'railway-keys',
      sandboxBank: { enabled: false },
      services: { count: 1 },
    },
    backup: { to: 's3://backups/rail', endpoint: `http://${providers}:8333`, credentialsFrom: '/secrets/s3' },
    config: {
      services: {
        payments: { provider: 'sandbox' },
        bank: { address: `http://${providers}:7600`, secret: '/secrets/bank.secret' },
      },
    },
  };
  await step('a railway with a backup in S3', async () => {
    await space.run(`node dist/src/cli/main.js cert backup --dir ${kept}/keys
      cd ${kept}; echo rail:test > keys/s3; echo ${BANK_SECRET} > keys/bank.secret`);
    await prepare(space, kept, providers);
    await space.install(`${SAMPLE} --values <(echo ${shellWord(JSON.stringify(values))}) --wait`);
    await space.run(`cd ${kept}; ${SAVE_SECRETS}; helm get values ${RELEASE} -o yaml > rail-values.yaml`);
  });
  const buyers = await space.startBuyers();
  await step('sales that the backup has', () => sell(space, buyers, 10));
  const seen = await buyers<Books['seen']>({ do: 'remember', seen: [] });
  await untilBackedUp(space);
  await stopBackup(space);
  await step('sales that the backup lacks', () => sell(space, buyers, 2));
  await step('status reports the stopped backup', async () => {
    await space.waitFor('the problem', async () =>
      (await space.run('railkv status -o json || true')).includes('backup-behind'),
    );
  });
  return seen;
}

async function restoreAndSell(
  space: Namespace,
  step: Step,
  kept: string,
  providers: string,
  seen: Books['seen'],
): Promise<void> {
  const startMs = performance.now();
  await step('a restore in a new namespace', async () => {
    await prepare(space, kept, providers);
    await space.run(`kubectl create -f ${kept}/rail-secrets.yaml
      helm install ${RELEASE} ${CHART} --values ${kept}/rail-values.yaml ${restoring({ backup: true })}`);
    await space.ready(3);
    assert.match(await space.run(RESTORE_LOG), /audited: every replica/);
  });
  await step('the sale stays stopped', async () => {
    await space.waitFor('the refusal', async () =>
      /SALE_CLOSED/.test(await space.run(`${BUY} P1 2>&1 || true`)),
    );
  });
  await step('a reconciliation, and the first sale', async () => {
    const [, former] = /of cluster (\S+), saved/.exec(await space.run(RESTORE_LOG)) ?? [];
    await space.run(`railkv payments reconcile --former-gone ${former} --yes`);
    assert.match(await space.waitFor('a ticket', () => space.run(`${BUY} P2`)), /^sold +CNY/);
    return `${Math.round((performance.now() - startMs) / 1_000)} s after the first command`;
  });
  const buyers = await space.startBuyers();
  await buyers({ do: 'remember', seen });
  await step('an upgrade with the same values restores nothing', async () => {
    const sold = await sell(space, buyers, 3);
    await withoutRestart(space, () => space.upgrade('--wait --wait-for-jobs'));
    assert.match(await space.run(RESTORE_LOG), /no node is waiting/);
    return sold;
  });
  await step('the audit', async () => {
    const [checked, ...faults] = await buyers<string[]>({ do: 'audit', secret: BANK_SECRET });
    assert.deepEqual(faults, []);
    await space.run('railkv status');
    return `${checked} agree`;
  });
}

export async function restore(outside: Namespace, step: Step): Promise<void> {
  const kept = mkdtempSync(join(tmpdir(), 'railkv-kept-'));
  const providers = await startProviders(outside);
  const [lost, next] = [new Namespace(outside.target), new Namespace(outside.target)];
  let seen: Books['seen'] = [];
  await lost.use(async () => {
    seen = await sellAndLose(lost, step, kept, providers);
  });
  await step('the loss of the namespace with its volumes', async () => {
    await lost.run(`kubectl wait --for delete namespace/${lost.name} --timeout 5m`);
  });
  await next.use(() => restoreAndSell(next, step, kept, providers, seen));
  rmSync(kept, { recursive: true });
}

/** Goes back in time in the same namespace, from a backup on a claim and from a snapshot. */
export async function rewind(space: Namespace, step: Step): Promise<void> {
  const values = `${SMALL},noBackup=false,backup.claim=backup,secretFiles=railway-keys`;
  const expectValue = async (value: string): Promise<void> => {
    await space.ready(3);
    assert.equal((await space.waitFor('the key', () => space.run('railkv kv get greeting'))).trim(), value);
  };
  const uninstall = (): Promise<string> =>
    space.run(`helm uninstall ${RELEASE} --wait
      kubectl delete pvc --selector app.kubernetes.io/instance=${RELEASE},app.kubernetes.io/component=node`);
  let before = '';
  await step('a mistake after a snapshot and a point', async () => {
    for (const name of ['backup', 'snapshots']) {
      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
      const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
      await space.run(`kubectl create -f - <<< ${shellWord(JSON.stringify(claim))}`);
    }
    await space.run(`keys=$(mktemp -d); node dist/src/cli/main.js cert backup --dir $keys
      kubectl create secret generic railway-keys --from-file $keys; rm -r $keys`);
    await space.install(`${values} --wait`);
    const volumes = [{ name: 'to', persistentVolumeClaim: { claimName: 'snapshots' } }];
    await idlePod(space, 'copy', { volumes }, { volumeMounts: [{ name: 'to', mountPath: '/to' }] });
    await space.run(`railkv kv put greeting saved; railkv snapshot save /tmp/monday
      kubectl exec deploy/${RELEASE}-admin -- tar -c -C /tmp monday | kubectl exec -i copy -- tar -x -C /to
      kubectl delete pod copy; railkv kv put greeting right`);
    await untilBackedUp(space);
    before = new Date().toISOString();
    await space.run('railkv kv put greeting wrong');
    await untilBackedUp(space);
  });
  await step('a restore over volumes with data is refused', async () => {
    await assert.rejects(space.upgrade(restoring({ backup: true })), /ALREADY_EXISTS/);
    await expectValue('wrong');
  });
  await step("a time that the backup lacks is named in the nodes' logs", async () => {
    await uninstall();
    await space.install(`${values} ${restoring({ backup: true, to: '2020-01-01T00:00:00Z' })}`);
    await space.waitFor('the error', async () =>
      (await space.run(`kubectl logs ${RELEASE}-0 -c volume`)).includes('outside its retention'),
    );
  });
  await step('a restore to the corrected time, whose Job is killed', async () => {
    await space.upgrade(`--set restore.to=${before}`);
    const record = `kubectl get secret ${RELEASE}-record -o jsonpath='{.data.record\\.json}' | base64 -d`;
    await space.waitFor('the restored data', async () => (await space.run(record)).includes('"prepared"'));
    await space.run(`kubectl delete pod ${RESTORE_PODS} --force`);
    await expectValue('right');
  });
  await step('a restore of the snapshot, with a volume for its temporary data', async () => {
    await uninstall();
    const snapshot = { claim: 'snapshots', folder: 'monday' };
    await space.install(`${values} ${restoring({ snapshot, scratchSize: '1Gi' })} --wait`);
    await expectValue('saved');
    await withoutRestart(space, () => space.upgrade(`${END_RESTORE} --wait`));
    assert.equal(await space.run(`kubectl get jobs ${RESTORE_PODS} -o name`), '');
  });
}
