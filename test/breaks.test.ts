/** Checks that the changelog and the list of breaks agree. */
import { expect, it } from 'vitest';
import { BREAKS } from '../src/health/upgrade/breaks.js';
import { readPage } from './markdown.js';

it('the changelog has exactly the listed breaks, each with its gain and its step', () => {
  const [, section = ''] = /^### Breaks\n(.*?)^### /ms.exec(readPage('CHANGELOG.md')) ?? [];
  const plain = section.replaceAll(/^#### .*$/gm, '').replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
  const paragraphs = plain.split(/^- /m).slice(1);
  expect(paragraphs.map((text) => text.replaceAll(/\s+/g, ' ').trim()).sort()).toEqual(
    Object.values(BREAKS)
      .map(({ title, gain, step }) => `**${title}** ${gain} **Step:** ${step}`)
      .sort(),
  );
});

it('keeps the steps of 0.10, because a cluster below the floor rises to their level without their checks', () => {
  const [current = '', previous = ''] = readPage('CHANGELOG.md').split(/^## 0\.10\.0$/m);
  expect(current).toContain('[steps of 0.10](#0100)');
  expect(previous.match(/\*\*Step:\*\*/g)).toHaveLength(51);
});
