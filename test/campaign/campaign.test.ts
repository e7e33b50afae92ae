/** Runs the campaign's command with small jobs in a repository of its own. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { projectRoot } from '../cluster/project-root.js';
import { PARTS } from '../kubernetes/parts.js';
import { readPage } from '../markdown.js';
import { projectFiles } from '../project-files.js';
import { ALIASES, SCENES } from '../rig/scenes/all.js';
import { MEASUREMENTS } from '../rig/scenes/measure.js';
import { codeCommitOf, historyOf, runJobs } from './campaign.js';
import { type Job, jobsFor, jobsOf } from './jobs.js';
import { Records } from './records.js';
import { rowsOf } from './table.js';

let root: string;

const git = (line: string) => execFileSync('git', line.split(' '), { cwd: root });
const commit = () =>
  git(
    '-c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -q --allow-empty -m change',
  );

function change(...paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    appendFileSync(join(root, path), 'a line\n');
  }
  git('add .');
  commit();
}

beforeEach(() => {
  root = join(mkdtempSync(join(tmpdir(), 'railkv-campaign-')), 'checkout');
  mkdirSync(root);
  git('init -q');
  commit();
});

function campaign(jobs: Record<string, string>, ...args: string[]) {
  writeFileSync(join(root, '../jobs.yaml'), JSON.stringify(jobs));
  const main = join(projectRoot, 'dist/test/campaign/main.js');
  const line = [main, 'extra', '--extra', '../jobs.yaml', '--records', '../records', ...args];
  return spawnSync(process.execPath, line, { cwd: root, encoding: 'utf8' });
}

const records = () => new Records(join(root, '../records'));

async function resultsOf(jobs: Job[], limitMs = 600_000): Promise<string[]> {
  const history = historyOf(root, 'HEAD');
  await runJobs({ root, commit: history.commit, records: records(), limitMs, progress: () => {} }, jobs);
  return rowsOf(jobs, records(), history).map(({ result, last }) => last?.failure ?? result);
}

it('continues after an interruption, and shows earlier failures and the results of earlier commits', () => {
  const first = 'echo ran >> ../count';
  const interrupt =
    'until grep -qw $$ ../records/running.pid; do sleep 0.05; done; kill -INT $PPID; sleep 600';
  const interrupted = campaign({ first, second: 'false | cat', third: interrupt });
  expect(interrupted.stdout).toMatch(/first +passed.*second +failed .*exit code 1.*third +not run/s);
  expect(interrupted.status).toBe(130);

  const jobs = { first, second: 'true', third: 'true' };
  const continued = campaign(jobs);
  expect(continued.stdout).toMatch(/second +passed .* earlier failures on the same code: 1\n/);
  expect(continued.status).toBe(0);

  change('src/a.ts');
  const later = campaign(jobs, '--status');
  expect(later.stdout).toMatch(/first +not run +\d+ +passed on [0-9a-f]{8}\n/);
  expect([later.status, campaign(jobs, '--accept-earlier').status]).toEqual([1, 0]);
  expect(readFileSync(join(root, '../count'), 'utf8')).toBe('ran\n');
});

it('keeps passes and failures after a change to documents alone', () => {
  const jobs = { good: 'echo ran >> ../count', flaky: 'test -e ../mended' };
  campaign(jobs);
  change('README.md', 'docs/für später.md', 'docs/images/shop.webp', 'src/raft/README.md');
  expect(campaign(jobs, '--status').stdout).toMatch(/good +passed +\d+ +ran on [0-9a-f]{8}.*flaky +failed/s);

  writeFileSync(join(root, '../mended'), '');
  const { stdout, status } = campaign(jobs);
  expect(stdout).toMatch(/flaky +passed .* earlier failures on the same code: 1\n/);
  expect([status, readFileSync(join(root, '../count'), 'utf8')]).toEqual([0, 'ran\n']);
});

it.each([
  [['docs/other.md'], ['passed', 'passed']],
  [['docs/deploy.md'], ['not run', 'passed']],
  [['docs/openapi.json'], ['not run', 'not run']],
  [
    ['src/a.ts', 'docs/other.md'],
    ['not run', 'not run'],
  ],
])('after commits of %j, a job that runs docs/deploy.md and another job are %j', async (paths, results) => {
  const jobs = [
    { name: 'reader', command: 'true', pages: ['docs/deploy.md'] },
    { name: 'other', command: 'true' },
  ];
  await resultsOf(jobs);
  for (const path of paths) change(path);
  expect(rowsOf(jobs, records(), historyOf(root, 'HEAD')).map(({ result }) => result)).toEqual(results);
});

it('draws new seeds only after a change of code', () => {
  const commands = () =>
    jobsOf(codeCommitOf(root, historyOf(root, 'HEAD')), {}).map(({ command }) => command);
  change('src/a.ts');
  const before = commands();
  change('README.md', 'docs/deploy.md', 'docs/images/shop.webp', 'src/raft/README.md');
  expect(commands()).toEqual(before);
  change('docs/openapi.json');
  expect(commands()).not.toEqual(before);
});

it.each([
  ['tests/node', /^test\/(node|security)\//],
  ['tests/cluster', /^test\/(cluster\/|portability)|^examples\//],
  ['tests/web', /^test\/web\//],
  ['tests/bench', /^bench\//],
  ['sim/nodes', /^test\/sim\/(?!.*\.test\.ts)/],
  ['fuzz', /^test\/fuzz\//],
  ['demo/storm', /^test\/rig\//],
  ['hosts', /^test\/hosts\//],
  ['containers', /^test\/containers\//],
  ['kubernetes/sale', /^test\/kubernetes\//],
  ['python-failover', /^test\/(history\/|cluster\/grpc-examples)/],
])('lists every page that the source of %s names as a path', (name, folder) => {
  const named = projectFiles()
    .filter((path) => path.endsWith('.ts') && folder.test(path))
    .flatMap((path) => readPage(path).match(/(?<='(\.\.\/)*)(docs\/[\w/-]+|[A-Z]+)\.md(?=')/g) ?? []);
  const { pages = [] } = jobsOf('1234567', {}).find((job) => `${job.name}/`.startsWith(`${name}/`))!;
  expect(named.filter((page) => !pages.includes(page))).toEqual([]);
  expect(projectFiles()).toEqual(expect.arrayContaining([...pages]));
});

it('repeats a job that has passed if its command has changed, with records inside the checkout', () => {
  const codes = ['true', 'false'].map((edited) => campaign({ edited }, '--records', 'inside').status);
  expect(codes).toEqual([0, 1]);
});

it("lets the children of an interrupted job's shell clean up", () => {
  const started = 'until grep -qw $0 ../records/running.pid; do sleep 0.05; done';
  const child = `trap "sleep 0.1; echo yes > ../cleaned; exit" TERM; ${started}; kill -INT $1; while :; do sleep 0.05; done`;
  expect(campaign({ nested: `bash -c '${child}' $$ $PPID; true` }).status).toBe(130);
  expect(readFileSync(join(root, '../cleaned'), 'utf8')).toBe('yes\n');
});

it('names a corrupt result and an unusable folder', () => {
  records().prepare('abc');
  const path = join(records().folder, 'abc/empty.json');
  writeFileSync(path, '');
  expect(() => records().read(['abc'])).toThrow(`cannot read ${path}`);
  expect(() => new Records(path).prepare('abc')).toThrow('--records');
});

it('passes a control run only if it fails for its own reason', async () => {
  const commands = ['echo lost; exit 1', 'echo lost', 'echo crashed; exit 1'];
  const jobs = commands.map((command, at) => ({ name: `control-${at}`, command, mustReport: /lost/ }));
  const missed = 'the planted fault was not reported';
  expect(await resultsOf(jobs)).toEqual(['passed', missed, missed]);
});

it('fails a job that hangs, and does not run one that lacks an option', async () => {
  const jobs = [
    { name: 'hangs', command: 'sleep 600' },
    { name: 'upgrade', command: 'true', lacks: '--older' },
  ];
  expect(await resultsOf(jobs, 1)).toEqual(['timed out', 'not run']);
});

it('records no result if the checkout changes during a job', async () => {
  await expect(resultsOf([{ name: 'edits', command: 'touch new.ts' }])).rejects.toThrow(/differs.*new\.ts/s);
  expect(records().read(historyOf(root, 'HEAD').commits)).toEqual([]);
});

it('does not start beside another campaign', async () => {
  mkdirSync(records().folder);
  writeFileSync(join(records().folder, 'running.pid'), String(process.ppid));
  await expect(resultsOf([{ name: 'any', command: 'true' }])).rejects.toThrow('is still running');
});

it('selects the jobs that concern the changed folders', () => {
  const jobs = jobsOf('1234567', {});
  const namesFor = (file: string): string[] => jobsFor(jobs, [file]).map(({ name }) => name);
  expect(namesFor('src/raft/step.ts')).toEqual(expect.arrayContaining(['sim/core', 'demo/five-nodes']));
  expect(namesFor('src/raft/step.ts')).not.toContain('tests/web');
  expect(namesFor('docs/deploy.md')).toEqual(['fuzz', 'hosts']);
  expect(namesFor('src/raft/README.md')).toEqual([]);
  const folders = readdirSync(join(projectRoot, 'src')).map((folder) => `src/${folder}/`);
  const paths = jobs.filter(({ name }) => name !== 'sim/planted').flatMap((job) => job.paths ?? []);
  expect(folders.filter((folder) => !paths.some((path) => path.startsWith(folder)))).toEqual([]);
});

it('has a job for every long test', () => {
  const listed = execFileSync('npx', ['vitest', 'list', '--project', 'long', '--filesOnly'], {
    cwd: projectRoot,
  });
  const files = String(listed).match(/\S+\.test\.ts/g) ?? [];
  const filters = jobsOf('1234567', {}).flatMap(
    ({ command }) => /--project long (.*)/.exec(command)?.[1]?.split(' ') ?? [],
  );
  expect(files.length).toBeGreaterThan(50);
  expect(files.filter((file) => !filters.some((filter) => file.startsWith(filter)))).toEqual([]);
});

it('plays every scene that CI does not play, except for those that need an older release or only measure', () => {
  const words = [
    ...jobsOf('1234567', {}).flatMap(
      ({ command }) => /rig\/main\.js (.*)/.exec(command)?.[1]?.split(' ') ?? [],
    ),
    ...(readPage('test/rig/scenes.test.ts').match(/(?<=['`])[a-z-]+/g) ?? []),
  ];
  const played = words.flatMap((word) => ALIASES[word] ?? word);
  // The scene power-cut has the steps of kill-all.
  const excused = ['kill-all', 'one-stop', 'rough-stop', ...MEASUREMENTS.map(({ name }) => name)];
  const names = SCENES.map(({ name }) => name);
  expect(names.filter((name) => !played.includes(name) && !excused.includes(name))).toEqual([]);
});

it('has a job for every part of the Kubernetes test', () => {
  const names = jobsOf('1234567', {}).flatMap(({ name }) => /^kubernetes\/(.*)/.exec(name)?.[1] ?? []);
  expect(names).toEqual(Object.keys(PARTS));
});
