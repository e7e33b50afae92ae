/** Tests the CLI's advice for the error that a real client gets from a listener whose connections are all in use. */
import { expect, it, onTestFinished } from 'vitest';
import { nextStepOf } from '../../src/cli/output/next-steps.js';
import { connect, type RailkvError } from '../../src/client/index.js';
import { TestServer } from '../../src/server/grpc/testing.js';

const adviceFor = (address: string): Promise<string> =>
  connect({ seeds: [address], caller: 'test', readTimeoutMs: 1_000 }).then(
    () => 'connected',
    (error: RailkvError) => nextStepOf(error),
  );

it('the advice for a full node names its connections', async () => {
  const server = await TestServer.start({}, { clientConnections: 0 });
  onTestFinished(() => server.stop());
  expect(await adviceFor(server.address)).toMatch(/^all client connections .* limits.clientConnections/);
});

it('the advice for a stopped node is to start it', async () => {
  const server = await TestServer.start({});
  await server.stop();
  expect(await adviceFor(server.address)).toMatch(/^start the cluster/);
});
