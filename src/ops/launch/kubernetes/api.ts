/** The few calls of the Kubernetes API that the chart's Job and init container make, with the credentials of their pod. */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { CommandFailed } from '../../../text/command-failed.js';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 30_000;
const [NOT_FOUND, CONFLICT] = [404, 409];

/** The files of a Secret, by their keys. */
export type SecretFiles = Readonly<Record<string, Buffer>>;

export interface Secret {
  readonly files: SecretFiles;
  readonly version: string;
}

export interface Pod {
  readonly name: string;
  readonly isReady: boolean;
}

export interface Kubernetes {
  secret(name: string): Promise<Secret | undefined>;
  /**
   * Creates a Secret, or replaces the one that has this version.
   * @returns false if another writer came first
   */
  writeSecret(name: string, files: SecretFiles, version: string | undefined): Promise<boolean>;
  /** The annotations of a StatefulSet, or undefined if it does not exist. */
  annotations(statefulSet: string): Promise<Readonly<Record<string, string>> | undefined>;
  pods(selector: string): Promise<Pod[]>;
  claims(selector: string): Promise<string[]>;
}

interface ApiObject {
  readonly metadata: {
    name: string;
    resourceVersion: string;
    annotations?: Record<string, string>;
    deletionTimestamp?: string;
  };
  readonly data?: Record<string, string>;
  readonly status?: { conditions?: { type: string; status: string }[] };
  readonly items?: ApiObject[];
  readonly message?: string;
}

const mapValues = <From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From) => To,
): Record<string, To> => Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));

export function kubernetesOfPod(env: Readonly<Record<string, string | undefined>>): Kubernetes {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (host === undefined)
    throw new CommandFailed('NOT_FOUND', 'this command runs only in a pod of the Helm chart', {
      next: 'follow docs/kubernetes.md',
    });
  const read = (name: string): string => readFileSync(`${ACCOUNT}/${name}`, 'utf8').trim();
  const [core, apps] = ['/api/v1', '/apis/apps/v1'].map(
    (group) => `${group}/namespaces/${read('namespace')}`,
  );

  /** @returns undefined if the response has the status `expected` */
  async function call(
    method: string,
    path: string,
    expected: number,
    body?: object,
  ): Promise<ApiObject | undefined> {
    const headers = { authorization: `Bearer ${read('token')}`, 'content-type': 'application/json' };
    const options = {
      host,
      port,
      path,
      method,
      headers,
      ca: read('ca.crt'),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    const [status, response] = await new Promise<[number, Promise<string>]>((resolve, reject) => {
      request(options, (incoming) => resolve([incoming.statusCode ?? 0, text(incoming)]))
        .on('error', (cause) => reject(failure(`${method} ${path}`, cause.message)))
        .end(body && JSON.stringify(body));
    });
    const answer = await response;
    if (status === expected) return undefined;
    if (status >= 300) throw failure(`${method} ${path}`, `status ${status}, ${answer.slice(0, 500)}`);
    return JSON.parse(answer) as ApiObject;
  }
  const list = async (kind: string, selector: string): Promise<ApiObject[]> =>
    (await call('GET', `${core}/${kind}?labelSelector=${encodeURIComponent(selector)}`, 0))?.items ?? [];

  return {
    async secret(name) {
      const found = await call('GET', `${core}/secrets/${name}`, NOT_FOUND);
      return (
        found && {
          files: mapValues(found.data ?? {}, (value) => Buffer.from(value, 'base64')),
          version: found.metadata.resourceVersion,
        }
      );
    },
    async writeSecret(name, files, resourceVersion) {
      const metadata = { name, resourceVersion, labels: { 'app.kubernetes.io/name': 'railkv' } };
      const body = { metadata, data: mapValues(files, (content) => content.toString('base64')) };
      const [method, path] = resourceVersion === undefined ? ['POST', ''] : ['PUT', `/${name}`];
      return (await call(method, `${core}/secrets${path}`, CONFLICT, body)) !== undefined;
    },
    async annotations(statefulSet) {
      const found = await call('GET', `${apps}/statefulsets/${statefulSet}`, NOT_FOUND);
      return found && (found.metadata.annotations ?? {});
    },
    pods: async (selector) =>
      (await list('pods', selector)).map(({ metadata, status }) => ({
        name: metadata.name,
        isReady:
          metadata.deletionTimestamp === undefined &&
          (status?.conditions ?? []).some((each) => each.type === 'Ready' && each.status === 'True'),
      })),
    claims: async (selector) =>
      (await list('persistentvolumeclaims', selector)).map(({ metadata }) => metadata.name),
  };
}

const failure = (call: string, why: string): CommandFailed =>
  new CommandFailed('UNREACHABLE', `the Kubernetes API did not serve ${call}: ${why}`, {
    next: "check the pod's Role and the network policies of the namespace, and try again",
  });
