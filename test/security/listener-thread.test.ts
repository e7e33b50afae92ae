/** The client listener in a real thread, with credentials from files. */
import { copyFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { SecurityOptions } from '../../src/client/options.js';
import { testEnv } from '../../src/edge/grpc/testing.js';
import type { AuditLine } from '../../src/edge/identity/audit.js';
import { RailkvError } from '../../src/proto/errors.js';
import { ADMIN } from '../../src/proto/services.js';
import { DEFAULT_LIMITS } from '../../src/server/config/limits.js';
import { CredentialFiles } from '../../src/server/main/credential-files.js';
import { ListenerThread, type ListenerThreadParts } from '../../src/server/main/listener-thread.js';
import type { RelayedMethod, ServedCall } from '../../src/server/relay/relayed-calls.js';
import { until } from '../until.js';
import { TestAuthority } from './certificates.js';
import { attempt, CLEANUP, ca, main, refusal, token, transport, useListeners } from './listener.js';

useListeners();

const PARTS: ListenerThreadParts = {
  env: testEnv,
  program: new URL('../../dist/src/server/main/listener-program.js', import.meta.url),
  clusterId: 'c-1',
  clusterName: 'main',
  nodeId: 'n1',
  limits: { ...DEFAULT_LIMITS, drain: 0 },
  methods: new Map(),
  credentials: undefined,
  audit() {},
};

async function listening(method: RelayedMethod) {
  const client = {
    ca: main.path('client-ca.crt'),
    cert: main.path('n1.client.crt'),
    key: main.path('n1.client.key'),
  };
  const credentials = new CredentialFiles(testEnv, {
    client,
    tokens: main.path('token.pub'),
    namedIn: '',
    renewal: '',
  });
  const lines: AuditLine[] = [];
  const methods = new Map([[ADMIN.changeGroup.path, method]]);
  const thread = new ListenerThread({
    ...PARTS,
    credentials,
    methods,
    audit: (text) => lines.push(JSON.parse(text)),
  });
  const address = await thread.listen('127.0.0.1:0');
  const call = (security: SecurityOptions): Promise<string> =>
    refusal(transport(security).unary(address, ADMIN.changeGroup, {}, { ...attempt, timeoutMs: 60_000 }));
  return { thread, credentials, lines, call };
}

it('audits a call that the node ends after the connections were closed', async () => {
  const open: ServedCall[] = [];
  const { thread, lines, call } = await listening((each) => open.push(each));
  const asked = call(token(main.token('olga', 'operator')));
  await until(() => open.length > 0);
  await Promise.all([thread.drain(), asked]);
  open[0]?.fail(new RailkvError('UNKNOWN', 'the node stops'));
  await thread.exit();
  expect(lines).toMatchObject([{ caller: 'olga', act: 'Admin/ChangeGroup', result: 'UNKNOWN' }]);
});

it('sends a caller to another node if the validity of its credential depends on which clock is right', async () => {
  const { thread, call } = await listening((each) => each.done());
  CLEANUP.push(async () => {
    await thread.drain();
    await thread.exit();
  });
  const dayMs = 86_400_000;
  const certificate = (name: string, days: number): SecurityOptions => {
    const { cert, key } = main.caller(name, 'operator', days).tls('client-ca', name);
    return { tls: { ca: ca(main), certificate: Buffer.from(cert), key: Buffer.from(key) } };
  };
  const reasonsAt = async (peersMs: number, ...callers: SecurityOptions[]): Promise<string[]> => {
    thread.setCluster(peersMs, false);
    await thread.report();
    return (await Promise.all(callers.map(call))).map((text) => text.split(':')[0] ?? '');
  };
  const [short, long] = [60_000, 10 * dayMs].map((lengthMs) =>
    token(main.token('olga', 'operator', lengthMs)),
  );
  const [oneDay, tenDays, ended] = [
    certificate('one', 1),
    certificate('ten', 10),
    certificate('ended', -0.01),
  ];
  const served = 'it was served';
  expect(await reasonsAt(Date.now() + 2 * dayMs, short!, oneDay, long!, tenDays)).toEqual([
    'UNREACHABLE',
    'UNREACHABLE',
    served,
    served,
  ]);
  expect(await reasonsAt(Date.now() - dayMs / 50, ended)).toEqual(['UNREACHABLE']);
  expect(await reasonsAt(Date.now(), short!, ended)).toEqual([served, 'UNAUTHENTICATED']);
});

// This test replaces the node's credential files, so no later test may need the first ones.
it('uses the certificate and the token keys that the node has reloaded', async () => {
  const { thread, credentials, call } = await listening((each) => each.done());
  const next = new TestAuthority('main').node('n1');
  CLEANUP.push(async () => {
    await thread.drain();
    await thread.exit();
    next.remove();
  });
  const old = main.token('olga', 'operator');
  expect(await call(token(old))).toBe('it was served');
  for (const name of ['client-ca.crt', 'n1.client.crt', 'n1.client.key', 'token.pub'])
    copyFileSync(next.path(name), main.path(name));
  credentials.reload();
  await thread.report(); // the reply proves that the thread has handled all earlier messages
  const tls = { ca: ca(next) };
  expect(await call({ tls, token: old })).toMatch(/^UNAUTHENTICATED/);
  expect(await call({ tls, token: next.token('olga', 'operator') })).toBe('it was served');
});

it.each([
  ['throw new Error()', 'the client listener failed'],
  ['process.exit()', 'the client listener exited unexpectedly'],
])('ends the node when its thread exits unexpectedly: %s', async (code, why) => {
  const reason = new Promise((resolve) => {
    const fatal = resolve as (reason: string) => never;
    new ListenerThread({
      ...PARTS,
      env: { ...testEnv, fatal },
      program: new URL(`data:text/javascript,${code}`),
    });
  });
  expect(await reason).toBe(why);
});

it('ends the node when its thread has been silent for twenty checks', async () => {
  const looks: (() => void)[] = [];
  const after = (_: number, look: () => void) => {
    looks.push(look);
    return { cancel() {} };
  };
  const fatal = (reason: string): never => {
    throw new Error(reason);
  };
  const thread = new ListenerThread({
    ...PARTS,
    env: { ...testEnv, fatal, clock: { ...testEnv.clock, after } },
  });
  CLEANUP.push(() => thread.exit());
  const look = (times: number): void => {
    for (let i = 0; i < times; i += 1) looks.shift()?.();
  };
  await thread.loaded;
  look(19);
  await thread.report();
  look(20);
  expect(() => look(1)).toThrow('the client listener hangs');
});
