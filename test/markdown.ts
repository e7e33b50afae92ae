/** Splits a Markdown page into its fenced code blocks and its prose, for the tests of the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from './cluster/project-root.js';

export interface CodeBlock {
  readonly language: string;
  readonly code: string;
}

const FENCED = /^```(\w*)\n([\s\S]*?)^```$/gm;

/** @param path The page's path from the project's root. */
export const readPage = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');

export function codeBlocks(page: string): CodeBlock[] {
  return [...page.matchAll(FENCED)].map(([, language = '', code = '']) => ({ language, code }));
}

export const withoutCodeBlocks = (page: string): string => page.replaceAll(FENCED, '');
