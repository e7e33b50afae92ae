/** Runs the client of the Kubernetes API against a scripted server. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { makeAuthorities, makeCaller } from '../../deploy/pki/authority.js';
import { kubernetesOfPod } from './api.js';

async function serverWith(...replies: [status: number, body?: object][]) {
  const folder = temporaryFolder();
  const validity = { nowMs: Date.now(), lengthMs: 86_400_000 };
  for (const file of makeAuthorities(folder, 'test', validity)) writeFileSync(file.path, file.text);
  for (const file of makeCaller(folder, 'api', 'reader', validity, ['127.0.0.1']))
    writeFileSync(file.path, file.text);
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  for (const [name, content] of Object.entries({
    namespace: 'n',
    token: 't',
    'ca.crt': read('client-ca.crt'),
  }))
    writeFileSync(join(folder, name), content);
  const requests: [string | undefined, unknown][] = [];
  const server = createServer(
    { cert: read('api.crt'), key: read('api.key') },
    (request, response) =>
      void text(request).then((sent) => {
        requests.push([request.method, JSON.parse(sent || 'null')]);
        const [status, body = {}] = replies.shift() ?? [429];
        response.writeHead(status, { 'retry-after': '0', connection: 'close' }).end(JSON.stringify(body));
      }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const port = String((server.address() as AddressInfo).port);
  const api = kubernetesOfPod(
    { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: port },
    folder,
  );
  return { api, requests };
}

it('repeats a throttled request and a failed read, but no failed write, and not for ever', async () => {
  const { api, requests } = await serverWith([429], [503], [404], [429], [500]);
  expect(await api.secret('s')).toBeUndefined();
  await expect(api.writeSecret('s', {}, undefined)).rejects.toThrow('status 500');
  expect(requests.map(([method]) => method)).toEqual(['GET', 'GET', 'GET', 'POST', 'POST']);
  await expect(api.secret('s')).rejects.toThrow('status 429');
});

it("keeps what other tools have put into a Secret's metadata", async () => {
  const metadata = { resourceVersion: '7', labels: { team: 'rail' }, annotations: { backup: 'daily' } };
  const found = { metadata, data: { old: '' } };
  const { api, requests } = await serverWith([200, found], [200, found], [200]);
  expect(await api.writeSecret('s', {}, '6')).toBe(false);
  expect(await api.writeSecret('s', { new: Buffer.from('a') }, '7')).toBe(true);
  expect(requests.at(-1)).toEqual(['PUT', { metadata, data: { new: 'YQ==' } }]);
});

it('forces out only the pod that it has seen', async () => {
  const { api, requests } = await serverWith([409]);
  await api.forceOut('rail-1', 'uid');
  expect(requests).toEqual([['DELETE', { gracePeriodSeconds: 0, preconditions: { uid: 'uid' } }]]);
});

it('deletes a failing pod gracefully, and only with the status that it has seen', async () => {
  const { api, requests } = await serverWith([200], [409]);
  const preconditions = { uid: 'uid', resourceVersion: '7' };
  const pod = { metadata: { name: 'rail-1', ...preconditions }, status: {} };
  expect([await api.deleteUnchanged(pod), await api.deleteUnchanged(pod)]).toEqual([true, false]);
  expect(requests[0]).toEqual(['DELETE', { preconditions }]);
});
