/** Checks that the largest release that the chart's schema accepts fits into its Secrets. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import type { SecretFiles } from '../../src/ops/launch/kubernetes/api.js';
import { prepareRelease } from '../../src/ops/launch/kubernetes/prepare-release.js';
import { readRelease } from '../../src/ops/launch/kubernetes/release.js';
import { lacksProgram } from '../prerequisites.js';
import { projectRoot } from './project-root.js';

const SECRET_BYTES_MAX = 2 ** 20;

it.skipIf(lacksProgram('command -v helm'))(
  'fits the most pods with the longest names into its Secrets',
  async () => {
    const chart = join(projectRoot, 'deploy/chart');
    const { nodes, services, clusterDomain } = JSON.parse(
      readFileSync(join(chart, 'values.schema.json'), 'utf8'),
    ).properties;
    const values = [
      'image.repository=localhost/railkv,image.tag=a',
      `nodes.count=${nodes.properties.count.maximum},services.count=${services.properties.count.maximum}`,
      `clusterDomain=${'d'.repeat(clusterDomain.maxLength)}`,
    ];
    const names = ['r'.repeat(40), chart, '--namespace', 'n'.repeat(63)];
    const options = ['--values', join(chart, 'sample-values.yaml'), '--set', values.join(',')];
    const job = parseAllDocuments(
      execFileSync('helm', ['template', ...names, ...options], { encoding: 'utf8' }),
    )
      .map((each) => each.toJS())
      .find((each) => each?.kind === 'Job');
    const sizes = new Map<string, number>();
    await prepareRelease({
      api: {
        secret: async () => undefined,
        claims: async () => [],
        writeSecret: async (name: string, files: SecretFiles) =>
          Boolean(sizes.set(name, Buffer.concat(Object.values(files)).length)),
      } as never,
      release: readRelease(
        job.spec.template.spec.containers[0].env[0].value.replaceAll('/opt/railkv', projectRoot),
      ),
      work: temporaryFolder(),
      launcher: {} as never,
      deploy: {
        ...{ packageRoot: projectRoot, version: '0', checkContents: async () => {} },
        validity: { nowMs: Date.now(), lengthMs: 365 * 86_400_000 },
      },
    });
    // The rest is left for the operator's own configuration, certificate hosts and keys.
    for (const [name, bytes] of sizes) expect(bytes, name).toBeLessThan(0.8 * SECRET_BYTES_MAX);
  },
);
