/** A namespace that this job has made, with the commands that its parts run there. */
import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { shellWord } from '../../src/text/shell-word.js';
import { projectRoot } from '../cluster/project-root.js';
import { eventually } from '../eventually.js';
import type { BuyersCommand } from './buyers.js';

export const RELEASE = 'rail';
export const CHART = 'deploy/chart';
const WAIT_MS = 600_000;

export interface Target {
  readonly context: string;
  readonly image: string;
  readonly tags: readonly string[];
  /** The folder of the previous release's chart, and the tag of its image. */
  readonly previousChart?: string;
  readonly previousTag: string;
}

export interface Pod {
  readonly name: string;
  readonly uid: string;
  readonly isReady: boolean;
  readonly restarts: number;
}

interface PodObject {
  readonly metadata: { name: string; uid: string; deletionTimestamp?: string };
  readonly status: { containerStatuses?: { ready: boolean; restartCount: number }[] };
}

export type Buyers = <T>(command: BuyersCommand) => Promise<T>;

export class Namespace {
  readonly name = `railkv-test-${randomBytes(4).toString('hex')}`;
  readonly #prelude: string;

  constructor(readonly target: Target) {
    const where = `${shellWord(target.context)} --namespace ${this.name} "$@"`;
    this.#prelude = `set -eo pipefail
      kubectl() { command kubectl --context ${where}; }
      helm() { command helm --kube-context ${where}; }
      railkv() { kubectl exec deploy/${RELEASE}-admin -- railkv "$@"; }\n`;
  }

  /** Runs a script in which `kubectl`, `helm` and `railkv` act on this namespace alone. An error has all that the script printed. */
  async run(script: string): Promise<string> {
    const options = { cwd: projectRoot, maxBuffer: 2 ** 26 };
    try {
      return (await promisify(execFile)('bash', ['-c', this.#prelude + script], options)).stdout;
    } catch (error) {
      const { stdout, stderr } = error as { stdout: string; stderr: string };
      throw new Error(`${script} failed:\n${stdout}${stderr}`);
    }
  }

  /** Creates the namespace, runs `work`, and deletes it with its volumes. */
  async use(work: () => Promise<void>): Promise<void> {
    await this.run(`kubectl create namespace ${this.name}`);
    try {
      await this.run(`kubectl label namespace ${this.name} pod-security.kubernetes.io/enforce=restricted`);
      await work();
    } catch (error) {
      const logs =
        'kubectl logs --selector app.kubernetes.io/name=railkv --all-containers --prefix --tail 15';
      console.log(await this.run(`kubectl get pods; ${logs} --ignore-errors || true`));
      throw error;
    } finally {
      await this.run(`kubectl delete namespace ${this.name} --wait=false`);
    }
  }

  install(options: string, chart: string = CHART, tag: string = this.target.tags[0]!): Promise<string> {
    const { image } = this.target;
    const values = `--set-string image.repository=${shellWord(image)},image.tag=${shellWord(tag)}`;
    return this.run(`helm install ${RELEASE} ${shellWord(chart)} ${values} --timeout 10m ${options}`);
  }

  upgrade(options: string, chart: string = CHART): Promise<string> {
    return this.run(`helm upgrade ${RELEASE} ${shellWord(chart)} --reuse-values --timeout 10m ${options}`);
  }

  async nodePods(): Promise<Pod[]> {
    const listed = await this.run('kubectl get pods --selector app.kubernetes.io/component=node -o json');
    return (JSON.parse(listed).items as PodObject[]).map(
      ({ metadata, status: { containerStatuses = [] } }) => ({
        name: metadata.name,
        uid: metadata.uid,
        isReady: !metadata.deletionTimestamp && containerStatuses.filter(({ ready }) => ready).length === 2,
        restarts: containerStatuses.reduce((sum, { restartCount }) => sum + restartCount, 0),
      }),
    );
  }

  waitFor<T>(what: string, read: () => Promise<T | false | undefined>): Promise<T> {
    return eventually(what, read, 2_000, WAIT_MS);
  }

  async ready(count: number): Promise<void> {
    await this.waitFor(
      `${count} ready nodes`,
      async () => (await this.nodePods()).filter(({ isReady }) => isReady).length === count,
    );
  }

  /** Starts the buyers in a pod that is no part of the release, so that they outlive it. */
  async startBuyers(): Promise<Buyers> {
    const { spec } = JSON.parse(await this.run(`kubectl get deploy/${RELEASE}-admin -o json`)).spec.template;
    // The buyers need the SDK of this commit, whichever release is installed.
    spec.containers[0].image = `${this.target.image}:${this.target.tags[0]}`;
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'buyers' }, spec };
    await this.run(`kubectl create -f - <<< ${shellWord(JSON.stringify(pod))}
      kubectl wait --for condition=Ready pod/buyers --timeout 5m
      tar -c -C ${shellWord(join(projectRoot, 'dist'))} test | kubectl exec -i buyers -- sh -c \\
        'cd /tmp && tar -x && ln -s /opt/railkv/dist/src /opt/railkv/node_modules /opt/railkv/package.json .'`);
    const command = `kubectl exec -i buyers -- node /tmp/test/kubernetes/buyers.js ${RELEASE} ${this.name}.svc.cluster.local`;
    const child = spawn('bash', ['-c', this.#prelude + command], { stdio: ['pipe', 'pipe', 'inherit'] });
    const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return async (sent) => {
      child.stdin.write(`${JSON.stringify(sent)}\n`);
      const { value } = await answers.next();
      if (value === undefined) throw new Error('the buyers have exited');
      return JSON.parse(value);
    };
  }
}
