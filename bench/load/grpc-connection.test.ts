import { Server, ServerCredentials } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { GrpcConnection } from './grpc-connection.js';

const CLEANUP: (() => void)[] = [];
afterEach(() => {
  for (const clean of CLEANUP.splice(0)) clean();
});

/** Starts a server that echoes a message as many times as its first byte specifies. If that byte is 0, the call fails. */
async function echo(): Promise<GrpcConnection> {
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  const codec = { requestSerialize: same, requestDeserialize: same };
  const method = { ...codec, responseSerialize: same, responseDeserialize: same };
  server.addService(
    { echo: { path: '/test.Echo/Echo', requestStream: false, responseStream: false, ...method } },
    {
      echo: ({ request }: { request: Buffer }, answer: (error: object | null, bytes?: Buffer) => void) => {
        const times = request[0] ?? 0;
        if (times === 0) answer({ code: 3, details: 'nothing asked' });
        else answer(null, Buffer.concat(Array.from({ length: times }, () => request)));
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const calls = await GrpcConnection.open(`127.0.0.1:${port}`, '/test.Echo/Echo', { 'x-of': 'a test' });
  CLEANUP.push(
    () => calls.close(),
    () => server.forceShutdown(),
  );
  return calls;
}

const message = (times: number, n: number, bytes: number): Buffer => {
  const made = Buffer.alloc(bytes, n);
  made[0] = times;
  return made;
};

describe('plain unary calls', () => {
  it('each get their own response, even beyond the flow-control windows', async () => {
    const calls = await echo();
    const messages = Array.from({ length: 200 }, (_, n) => message(1, n, 2_000));
    const answers = await Promise.all(messages.map((each) => calls.call(each)));
    expect(Buffer.concat(answers).equals(Buffer.concat(messages))).toBe(true);
  });

  it('reassemble a response that arrives in many frames', async () => {
    const calls = await echo();
    const answer = await calls.call(message(100, 7, 5_000));
    expect(answer.length).toBe(500_000);
  });

  it('reject a call that fails, and continue with the others', async () => {
    const calls = await echo();
    const [failed, answered] = await Promise.allSettled([
      calls.call(message(0, 1, 10)),
      calls.call(message(1, 1, 10)),
    ]);
    expect([failed?.status, answered?.status]).toEqual(['rejected', 'fulfilled']);
  });

  it('reject the calls in flight when the connection is lost', async () => {
    const calls = await echo();
    const lost = calls.call(message(1, 1, 10));
    calls.close();
    await expect(lost).rejects.toThrow('closed');
  });
});
