/** Checks that every link in the Markdown pages, and every one that a release prints, leads to a file, and to a heading if it names one. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { projectRoot } from './cluster/project-root.js';
import { readPage, withoutCodeBlocks } from './markdown.js';
import { projectFiles } from './project-files.js';

const pages = projectFiles().filter((path) => path.endsWith('.md'));

/** Returns the anchors that GitHub gives a page: one for each heading, numbered if it repeats, and the explicit ones. */
function anchorsOf(page: string): Set<string> {
  const prose = withoutCodeBlocks(page);
  const anchors = new Set<string>();
  for (const [, heading = ''] of prose.matchAll(/^#+ (.*)$/gm)) {
    const slug = heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let repeat = 1; anchors.has(anchor); repeat += 1) anchor = `${slug}-${repeat}`;
    anchors.add(anchor);
  }
  for (const [, id = ''] of prose.matchAll(/<a id="([^"]+)"/g)) anchors.add(id);
  return anchors;
}

function relativeLinks(page: string): string[] {
  return [...withoutCodeBlocks(page).matchAll(/\]\(([^\s)]+)\)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target));
}

it('derives anchors from headings as GitHub does', () => {
  const page = '# Retries and SOLD_OUT\n## `a.b`, c\n## Twice\n## Twice\n```sh\n# a comment\n```\n';
  expect([...anchorsOf(page)]).toEqual(['retries-and-sold_out', 'ab-c', 'twice', 'twice-1']);
});

it('finds the target of every relative link in the Markdown pages', () => {
  const anchors = new Map(pages.map((path) => [path, anchorsOf(readPage(path))]));
  const links = pages.flatMap((path) => relativeLinks(readPage(path)).map((link) => ({ path, link })));
  const broken = links.filter(({ path, link }) => {
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? path : join(dirname(path), decodeURIComponent(file));
    if (anchor === undefined) return !existsSync(join(projectRoot, target));
    return anchors.get(target)?.has(anchor) !== true;
  });
  expect(links.length).toBeGreaterThan(100);
  expect(broken.map(({ path, link }) => `${path}: ${link}`)).toEqual([]);
});

/** The links that releases 0.8 and 0.9 print. Their messages, alerts and unit files stay in use after an upgrade, so the list never shrinks. */
const PRINTED_BY_RELEASES = [
  'archive.md',
  'backup.md',
  'backup.md#restoring',
  'cli.md',
  'configuration.md',
  'configuration.md#file-descriptors',
  'containers.md',
  'deploy.md',
  'errors.md',
  'fares.md',
  'fares.md#reduced-fares',
  'grpc.md',
  'http.md',
  'journeys.md',
  'kubernetes.md',
  'kubernetes.md#after-the-loss-of-a-volume',
  'kubernetes.md#backing-up-the-secrets',
  'kubernetes.md#uninstalling',
  'metrics.md',
  'notifications.md',
  'operations.md',
  'operations.md#a-full-cluster',
  'operations.md#a-node-that-half-works',
  'operations.md#a-reverted-disk',
  'operations.md#after-a-recovery-with-an-older-release',
  'operations.md#diverged-replicas',
  'operations.md#lost-quorum',
  'operations.md#recovering-from-disk-images',
  'operations.md#services',
  'order-rules.md',
  'orders.md',
  'overload.md',
  'payment-providers.md',
  'payments.md',
  'reference/cli-json.md',
  'reference/orders.md',
  'reference/payments.md#the-sandbox-bank',
  'reference/security.md',
  'running.md',
  'security.md',
  'security.md#rotating-certificates-and-cas',
  'security.md#using-your-own-ca',
  'security.md#withdrawing-access',
  'sizing.md',
  'sizing.md#memory',
  'staff.md',
  'timetables.md',
  'waiting-room.md',
  'web.md',
];

const PRINTING =
  /^(cluster|compose)\.yaml$|^(deploy|proto|examples)\/|^src\/(?!.*(\.test\.|\/testing\/)).*\.ts$/;

const printedLinksIn = (text: string): string[] => text.match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [];

/** Returns the page or the section that a link names, or an empty text if it does not exist. */
function textAt(link: string): string {
  const [path = '', anchor] = link.split('#');
  if (!pages.includes(path)) return '';
  const page = readPage(path);
  if (anchor === undefined) return page;
  const isTarget = (section: string): boolean =>
    anchorsOf(section.slice(0, section.indexOf('\n'))).has(anchor);
  return page.split(/^(?=#{2,} )/m).find(isTarget) ?? '';
}

/** Returns the link that a section passes on to, if that is its only link and names the same heading on another page. */
function forwardedLink(link: string): string | undefined {
  const [path = '', anchor] = link.split('#');
  const [only, ...others] = relativeLinks(textAt(link));
  return others.length === 0 && only?.endsWith(`.md#${anchor}`) ? join(dirname(path), only) : undefined;
}

/** A section that only forwards its reader to another one does not count, so the target must have text of its own. */
const leadsToSubject = (link: string): boolean =>
  forwardedLink(link) === undefined && textAt(link).split(/\s+/).length >= 30;

it('notices a printed link whose page or heading is missing, or only forwards its reader', () => {
  const message =
    'see docs/gone.md, docs/operations.md#gone, docs/operations.md#lost-quorum or docs/disasters.md#lost-quorum.';
  expect(printedLinksIn(message).map(leadsToSubject)).toEqual([false, false, false, true]);
});

it('finds the subject of every link in the messages, help, alerts and files of this release', () => {
  const files = projectFiles().filter((path) => PRINTING.test(path));
  const printed = new Set(files.flatMap((path) => printedLinksIn(readPage(path))));
  expect(printed.size).toBeGreaterThan(30);
  expect([...printed].filter((link) => !leadsToSubject(link))).toEqual([]);
});

it('finds the subject of every link that an earlier release prints, directly or through one pointer', () => {
  const links = PRINTED_BY_RELEASES.map((link) => `docs/${link}`);
  expect(links.filter((link) => !leadsToSubject(forwardedLink(link) ?? link))).toEqual([]);
});

it('lists every page of the manual in its index', () => {
  const listed = relativeLinks(readPage('docs/README.md')).map((link) => join('docs', link.split('#')[0]!));
  const manual = pages.filter((path) => path.startsWith('docs/') && path !== 'docs/README.md');
  expect(manual.filter((path) => !listed.includes(path))).toEqual([]);
});
