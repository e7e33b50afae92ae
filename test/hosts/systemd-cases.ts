/** The cases that run under a real systemd, with the units' sandboxing, restarts and journal. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { eventually } from '../eventually.js';
import { boot } from './containers.js';
import { containers, OLDER_CHECKOUT, pathOn, runOn } from './hosts.js';
import { followUpgrade } from './procedure-cases.js';
import { adminFile, awaitHealth, follow, railkv, redeploy, status, stepsOf } from './site.js';
import type { Case, Trial } from './trial.js';

const MACHINES = ['m1', 'm2', 'm3', 's1', 's2', 'w1'] as const;

/** @param base A root file system with systemd. */
export async function bootMachines(base: string, folder: string): Promise<void> {
  for (const host of MACHINES) {
    containers.set(host, await eventually(`systemd on ${host}`, boot(host, base, folder)));
    await eventually(`${host} to boot`, () => runOn(host, 'systemctl is-active basic.target'));
  }
}

export const UPGRADE_OLDER: Case = {
  name: 'upgrade-older',
  summary:
    'with --systemd, in place of deploy: --older is deployed by its own manual, and upgraded during a sale',
  steps: [
    async (trial) => {
      const heading = 'From empty machines to a paid ticket';
      const steps = stepsOf(heading, readFileSync(`${OLDER_CHECKOUT}/docs/deploy.md`, 'utf8'));
      await follow(
        steps.map(({ hosts, script }) => ({
          hosts,
          script: `export LAB_CHECKOUT=${OLDER_CHECKOUT}\n${script}`,
        })),
      );
      const version = async (): Promise<string> =>
        /level \d+, version \S+/.exec(await awaitHealth())?.[0] ?? 'mixed versions';
      const before = await version();
      await follow(stepsOf(heading).slice(0, 1));
      await followUpgrade(trial);
      const after = await version();
      trial.expect(after !== before && after.startsWith('level'), `the cluster has ${after}`);
      trial.note(`from ${before} to ${after}`);
    },
  ],
};

async function awaitProblem(kind: string, subject: string): Promise<void> {
  await eventually(
    `status to report ${kind}`,
    async () => (await status()).problems?.some((each) => each.kind === kind && each.subject === subject),
    1_000,
  );
}

async function awaitSuccess(job: string): Promise<void> {
  await eventually(
    `a success of the ${job} job`,
    async () => (await railkv('status')).includes(`${job} job on s2 last succeeded`),
    1_000,
  );
}

/** Adds a second service process to s2 and a secret that s2 lacks, and lets n3 listen on all addresses. */
async function changeFile(trial: Trial): Promise<void> {
  const file = adminFile('cluster.yaml')
    .replace('id: n3,', '$& listen: 0.0.0.0,')
    .replace('  gateways:', "    - { host: s2, client: '10.78.0.8:7411', http: '10.78.0.8:7412' }\n$&")
    .replace('fares: sample-fares', "$&, passengerKeyFrom: 'env:PASSENGER_KEY'");
  writeFileSync(
    pathOn('admin', 'home/cluster.yaml'),
    file.includes('archive:') ? file : `${file}  archive: { host: s2 }\n`,
  );
  const outcome = String(await redeploy(['m3', 's2']).catch(String));
  trial.expect(
    outcome.includes('variable that is not set'),
    `install.sh did not fail with the log: ${outcome}`,
  );
  await awaitProblem('service-missing', '10.78.0.8:7411');
  await runOn(
    's2',
    `echo PASSENGER_KEY=${adminFile('site/authority/passenger.key').trim()} > /etc/railkv/secrets.env`,
  );
  const again = await runOn('s2', 'sh railkv/install.sh 2>&1');
  trial.expect(again.includes('install.sh --restart'), `the pending restart was not reported: ${again}`);
  await runOn('m3', 'sh railkv/install.sh --restart; ss -Hltn | grep 0.0.0.0:7101');
  await awaitHealth();
}

async function runJobs(): Promise<void> {
  await awaitSuccess('timetable');
  await runOn('s2', 'systemctl start railkv-archive');
  await awaitSuccess('archive');
  // The snapshot fails until its folder is writable again. Only the delay of its retry is shortened.
  await runOn(
    's2',
    `mkdir /etc/systemd/system/railkv-snapshot.service.d
    printf '[Service]\\nRestartSec=3\\n' > /etc/systemd/system/railkv-snapshot.service.d/sooner.conf
    systemctl daemon-reload
    chmod 500 /var/backups/railkv/snapshots
    systemctl start --no-block railkv-snapshot
    until systemctl show railkv-snapshot | grep -q SubState=auto-restart; do sleep 0.5; done
    chmod 700 /var/backups/railkv/snapshots`,
  );
  await awaitSuccess('snapshot');
}

/** The backup is missed as soon as one node has its new folder. */
async function addBackup(): Promise<void> {
  await railkv('cert backup --dir keys');
  appendFileSync(
    pathOn('admin', 'home/cluster.yaml'),
    '  backup: { host: w1 }\nbackup: { to: /var/backups/railkv/continuous, keyFrom: keys/backup.key }\n',
  );
  await redeploy(['m1']);
  await awaitProblem('job-overdue', 'backup');
  await redeploy(['w1']);
  await eventually('a restore point', async () => (await railkv('status')).includes('restorable to'), 1_000);
}

export const SYSTEMD: Case = {
  name: 'systemd',
  summary:
    'with --systemd: a unit that cannot start is reported, the jobs retry and report, and a killed node returns',
  steps: [
    async (trial) => {
      await changeFile(trial);
      await runJobs();
      await addBackup();
      await runOn('m1', 'systemctl kill --signal=KILL railkv@n1');
      await eventually('a warning in the journal', () =>
        runOn('m2', `journalctl -p warning -o cat -u railkv@n2 | grep '^{"level":"warn"'`),
      );
      await awaitHealth();
      await trial.startLoad();
    },
  ],
};
