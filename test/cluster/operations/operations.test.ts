/** Replaces a permanently lost node during a short sale, which also moves replicas. `npm run operations` has the other scenarios. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Said, watch } from '../faults/command-line.js';
import { projectRoot } from '../project-root.js';

async function operations(...args: string[]): Promise<Said> {
  const script = join(projectRoot, 'dist/test/cluster/operations/main.js');
  const said = await watch(process.execPath, [script, ...args], { cwd: projectRoot }).ended;
  const kept = /everything is kept in (\S+)/.exec(said.out)?.[1];
  if (kept !== undefined) rmSync(kept, { recursive: true, force: true });
  return said;
}

describe('operations during a sale', () => {
  it('dead-node: no purchase fails, and the audit finds nothing', async () => {
    const said = await operations('--scenario', 'dead-node', '--minutes', '0.1', '--rate', '40');
    expect(said.out).toMatch(/audit: nothing sold twice, nothing lost/);
    expect(said.out).toMatch(/operations: passed\n$/);
    expect(said.code).toBe(0);
  });

  it('lists the scenarios', async () => {
    const said = await operations('--scenario', 'nonsense');
    expect(said.err).toMatch(/'nonsense' is invalid\. Allowed choices are join, decommission,/);
    expect(said.code).toBe(2);
  });
});
