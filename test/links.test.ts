/** Checks that every relative link in the Markdown pages leads to a file, and to a heading if it names one. */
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
