/** The part that runs the backup and the CronJobs, and replaces a key in `secretFiles`. */
import assert from 'node:assert/strict';
import { shellWord } from '../../src/text/shell-word.js';
import type { Step } from '../step.js';
import { BUY, SAMPLE, withoutRestart } from './common-steps.js';
import { type Namespace, RELEASE } from './namespace.js';

const VALUES = [
  'noBackup=false,backup.claim=backup,archive.claim=archive,archive.copyClaim=archive-copy',
  'certificates.renew=true,services.count=1,secretFiles=keys',
  // No buyer has an address, so the services read this password but never dial the server.
  'config.services.mail.server=smtp://tickets@127.0.0.1:2525,config.services.mail.from=tickets@railway.example',
  'config.services.mail.passwordFrom=/secrets/mail',
].join(',');

/** Runs a CronJob once, and returns its log. */
async function runOnce(space: Namespace, name: string): Promise<string> {
  await space.run(`kubectl create job ${name} --from cronjob/${RELEASE}-${name}`);
  const { failed } = await space.waitFor(`the end of the Job ${name}`, async () => {
    const { status } = JSON.parse(await space.run(`kubectl get job ${name} -o json`));
    return (status.succeeded ?? status.failed) && (status as { failed?: number });
  });
  const log = await space.run(`kubectl logs job/${name}`);
  assert.ok(!failed, log);
  return log;
}

export async function jobs(space: Namespace, step: Step): Promise<void> {
  await step('an installation with a backup and an archive on claims', async () => {
    for (const name of ['backup', 'archive', 'archive-copy']) {
      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
      const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
      await space.run(`kubectl create -f - <<< ${shellWord(JSON.stringify(claim))}`);
    }
    await space.run(`keys=$(mktemp -d); trap 'rm -r "$keys"' EXIT
      node dist/src/cli/main.js cert backup --dir "$keys"
      kubectl create secret generic keys --from-file "$keys/backup.key" --from-literal mail=first-password`);
    await space.install(`${SAMPLE} --set ${VALUES} --wait`);
    await space.waitFor('a ticket', () => space.run(`${BUY} P1`));
    await space.waitFor('the backup in the status', async () =>
      /backup/i.test(await space.run('railkv status')),
    );
  });
  await step('the archive', async () => (await runOnce(space, 'archive')).trim());
  await step('the renewal', async () => {
    const certificate = (): Promise<string> =>
      space.run(`kubectl exec ${RELEASE}-1 -c node -- cat /etc/railkv/certs/n2.peer.crt`);
    const before = await certificate();
    await withoutRestart(space, async () => {
      await runOnce(space, 'renewal');
      await space.waitFor('the new certificate', async () => (await certificate()) !== before);
    });
  });
  await step('a replaced key, with which the services restart', async () => {
    const pod = `${RELEASE}-services-0`;
    const uid = (): Promise<string> => space.run(`kubectl get pod ${pod} -o jsonpath='{.metadata.uid}'`);
    const before = await uid();
    await space.run(`kubectl patch secret keys -p '{"stringData": {"mail": "second-password"}}'`);
    await withoutRestart(space, () => space.upgrade('--wait'));
    assert.notEqual(await uid(), before);
    assert.match(
      await space.run(`kubectl exec ${pod} -- sh -c 'cat /etc/railkv/secrets/*mail*'`),
      /^second-password/,
    );
    await space.waitFor('a ticket', () => space.run(`${BUY} P2`));
    await space.waitFor('a status without problems', () => space.run('railkv status'));
  });
}
