/** A Kubernetes API in memory, with the chart's Job and init container. */
import { projectRoot } from '../../../../../test/cluster/project-root.js';
import { type Cluster, type RailkvClient, RailkvError } from '../../../../client/index.js';
import { temporaryFolder } from '../../../../env/testing/temporary-folder.js';
import type { Kubernetes, Secret } from '../api.js';
import { prepareRelease, type ReleaseParts } from '../prepare-release.js';
import { prepareVolume } from '../prepare-volume.js';
import type { Release } from '../release.js';

export class Namespace {
  readonly secrets = new Map<string, Secret>();
  readonly decommissioned: string[] = [];
  readonly joined: string[] = [];
  readonly forcedOut: string[] = [];
  terminating: string[] = [];
  claims: string[] = [];
  hasStatefulSet = true;
  restorePort = 0;
  /** The response of the running cluster, or undefined while it is down. */
  cluster: Partial<Cluster> | undefined;
  readonly settings: object[] = [];
  ready = ['rail-0', 'rail-1', 'rail-2'];
  /** The number of writes that succeed before the writer dies. */
  writesLeft = Number.POSITIVE_INFINITY;

  readonly api: Kubernetes = {
    secret: async (name) => this.secrets.get(name),
    writeSecret: async (name, files, version) => {
      if (this.writesLeft-- <= 0) throw new Error('killed');
      if (this.secrets.get(name)?.version !== version) return false;
      this.secrets.set(name, { files, version: `${version}+` });
      return true;
    },
    annotations: async () => (this.hasStatefulSet ? { 'railkv/pod-template': 'first' } : undefined),
    pods: async () => [
      ...this.terminating.map((name) => ({ name, isReady: false, terminatingUid: 'uid' })),
      ...this.ready.map((name) => ({ name, isReady: true })),
    ],
    forceOut: async (pod) => void this.forcedOut.push(pod),
    claims: async () => this.claims,
  };

  revise(changes: Partial<Release> = {}, job: (parts: ReleaseParts) => Promise<unknown> = prepareRelease) {
    const operations = {
      decommission: async (id: string) => void this.decommissioned.push(id),
      nodes: async () => ({ nodes: ['n1', 'n2', 'n3'].map((nodeId) => ({ node: { nodeId } })) }),
      setSettings: async (settings: object) => void this.settings.push(settings),
    };
    const describe = async (): Promise<Partial<Cluster>> => {
      if (this.cluster === undefined) throw new RailkvError('NO_LEADER', 'no node responds');
      return { revision: 1, ...this.cluster };
    };
    return job({
      api: this.api,
      release: {
        ...{ name: 'rail', domain: 'rail.test', count: 3, lost: [], template: 'first' },
        ...{
          checksRestart: true,
          renews: false,
          noBackup: false,
          ipv6: false,
          file: { cluster: { name: 'rail' }, deploy: {} },
          ...changes,
        },
      },
      work: temporaryFolder(),
      launcher: {
        connect: async () => ({ operations, cluster: { describe }, close() {} }) as unknown as RailkvClient,
        terminal: { env: {}, err() {}, pause: async () => {} },
      },
      deploy: {
        packageRoot: projectRoot,
        version: '0.9.0',
        validity: { nowMs: Date.now(), lengthMs: 365 * 86_400_000 },
        checkContents: async () => {},
      },
    });
  }

  start(pod: number, data = temporaryFolder()): Promise<string> {
    const join = async (id: string): Promise<void> => void this.joined.push(id);
    const restoreAt = { host: '127.0.0.1', port: this.restorePort };
    return prepareVolume({
      api: this.api,
      release: 'rail',
      pod,
      data,
      isConfigured: () => true,
      join,
      restoreAt,
    });
  }
}
