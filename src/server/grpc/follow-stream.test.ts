import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { callerMetadata } from '../../edge/grpc/testing.js';
import type { pb } from '../../proto/index.js';
import { OWED } from '../../proto/services.js';
import type { OutboxService } from '../node-api.js';
import { TestServer } from './testing.js';

let server: TestServer | undefined;
afterEach(async () => {
  await server?.stop();
  server = undefined;
});

/** A node that dispatches the tasks that the test supplies. */
class OwingNode implements Pick<OutboxService, 'follow'> {
  readonly said: pb.FollowRequest[] = [];
  ended = 0;
  give: (batch: pb.OwedBatch.$Properties) => void = () => {};

  follow: OutboxService['follow'] = (send) => {
    this.give = send;
    return { take: (request) => this.said.push(request), end: () => (this.ended += 1) };
  };
}

async function following() {
  const node = new OwingNode();
  server = await TestServer.start({ owed: node });
  const { path, requestSerialize, responseDeserialize } = OWED.follow;
  const stream = server
    .client()
    .makeBidiStreamRequest(path, requestSerialize, responseDeserialize, callerMetadata(), {});
  const given: (number | null | undefined)[] = [];
  const errors: string[] = [];
  stream.on('data', ({ orders }: pb.OwedBatch) => given.push(...orders.map(({ number }) => number)));
  stream.on('error', ({ message }) => errors.push(message));
  stream.write({ kinds: [2], room: 8 });
  await until(() => node.said.length === 1);
  return { node, server, stream, given, errors };
}

describe('an outbox stream', () => {
  it('delivers tasks while it is open, and reports the consumer’s disconnection to the node once', async () => {
    const { node, stream, given } = await following();
    expect(node.said[0]).toMatchObject({ kinds: [2], room: 8 });
    node.give({ orders: [{ number: 1 }, { number: 2 }] });
    node.give({ orders: [{ number: 3 }] });
    await until(() => given.length === 3);
    stream.write({ done: [1, 2] });
    await until(() => node.said.length === 2);
    expect([given, node.said[1]?.done]).toEqual([
      [1, 2, 3],
      [1, 2],
    ]);
    stream.cancel();
    await until(() => node.ended > 0);
    node.give({ orders: [{ number: 4 }] });
    expect(node.ended).toBe(1);
  });

  it('ends when the node stops, without delaying the stop', async () => {
    const { node, server, errors } = await following();
    await server.stop();
    await until(() => errors.length > 0 && node.ended > 0);
    expect(errors[0]).toContain('this server is shutting down');
    expect(node.ended).toBe(1);
  });
});
