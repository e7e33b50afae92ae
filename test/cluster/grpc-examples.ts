/** Reads the examples of docs/grpc.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from './project-root.js';

/** Debian's packages are installed for this interpreter only. */
export const PYTHON = '/usr/bin/python3';

/** Returns the first code block that contains `text`, with `addresses` in place of those of the manual's three nodes. */
export function grpcExample(text: string, addresses: readonly string[]): string {
  const page = readFileSync(join(projectRoot, 'docs/grpc.md'), 'utf8');
  const found = [...page.matchAll(/^```\w+\n([^`]*)^```/gm)].find(([, code]) => code?.includes(text));
  if (found?.[1] === undefined) throw new Error(`docs/grpc.md has no block with ${text}`);
  return found[1].replaceAll(/127\.0\.0\.1:720(\d)/g, (_, number) => addresses[Number(number) - 1]!);
}
