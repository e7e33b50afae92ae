/** The few calls of the Kubernetes API that the chart's pods make, with their own credentials. */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe } from '../../../env/describe.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { PodObject, RolloutApi, StatefulSetObject } from './rollout.js';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 30_000;
const [NOT_FOUND, CONFLICT, THROTTLED] = [404, 409, 429];
const ATTEMPTS_MAX = 8;
const PAUSE_S_MAX = 30;

/** The files of a Secret, by their keys. */
export type SecretFiles = Readonly<Record<string, Buffer>>;

export interface Secret {
  readonly files: SecretFiles;
  readonly version: string;
}

export interface Pod {
  readonly name: string;
  readonly isReady: boolean;
  /** Set while the pod is being deleted. */
  readonly terminatingUid?: string | undefined;
}

export interface Kubernetes {
  secret(name: string): Promise<Secret | undefined>;
  /**
   * Creates a Secret, or replaces the files of the one that has this version. Its labels and annotations stay.
   * @returns false if another writer came first
   */
  writeSecret(name: string, files: SecretFiles, version: string | undefined): Promise<boolean>;
  /** The annotations of a StatefulSet, or undefined if it does not exist. */
  annotations(statefulSet: string): Promise<Readonly<Record<string, string>> | undefined>;
  pods(selector: string): Promise<Pod[]>;
  claims(selector: string): Promise<string[]>;
  /** Deletes a pod without waiting for its machine, unless another pod has taken its name. */
  forceOut(pod: string, uid: string): Promise<void>;
}

interface ApiObject {
  readonly metadata: {
    name: string;
    uid: string;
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

/** @param account The folder with the pod's credentials. */
export function kubernetesOfPod(
  env: Readonly<Record<string, string | undefined>>,
  account = ACCOUNT,
): Kubernetes & RolloutApi {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (host === undefined)
    throw new CommandFailed('NOT_FOUND', 'this command runs only in a pod of the Helm chart', {
      next: 'follow docs/kubernetes.md',
    });
  const read = (name: string): string => readFileSync(`${account}/${name}`, 'utf8').trim();
  const [core, apps] = ['/api/v1', '/apis/apps/v1'].map(
    (group) => `${group}/namespaces/${read('namespace')}`,
  );

  async function send(method: string, path: string, body: object | undefined) {
    const json = JSON.stringify(body) ?? '';
    const headers = {
      authorization: `Bearer ${read('token')}`,
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(json),
    };
    const options = { host, port, path, method, headers, ca: read('ca.crt') };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }, resolve)
        .on('error', reject)
        .end(json);
    });
    const pauseS = Number(response.headers['retry-after']);
    return { status: response.statusCode ?? 0, answer: await text(response), pauseS };
  }

  /**
   * Repeats a throttled request, and a read that has failed. A write that has failed may have been made, so it is not repeated.
   * @returns undefined if the response has one of the statuses in `expected`
   */
  async function call<Answer = ApiObject>(
    method: string,
    path: string,
    expected: readonly number[],
    body?: object,
  ): Promise<Answer | undefined> {
    for (let attempt = 1; ; attempt += 1) {
      const { status, answer, pauseS } = await send(method, path, body).catch((error: unknown) => ({
        status: 0,
        answer: describe(error),
        pauseS: Number.NaN,
      }));
      if (expected.includes(status)) return undefined;
      if (status >= 200 && status < 300) return JSON.parse(answer) as Answer;
      const mayRepeat = status === THROTTLED || (method === 'GET' && (status === 0 || status >= 500));
      if (!mayRepeat || attempt === ATTEMPTS_MAX)
        throw failure(
          `${method} ${path}`,
          status === 0 ? answer : `status ${status}, ${answer.slice(0, 500)}`,
        );
      await sleep(1_000 * Math.min(pauseS >= 0 ? pauseS : attempt, PAUSE_S_MAX));
    }
  }
  const list = async (kind: string, selector: string): Promise<ApiObject[]> =>
    (await call('GET', `${core}/${kind}?labelSelector=${encodeURIComponent(selector)}`, []))?.items ?? [];

  return {
    async secret(name) {
      const found = await call('GET', `${core}/secrets/${name}`, [NOT_FOUND]);
      return (
        found && {
          files: mapValues(found.data ?? {}, (value) => Buffer.from(value, 'base64')),
          version: found.metadata.resourceVersion,
        }
      );
    },
    async writeSecret(name, files, resourceVersion) {
      const data = mapValues(files, (content) => content.toString('base64'));
      if (resourceVersion === undefined) {
        const metadata = { name, labels: { 'app.kubernetes.io/name': 'railkv' } };
        return (await call('POST', `${core}/secrets`, [CONFLICT], { metadata, data })) !== undefined;
      }
      const path = `${core}/secrets/${name}`;
      const found = await call('GET', path, [NOT_FOUND]);
      if (found?.metadata.resourceVersion !== resourceVersion) return false;
      return (await call('PUT', path, [CONFLICT], { ...found, data })) !== undefined;
    },
    async annotations(statefulSet) {
      const found = await call('GET', `${apps}/statefulsets/${statefulSet}`, [NOT_FOUND]);
      return found && (found.metadata.annotations ?? {});
    },
    pods: async (selector) =>
      (await list('pods', selector)).map(({ metadata, status }) => ({
        name: metadata.name,
        terminatingUid: metadata.deletionTimestamp && metadata.uid,
        isReady:
          metadata.deletionTimestamp === undefined &&
          (status?.conditions ?? []).some((each) => each.type === 'Ready' && each.status === 'True'),
      })),
    claims: async (selector) =>
      (await list('persistentvolumeclaims', selector)).map(({ metadata }) => metadata.name),
    async forceOut(pod, uid) {
      const options = { gracePeriodSeconds: 0, preconditions: { uid } };
      await call('DELETE', `${core}/pods/${pod}`, [NOT_FOUND, CONFLICT], options);
    },
    statefulSet: (name) => call<StatefulSetObject>('GET', `${apps}/statefulsets/${name}`, [NOT_FOUND]),
    pod: (name) => call<PodObject>('GET', `${core}/pods/${name}`, [NOT_FOUND]),
    async deleteUnchanged({ metadata: { name, uid, resourceVersion } }) {
      const options = { preconditions: { uid, resourceVersion } };
      return (await call('DELETE', `${core}/pods/${name}`, [NOT_FOUND, CONFLICT], options)) !== undefined;
    },
  };
}

const failure = (call: string, why: string): CommandFailed =>
  new CommandFailed('UNREACHABLE', `the Kubernetes API did not serve ${call}: ${why}`, {
    next: "check the pod's Role and the network policies of the namespace, and try again",
  });
