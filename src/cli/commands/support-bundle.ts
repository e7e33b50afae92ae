/** Collects the file of `railkv doctor --bundle`, which describes a cluster for a support request without secrets or personal data. */
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe } from '../../env/describe.js';
import { NODE_TIMEOUT_MS } from '../../health/cluster-view.js';
import { diagnose } from '../../health/doctor/diagnosis.js';
import { examine } from '../../health/doctor/examination.js';
import { withoutBuyers } from '../../health/processes/outbox.js';
import { askStatus, statusOf } from '../../health/status.js';
import { readClusterFile, withoutSecretSources } from '../../ops/local-cluster/cluster-file.js';
import { plural } from '../../text/format.js';
import { UsageError } from '../../text/usage-error.js';
import type { Invocation, Result } from '../invocation.js';
import { statusJson } from './status.js';

/** The largest metrics page that is included. A node's page has about 20 KiB. */
const METRICS_BYTES_MAX = 4 << 20;

type ClusterConfig = ReturnType<typeof readClusterFile>['config'];

/**
 * Writes the bundle. A part that cannot be read is listed in it with the error, because a bundle is needed most when the cluster is down.
 * @param configPath The value of --config, if it was given.
 */
export async function writeBundle(
  path: string,
  configPath: string | undefined,
  invocation: Invocation,
): Promise<Result> {
  if (existsSync(path)) throw new UsageError(`${path} already exists`, 'name another file, or remove it');
  const missing: { readonly part: string; readonly error: string }[] = [];
  const collect = async <T>(part: string, read: () => T | Promise<T>): Promise<T | undefined> => {
    try {
      return await read();
    } catch (error) {
      // An error in the cluster file quotes the wrong value, which may be a misplaced secret.
      const isPrivate = part === 'configuration';
      missing.push({ part, error: isPrivate ? 'the cluster file is missing or invalid' : describe(error) });
      return undefined;
    }
  };
  const { host, call, terminal } = invocation;
  const configuration = await collect('configuration', () => readClusterFile(configPath).config);
  const [status, findings, ...pages] = await Promise.all([
    collect('status', async () => {
      const { view, placement } = await askStatus(await invocation.client(), call);
      return statusJson(statusOf(withoutBuyers(view), placement), true);
    }),
    collect('findings', async () => {
      const examination = await examine(await invocation.client(), call);
      return diagnose({ ...examination, view: withoutBuyers(examination.view) }).flatMap(
        (diagnosis) => diagnosis.findings,
      );
    }),
    ...metricsAddresses(configuration).map((address) =>
      collect(`metrics of ${address}`, async () => ({ address, lines: await readMetrics(address) })),
    ),
  ]);
  const bundle = {
    createdAt: new Date(terminal.now()).toISOString(),
    versions: {
      railkv: host.version,
      node: process.version,
      platform: `${process.platform} ${process.arch}`,
    },
    missing,
    status,
    findings,
    configuration: configuration && withoutSecretSources(configuration),
    metrics: pages.filter((page) => page !== undefined),
  };
  const text = JSON.stringify(bundle, (_, value) => (typeof value === 'string' ? redact(value) : value), 2);
  try {
    writeFileSync(path, `${text}\n`, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${describe(error)}`, 'name a file in a writable folder');
  }
  const left = missing.map(({ part, error }) => `  without ${part}: ${redact(error)}\n`);
  return {
    human: `wrote ${path}, with ${plural(bundle.metrics.length, 'page')} of metrics\n${left.join('')}`,
    next: 'read the file before you send it, because it names your hosts, folders and lines',
    json: { file: resolve(path), missing: missing.map(({ part }) => part) },
  };
}

/** Removes the credentials and queries of URLs, e-mail addresses, and the order references in a text. */
const redact = (text: string): string =>
  text
    .replace(/\b([a-z][a-z0-9+]*:\/\/)[^\s/]*@/gi, '$1')
    .replace(/(\b[a-z][a-z0-9+]*:\/\/[^\s?]*)\?\S*/gi, '$1')
    .replace(/[^\s<>"'(,]{1,64}@[^\s<>"'),]+\.[^\s<>"'),]+/g, '[address]')
    .replace(/[^\s/]{1,200}\/[^\s/]{1,200}\/\d{4}-\d\d-\d\d\/\S+/g, '[order]');

function metricsAddresses(config: ClusterConfig | undefined): string[] {
  const all = [...(config?.nodes ?? []), config?.services, config?.web].map((process) => process?.http);
  return [...new Set(all.filter((address) => address !== undefined))];
}

async function readMetrics(address: string): Promise<string[]> {
  const signal = AbortSignal.timeout(NODE_TIMEOUT_MS);
  const response = await fetch(`http://${address}/metrics`, { signal, redirect: 'error' });
  if (!response.ok) throw new Error(`the response has the status ${response.status}`);
  const text = (await response.text()).slice(0, METRICS_BYTES_MAX);
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}
