/** Lints and renders the Helm chart. `npm run kubernetes` installs it. */
import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { runWith } from '../src/cli/testing/fakes.js';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import type { SecretFiles } from '../src/ops/launch/kubernetes/api.js';
import { prepareRelease } from '../src/ops/launch/kubernetes/prepare-release.js';
import { readRelease } from '../src/ops/launch/kubernetes/release.js';
import { projectRoot } from './cluster/project-root.js';
import { lacksProgram } from './prerequisites.js';

const IMAGE = ['--set', 'image.repository=localhost/railkv,image.tag=a'];
const SAMPLE = ['--values', 'deploy/chart/sample-values.yaml'];
const BACKUP = [
  '--set',
  'noBackup=false,backup.claim=a,archive.claim=b,archive.copyClaim=c,secretFiles=keys',
];
const EVERYTHING = [
  ...SAMPLE,
  ...BACKUP,
  ...[
    '--set',
    'ingress.enabled=true,prometheus.enabled=true',
    '--set-file',
    'prometheus.rules=deploy/alerts.yaml',
  ],
  ...['--set', 'config.web.publicUrl=https://tickets.example.com,config.web.trustedProxies={10.0.0.0/8}'],
];

type Rendered = ReturnType<typeof parse>;

const helm = (...args: string[]) =>
  execFileSync('helm', args, { cwd: projectRoot, encoding: 'utf8', stdio: 'pipe' });
const render = (...args: string[]): Rendered[] =>
  parseAllDocuments(helm('template', 'rail', 'deploy/chart', ...IMAGE, ...args)).flatMap(
    (each) => each.toJS() ?? [],
  );
const named = (objects: Rendered[], kind: string) =>
  objects
    .filter((each) => each.kind === kind)
    .map((each) => each.metadata.name)
    .sort();
const nodesOf = (objects: Rendered[]) =>
  objects.find(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'rail');

describe.skipIf(lacksProgram('command -v helm'))('the Helm chart', () => {
  it.each([[[]], [SAMPLE], [EVERYTHING]])('passes helm lint with %j', (values) => {
    expect(helm('lint', '--strict', 'deploy/chart', ...IMAGE, ...values)).toContain('0 chart(s) failed');
  });

  it('runs three nodes on separate machines, and the console, with the image alone', () => {
    const objects = render();
    expect(named(objects, 'StatefulSet')).toEqual(['rail']);
    expect(named(objects, 'Deployment')).toEqual(['rail-admin', 'rail-console', 'rail-rollout']);
    const { replicas, template } = nodesOf(objects).spec;
    expect(replicas).toBe(3);
    expect(
      template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution,
    ).toHaveLength(1);
  });

  it('uses the rollout probe only for readiness, which takes no node or service process out of DNS', () => {
    const objects = render(...SAMPLE);
    const [node] = nodesOf(objects).spec.template.spec.containers;
    const paths = [node.readinessProbe, node.startupProbe, node.livenessProbe].map(
      ({ httpGet }) => httpGet.path,
    );
    expect(paths).toEqual(['/rolloutz', '/healthz', '/healthz']);
    const headless = objects.filter(
      ({ spec }) => spec?.clusterIP === 'None' && spec.publishNotReadyAddresses,
    );
    expect(named(headless, 'Service')).toEqual(['rail', 'rail-services']);
  });

  it('renders no Secret, and lets only the rollout delete anything, namely the pods of the nodes', () => {
    const objects = render(...EVERYTHING);
    expect(named(objects, 'Secret')).toEqual([]);
    const deleting = objects.filter(({ rules }) =>
      rules?.some(({ verbs }: Rendered) => verbs.includes('delete')),
    );
    expect(named(deleting, 'Role')).toEqual(['rail-rollout']);
    expect(deleting[0].rules).toMatchObject([
      { resources: ['statefulsets'], resourceNames: ['rail'], verbs: ['get'] },
      { resources: ['pods'], resourceNames: ['rail-0', 'rail-1', 'rail-2'], verbs: ['get', 'delete'] },
    ]);
    for (const kind of ['Ingress', 'PodMonitor', 'PrometheusRule'])
      expect(named(objects, kind)).toEqual(['rail']);
  });

  it('lets the Job delete only the pods of lost nodes', () => {
    const objects = render('--set', 'nodes.lost={n2-2,n10}', '--show-only', 'templates/hooks.yaml');
    const rules = objects.flatMap(({ rules = [] }) => rules);
    const deleting = rules.filter(({ verbs }) => verbs.includes('delete'));
    expect(deleting.flatMap(({ resourceNames }) => resourceNames)).toEqual(['rail-1', 'rail-9']);
  });

  it('runs the backup and the archive job on their claims', () => {
    const objects = render(...BACKUP);
    const claimsOf = (name: string) => {
      const { spec } = objects.find(({ metadata, spec }) => metadata.name === name && spec);
      const { volumes } = (spec.jobTemplate?.spec ?? spec).template.spec;
      return volumes.flatMap((each: Rendered) => each.persistentVolumeClaim?.claimName ?? []);
    };
    expect([claimsOf('rail-backup'), claimsOf('rail-archive')]).toEqual([['a'], ['b', 'c']]);
    expect(() => render('--set', 'backup.keep=1d')).toThrow(/backup.claim/);
    expect(() => render('--set', 'archive.claim=b')).toThrow(/archive.copyClaim/);
  });

  it('mounts the archive in the admin pod only on request', () => {
    const admin = (...values: string[]) =>
      JSON.stringify(render(...BACKUP, ...values).filter(({ metadata }) => metadata.name === 'rail-admin'));
    expect(admin()).not.toContain('claimName');
    expect(admin('--set', 'archive.mountInAdmin=true')).toContain('"claimName":"b"');
  });

  it("gives every periodic job a deadline, and runs the archive job in the railway's time zone", () => {
    const objects = render(...BACKUP, '--set', 'archive.timeZone=Asia/Shanghai');
    const withDeadline = { jobTemplate: { spec: { activeDeadlineSeconds: expect.any(Number) } } };
    expect(objects.filter(({ kind }) => kind === 'CronJob').map(({ spec }) => spec)).toMatchObject([
      { ...withDeadline, timeZone: 'Asia/Shanghai' },
      withDeadline,
    ]);
  });

  it("restores without changing the nodes' pods, and stops once the source is empty", () => {
    const access = 'backup.caFile=/files/ca.crt,backup.accountAnnotations.role=rail';
    const restoring = (values: string) => render(...BACKUP, '--set', `${access},${values}`);
    const objects = restoring('restore.backup=true,restore.to=,restore.point=7');
    const { containers, volumes, affinity } = objects.find(
      ({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('rail-restore-'),
    ).spec.template.spec;
    expect(readRelease(containers[0].env[0].value).restore).toEqual({ point: 7 });
    expect(containers[0].env[1]).toEqual({ name: 'NODE_EXTRA_CA_CERTS', value: '/files/ca.crt' });
    expect(volumes).toContainEqual({ name: 'continuous', persistentVolumeClaim: { claimName: 'a' } });
    expect(JSON.stringify(affinity.podAffinity)).toContain('"app.kubernetes.io/component":"backup"');
    const annotated = objects.filter(({ metadata }) => metadata.annotations?.role === 'rail');
    expect(named(annotated, 'ServiceAccount')).toEqual(['rail-backup', 'rail-restore']);
    expect(JSON.stringify(objects.find(({ metadata }) => metadata.name === 'rail-admin'))).toContain(
      '"claimName":"b"',
    );
    const ended = restoring('restore.backup=false,restore.snapshot.claim=,restore.point=7');
    expect(ended).toEqual(render(...BACKUP, '--set', access));
    expect(nodesOf(objects)).toEqual(nodesOf(ended));
  });

  it.each([
    ['restore.point=7', /needs either/],
    ['restore.backup=true,restore.snapshot.claim=s', /contradicts/],
    ['restore.backup=true,restore.point=7,restore.to=2026-12-01T08:00:30Z', /contradicts/],
    ['restore.snapshot.claim=s,restore.point=7', /only one point/],
  ])('refuses %s', (values, message) => {
    expect(() => render(...BACKUP, '--set', values)).toThrow(message);
  });

  it('gives Argo CD one preparing Job at a time, and shows it the values that only hooks use', () => {
    const weights = render().flatMap(({ kind, metadata }) =>
      kind === 'Job' ? metadata.annotations['helm.sh/hook-weight'] : [],
    );
    expect(weights.toSorted()).toEqual(['0', '1']);
    for (const value of ['nodes.lost={n2}', 'certificates.renew=true'])
      expect(render('--no-hooks', '--set', value)).not.toEqual(render('--no-hooks'));
  });

  it.each([
    ['1.33.4', 40],
    ['1.34.3', 0],
  ])('delays the readiness of the services on Kubernetes %s by %i s', (version, seconds) => {
    const services = render(...SAMPLE, '--kube-version', version).find(
      ({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'rail-services',
    );
    expect(services.spec.template.spec.containers[0].readinessProbe.initialDelaySeconds).toBe(seconds);
  });

  it('has values that its Job accepts, and keeps the TLS of the console beside an Ingress', async () => {
    const work = temporaryFolder();
    await runWith(['cert', 'backup', '--dir', work]);
    const [job] = render(...EVERYTHING, '--set', 'ipv6=true').filter(({ kind }) => kind === 'Job');
    const text = job.spec.template.spec.containers[0].env[0].value;
    expect(text).not.toContain('0.0.0.0:');
    const secrets = new Map<string, SecretFiles>();
    await prepareRelease({
      api: {
        secret: async () => undefined,
        claims: async () => [],
        writeSecret: async (name: string, files: SecretFiles) => Boolean(secrets.set(name, files)),
      } as never,
      release: readRelease(text.replaceAll('/opt/railkv', projectRoot).replaceAll('/secrets', work)),
      work: temporaryFolder(),
      launcher: {} as never,
      deploy: {
        ...{ packageRoot: projectRoot, version: '0', checkContents: async () => {} },
        validity: { nowMs: Date.now(), lengthMs: 365 * 86_400_000 },
      },
    });
    const file = (kind: string, name: string) => String(secrets.get(`rail-${kind}`)?.[`${kind}__${name}`]);
    const certOf = (kind: string) => parse(file(kind, 'cluster.yaml')).web.cert;
    expect([certOf('console'), certOf('shop')]).toEqual([expect.any(String), undefined]);
    expect(parse(file('backup', 'cluster.yaml')).backup).toEqual({
      to: '/var/backups/railkv/continuous',
      keyFrom: 'secrets/backup.keyFrom',
    });
    expect(file('archive', 'jobs.env')).toContain('--cert certs/jobs-archive.crt');
  });

  it('restarts no node for a new node, a replacement or a renewal', () => {
    const changed = render('--set', 'nodes.count=5,nodes.lost={n2},certificates.renew=true');
    expect(nodesOf(changed).spec.template).toEqual(nodesOf(render()).spec.template);
  });

  it('lets every other pod, including the Jobs, run on tainted machines', () => {
    const objects = render(
      ...SAMPLE,
      '--set',
      'others.tolerations[0].key=rail,others.nodeSelector.pool=rail',
    );
    const others = objects.filter((each) => each.spec?.template && each !== nodesOf(objects));
    expect(named(others, 'Job')).toHaveLength(3);
    for (const { spec } of others)
      expect(spec.template.spec).toMatchObject({
        tolerations: [{ key: 'rail' }],
        nodeSelector: { pool: 'rail' },
      });
  });

  it('keeps a numeric namespace a string', () => {
    const subjects = render('--namespace', '2027').flatMap(({ subjects = [] }) => subjects);
    expect(subjects.map(({ namespace }) => namespace)).toEqual(['2027', '2027', '2027', '2027']);
  });

  it.each(['rail.prod', '1rail', 'on', 'a'.repeat(41)])('refuses the release name %s', (name) => {
    expect(() => helm('template', name, 'deploy/chart', ...IMAGE)).toThrow(/name of the release/);
  });

  it.each(['image.tag=', 'nodes.cuont=5', 'nodes.count=0'])('refuses %s', (value) => {
    expect(() => render('--set', value)).toThrow(/schema/);
  });
});
