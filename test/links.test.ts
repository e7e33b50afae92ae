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

/** A section that only forwards its reader to another one does not count, so the target must have text of its own. */
const leadsToSubject = (link: string): boolean => textAt(link).split(/\s+/).length >= 30;

it('notices a printed link whose page or heading is missing', () => {
  const message = 'see docs/gone.md, docs/operations.md#gone or docs/disasters.md#lost-quorum.';
  expect(printedLinksIn(message).map(leadsToSubject)).toEqual([false, false, true]);
});

it('finds the subject of every link in the messages, help, alerts and files of this release', () => {
  const files = projectFiles().filter((path) => PRINTING.test(path));
  const printed = new Set(files.flatMap((path) => printedLinksIn(readPage(path))));
  expect(printed.size).toBeGreaterThan(30);
  expect([...printed].filter((link) => !leadsToSubject(link))).toEqual([]);
});

it('lists every page of the manual in its index', () => {
  const listed = relativeLinks(readPage('docs/README.md')).map((link) => join('docs', link.split('#')[0]!));
  const manual = pages.filter((path) => path.startsWith('docs/') && path !== 'docs/README.md');
  expect(manual.filter((path) => !listed.includes(path))).toEqual([]);
});
