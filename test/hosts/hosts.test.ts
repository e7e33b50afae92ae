/** Runs the selection of `npm run hosts` that CI has time for. It judges only outcomes, because other tests share the machine. */
import { expect, test } from 'vitest';
import { watch } from '../cluster/faults/command-line.js';
import { projectRoot } from '../cluster/project-root.js';
import { lacks } from '../prerequisites.js';
import { missingRequirement } from './requirements.js';

/** The Node.js of the hosts. CI names the recommended version here, and runs all other tests on the machine's own. */
const NODE = process.env['HOSTS_NODE'] ?? process.execPath;

const CASES = [
  'services-cut-from-leader',
  'one-service-cut-from-bank',
  'all-nodes-unreachable',
  'renew',
  'restore',
];

const lacksHosts = lacks(() => missingRequirement() === undefined);

test.skipIf(lacksHosts)(
  'a deployment on separate hosts sells through network faults, a renewal and a restore',
  async () => {
    const { code, out, err } = await watch(
      NODE,
      ['dist/test/hosts/main.js', '--no-program', '--no-targets', ...CASES],
      { cwd: projectRoot },
    ).ended;
    expect(code, out + err).toBe(0);
    for (const name of ['deploy', ...CASES]) expect(out).toContain(`HOLDS: ${name} `);
  },
);
