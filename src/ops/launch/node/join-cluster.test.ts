import { mkdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type CallOptions, type RailkvClient, RailkvError } from '../../../client/index.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { type JoinParts, joinCluster } from './join-cluster.js';

/** A busy cluster that responds after a delay. A caller with a shorter timeout gets no response. */
function clusterThatTakes(answerMs: number): RailkvClient {
  const answered = <T>(answer: T, options: CallOptions = {}): Promise<T> =>
    (options.timeoutMs ?? 5_000) >= answerMs
      ? Promise.resolve(answer)
      : Promise.reject(new RailkvError('DEADLINE_EXCEEDED', 'did not answer in time'));
  const entered = { clusterId: 'c-1', nodes: [], defaultReplicas: 3, defaultAckQuorum: 2 };
  const client = {
    cluster: {
      describe: (options?: CallOptions) => answered({ clusterId: 'c-1', nodes: [] }, options),
      nodes: (options?: CallOptions) => answered([], options),
    },
    operations: { join: (_: string, __: unknown, options?: CallOptions) => answered(entered, options) },
    close: () => Promise.resolve(),
  };
  return client as unknown as RailkvClient;
}

function partsOf(client: RailkvClient): JoinParts {
  const data = temporaryFolder();
  return {
    data,
    settings: {
      ...{ id: undefined, peer: '127.0.0.1:1', client: '127.0.0.1:2', http: undefined },
      ...{ labels: undefined, certs: undefined, logLevel: undefined },
    },
    connect: () => Promise.resolve(client),
    version: '0.1.0',
    checkPorts: () => Promise.resolve(),
    makeStore: () => Promise.resolve(),
    print: () => {},
    wait: () => Promise.resolve(),
  };
}

describe('a machine that joins', () => {
  it('waits for a cluster that is busy moving replicas to nodes that joined earlier', async () => {
    const { node } = await joinCluster(partsOf(clusterThatTakes(45_000)));
    expect(node).toMatchObject({ phase: 'made', nodeId: 'n1', clusterId: 'c-1' });
  });

  it('may retry with other addresses after the cluster rejected the first ones', async () => {
    const asked: string[] = [];
    const client = clusterThatTakes(0);
    const { join: enter } = client.operations;
    Object.assign(client.operations, {
      join: (...call: Parameters<typeof enter>) => {
        asked.push(call[1].peerAddress ?? '');
        return call[1].peerAddress === '127.0.0.1:1'
          ? Promise.reject(new RailkvError('ADDRESS_IN_USE', 'node n4 has 127.0.0.1:1 already'))
          : enter(...call);
      },
    });
    const parts = partsOf(client);
    await expect(joinCluster(parts)).rejects.toMatchObject({ reason: 'ADDRESS_IN_USE' });
    const other = { ...parts, settings: { ...parts.settings, id: 'n7', peer: '127.0.0.1:3' } };
    expect(await joinCluster(other)).toMatchObject({
      node: { phase: 'made', nodeId: 'n7', peer: '127.0.0.1:3' },
    });
    expect([...new Set(asked)]).toEqual(['127.0.0.1:1', '127.0.0.1:3']);
  });

  it('waits until the cluster releases the addresses of the dead node that it replaces', async () => {
    const client = clusterThatTakes(0);
    const { join: enter } = client.operations;
    const said: string[] = [];
    let asked = 0;
    Object.assign(client.operations, {
      join: (...call: Parameters<typeof enter>) => {
        asked += 1;
        return asked < 10
          ? Promise.reject(new RailkvError('ADDRESS_IN_USE', 'node n3 has not been silent for long'))
          : enter(...call);
      },
    });
    const parts = { ...partsOf(client), print: (text: string) => void said.push(text) };
    expect(await joinCluster(parts)).toMatchObject({ node: { phase: 'made', peer: '127.0.0.1:1' } });
    expect(said).toEqual([expect.stringContaining('n3 has not been silent'), 'node n1 joined cluster c-1']);
  });

  it('is not registered if it cannot listen, and may retry with another port', async () => {
    const client = clusterThatTakes(0);
    const { join: enter } = client.operations;
    const asked: string[] = [];
    Object.assign(client.operations, {
      join: (...call: Parameters<typeof enter>) => {
        asked.push(call[1].peerAddress ?? '');
        return enter(...call);
      },
    });
    const parts: JoinParts = {
      ...partsOf(client),
      checkPorts: ({ peer }) =>
        peer.endsWith(':1') ? Promise.reject(new CommandFailed('PORT_IN_USE', 'taken')) : Promise.resolve(),
    };
    await expect(joinCluster(parts)).rejects.toMatchObject({ reason: 'PORT_IN_USE' });
    expect(asked).toEqual([]);
    await joinCluster({ ...parts, settings: { ...parts.settings, peer: '127.0.0.1:3' } });
    expect(asked).toEqual(['127.0.0.1:3']);
  });

  it('waits only briefly for the seeds at a later start', async () => {
    const parts: JoinParts = {
      ...partsOf(clusterThatTakes(0)),
      makeStore: async (_, directory) => mkdirSync(directory),
    };
    await joinCluster(parts);
    let waitedMs: number | undefined;
    const connect = (timeoutMs?: number): Promise<never> => {
      waitedMs = timeoutMs;
      return Promise.reject(new RailkvError('UNREACHABLE', 'no seed responded in time'));
    };
    expect((await joinCluster({ ...parts, connect })).node.phase).toBe('made');
    expect(waitedMs).toBeLessThan(5_000);
  });

  it('keeps its identity while the outcome of its join request is unknown', async () => {
    const client = clusterThatTakes(0);
    Object.assign(client.operations, {
      join: () => Promise.reject(new RailkvError('UNKNOWN', 'no answer came')),
    });
    const parts = partsOf(client);
    await expect(joinCluster(parts)).rejects.toMatchObject({ reason: 'UNKNOWN' });
    const other = { ...parts, settings: { ...parts.settings, peer: '127.0.0.1:3' } };
    await expect(joinCluster(other)).rejects.toThrow('has --peer 127.0.0.1:1, not 127.0.0.1:3');
  });
});
