import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { until } from '../../../../test/until.js';
import { type NodeStatus, RailkvError } from '../../../client/index.js';
import type { StopSignal } from '../../../env/stop-signals.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { pendingSample } from '../../../ops/local-cluster/data-directory.js';
import { markInitialising } from '../../../ops/local-cluster/init-marker.js';
import type { SidecarRunner } from '../../../ops/local-cluster/sidecars.js';
import { FakeNodes, settle } from '../../../ops/local-cluster/testing/fake-nodes.js';
import type { WebReport } from '../../../ops/local-cluster/web-sidecar.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { coloursFor } from '../../output/colour.js';
import { each, FakeTerminal, fakeClient } from '../../testing/fakes.js';
import {
  sampleCluster,
  sampleGroup,
  sampleNode,
  sampleOffer,
  sampleTimetable,
} from '../../testing/samples.js';
import { startCluster } from './flow.js';

const YAML = `cluster: { name: test, replicas: 3, ackQuorum: 2 }
insecure: true
dataDirectory: data
nodes:
  - { id: n1, peer: '127.0.0.1:7101', client: '127.0.0.1:7201', http: '127.0.0.1:7301' }
  - { id: n2, peer: '127.0.0.1:7102', client: '127.0.0.1:7202', http: '127.0.0.1:7302' }
  - { id: n3, peer: '127.0.0.1:7103', client: '127.0.0.1:7203', http: '127.0.0.1:7303' }
`;

const statuses: Readonly<Record<string, NodeStatus>> = {
  n1: sampleNode('n1', [sampleGroup(0, 1, 1), sampleGroup(1, 1, 1), sampleGroup(2, 1, 3)]),
  n2: sampleNode('n2', [sampleGroup(0, 2, 1), sampleGroup(1, 2, 1), sampleGroup(2, 2, 3)]),
  n3: sampleNode('n3', [sampleGroup(0, 3, 1), sampleGroup(1, 3, 1), sampleGroup(2, 3, 3)]),
};

class Machine {
  readonly terminal = new FakeTerminal();
  readonly nodes = new FakeNodes();
  readonly done: string[] = [];
  readonly windowCalls: string[] = [];
  silent = new Set<string>();
  publishFails = false;
  portsFail = false;
  time = 0;
  readonly folder = temporaryFolder();
  readonly data = join(this.folder, 'data');
  readonly config = join(this.folder, 'cluster.yaml');
  stop: () => void = () => {};
  readonly #asked = new Promise<StopSignal>((resolve) => {
    this.stop = () => {
      this.#isAsked = true;
      resolve('SIGTERM');
    };
  });
  #isAsked = false;

  constructor(...present: string[]) {
    writeFileSync(this.config, YAML);
    for (const id of present) {
      mkdirSync(join(this.data, id), { recursive: true });
      writeFileSync(join(this.data, id, 'identity'), 'x');
    }
  }

  client() {
    return fakeClient({
      cluster: {
        describe: () => Promise.resolve(sampleCluster),
        nodeStatus: (node) =>
          this.silent.has(node)
            ? Promise.reject(new RailkvError('UNREACHABLE', 'refused'))
            : Promise.resolve(statuses[node]!),
      },
      tickets: {
        ...sampleTimetable(),
        lines: () => Promise.resolve([{ line: 'jinghu', name: '京沪高速线', group: 2 }]),
        runs: () =>
          each([
            {
              run: sampleOffer().run,
              fromName: '北京南',
              toName: '上海虹桥',
              departureMs: 0,
              arrivalMs: Number.MAX_SAFE_INTEGER,
              stops: 5,
            },
          ]),
        search: () => Promise.resolve({ offers: [sampleOffer()], unanswered: [], ageMs: 0 }),
      },
    });
  }

  /** Services that note when they run. */
  readonly around: SidecarRunner = {
    start: async (_, isFirst) => {
      this.done.push(`services${isFirst ? ' of a new cluster' : ''}`);
      return { lines: ['orders are served on 127.0.0.1:7401'] };
    },
    stop: async () => void this.done.push(`services end before ${this.nodes.signals.length} nodes`),
  };

  start(
    over: {
      readonly sample?: boolean;
      readonly restart?: boolean;
      readonly services?: true;
      readonly web?: WebReport;
    } = {},
  ) {
    const { web } = over;
    return startCluster(
      {
        file: readClusterFile(this.config),
        restart: over.restart ?? false,
        sample: over.sample ?? true,
        readyTimeoutMs: 5_000,
      },
      {
        terminal: this.terminal,
        colours: coloursFor(false, {}),
        version: '0.0.0',
        today: '2026-11-22',
        command: 'railkv',
        prelude: [],
        spawn: this.nodes.spawn,
        checkPorts: (addresses) => {
          this.done.push(`ports ${addresses.length}`);
          return this.portsFail
            ? Promise.reject(new CommandFailed('PORT_IN_USE', 'taken'))
            : Promise.resolve();
        },
        createNodes: (_file, beforeLast) => {
          this.done.push('create');
          mkdirSync(this.data, { recursive: true });
          beforeLast();
          return Promise.resolve('test-1');
        },
        connect: () => Promise.resolve(this.client()),
        publishSample: (_client, firstDate) => {
          this.done.push(`publish from ${firstDate}`);
          return this.publishFails
            ? Promise.reject(new CommandFailed('NO_LEADER', 'no leader'))
            : Promise.resolve('sample timetable published');
        },
        window: {
          adopt: (cluster, feed) => void this.windowCalls.push(`adopt ${JSON.stringify(feed)} in ${cluster}`),
          catchUp: async () => void this.windowCalls.push('catch up'),
          keep: async () => void this.windowCalls.push('keep'),
        },
        nowMs: () => this.time,
        wait: (ms) => {
          this.time += ms;
          return settle();
        },
        signals: { asked: this.#asked, insisted: new Promise(() => {}), isAsked: () => this.#isAsked },
        ...(over.services && { sidecars: this.around }),
        web: web && { start: async () => web, stop: async () => void this.done.push('gateway ends') },
      },
    );
  }

  shows(text: string): Promise<void> {
    const { terminal } = this;
    return until(
      () => terminal.stdout.includes(text),
      () => ({ text, stdout: terminal.stdout, stderr: terminal.stderr }),
    );
  }

  /** Runs until the screen is there, then stops. */
  async startAndStop(over: Parameters<Machine['start']>[0] = {}) {
    const code = this.start(over);
    await this.shows('\nready:');
    this.stop();
    return await code;
  }
}

describe('start', () => {
  it('initialises a new cluster, publishes the sample, shows one screen and stops all nodes', async () => {
    const machine = new Machine();
    expect(await machine.startAndStop()).toBe(EXIT.ok);
    expect(machine.done).toEqual(['ports 9', 'create', 'publish from 2026-11-23']);
    expect(machine.windowCalls).toEqual(['adopt "sample" in test-1', 'keep']);
    expect(machine.nodes.spawned).toEqual(['n1', 'n2', 'n3']);
    expect(machine.nodes.signals).toEqual(['n1 SIGTERM', 'n2 SIGTERM', 'n3 SIGTERM']);
    const screen = machine.terminal.stdout.split('stopping')[0]!.trimEnd();
    expect(screen.split('\n').at(-1)).toMatch(/^ready: 3 nodes, 3 groups with leaders/);
    expect(screen).toContain(machine.data);
    expect(screen).toContain('railkv query --from 北京南 --to 上海虹桥 --date 2026-11-23');
    expect(screen).toContain('railkv buy --train G1 ');
    expect(screen).toContain('railkv status');
  });

  it('restarts an existing cluster without initialising it, and extends its timetable', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    await machine.startAndStop();
    expect(machine.done).toEqual(['ports 9']);
    expect(machine.windowCalls).toEqual(['catch up', 'keep']);
  });

  it('refuses when only some nodes have a directory, and starts nothing', async () => {
    const machine = new Machine('n1', 'n3');
    await expect(machine.start()).rejects.toMatchObject({ reason: 'NODE_DIRECTORY_MISSING' });
    expect(machine.done).toEqual([]);
    expect(machine.nodes.spawned).toEqual([]);
  });

  it('recreates the nodes after an interrupted init', async () => {
    const machine = new Machine('n1');
    await markInitialising(machine.data, 'init', ['n1', 'n2', 'n3']);
    await machine.startAndStop();
    expect(machine.done).toContain('create');
  });

  it("creates no directory while another node's directory is complete", async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    await markInitialising(machine.data, 'init', ['n3']);
    await expect(machine.start()).rejects.toMatchObject({ reason: 'NODE_DIRECTORY_MISSING' });
    expect(machine.done).not.toContain('create');
  });

  it('starts an existing cluster although other nodes in the data directory are incomplete', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    await markInitialising(machine.data, 'restore', ['m1', 'm2']);
    await machine.startAndStop();
    expect(machine.done).not.toContain('create');
  });

  it('makes nothing while a port is taken', async () => {
    const machine = new Machine();
    machine.portsFail = true;
    await expect(machine.start()).rejects.toMatchObject({ reason: 'PORT_IN_USE' });
    expect(existsSync(machine.data)).toBe(false);
    expect(machine.nodes.spawned).toEqual([]);
  });

  it('resumes an interrupted sample import with the same dates', async () => {
    const machine = new Machine();
    machine.publishFails = true;
    await machine.startAndStop();
    expect(machine.terminal.stderr).toContain('no leader');
    expect(pendingSample(machine.data)).toBe('2026-11-23');
  });

  it.each([
    [
      { shop: 'http://s/', console: 'http://c/', staff: 'http://t/' },
      /\n +Shop +http:\/\/s\/ .*\n +Console +http:\/\/c\/ .*\n +Staff +http:\/\/t\/ .*\n\nready: /,
    ],
    [{ failure: 'the port is in use' }, /are not served: the port is in use\n\nready: /],
  ])('shows the gateway %j above the ready line, and stops it before the services', async (web, screen) => {
    const machine = new Machine();
    await machine.startAndStop({ services: true, web });
    expect(machine.terminal.stdout).toMatch(screen);
    expect(machine.done.slice(-2)).toEqual(['gateway ends', 'services end before 0 nodes']);
  });

  it('starts the services after the sample, lists them on the screen, and stops them before the nodes', async () => {
    const machine = new Machine();
    await machine.startAndStop({ services: true });
    const [, , published, ...services] = machine.done;
    expect(published).toMatch(/^publish/);
    expect(services).toEqual(['services of a new cluster', 'services end before 0 nodes']);
    expect(machine.terminal.stdout).toContain('  orders are served on 127.0.0.1:7401\n');
    expect(machine.terminal.stdout).toMatch(/\nready: 3 nodes, .*\nstopping all nodes\nstopped\n$/);
  });

  it('publishes no sample with --no-sample', async () => {
    const machine = new Machine();
    await machine.startAndStop({ sample: false });
    expect(machine.done).toEqual(['ports 9', 'create']);
    expect(pendingSample(machine.data)).toBeUndefined();
  });

  it('fails and stops all other nodes when a node dies on the first start', async () => {
    const machine = new Machine();
    machine.silent.add('n2');
    const refused = expect(machine.start()).rejects.toMatchObject({
      reason: 'NOT_READY',
      message: expect.stringContaining('n2 exited') as string,
    });
    await settle();
    await machine.nodes.die('n2', { code: 1, signal: null });
    await refused;
    expect(machine.nodes.signals).toEqual(['n1 SIGTERM', 'n3 SIGTERM']);
    expect(machine.terminal.stderr).toContain('n2 exited with code 1');
  });

  it('serves without a node that dies later, and says how to start it by hand', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    machine.silent.add('n2');
    const code = machine.start();
    await settle();
    await machine.nodes.die('n2', { code: null, signal: 'SIGKILL' });
    await machine.shows('\nready: 2 nodes');
    expect(machine.terminal.stderr).toContain('n2 was killed by SIGKILL');
    expect(machine.terminal.stderr).toContain(`railkv serve --config ${machine.config} --node n2`);
    machine.stop();
    expect(await code).toBe(EXIT.ok);
  });

  it('does not suggest restarting a node that was removed from the cluster', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    machine.silent.add('n2');
    const code = machine.start();
    await settle();
    await machine.nodes.die('n2', { code: EXIT.removed, signal: null });
    await machine.shows('\nready: 2 nodes');
    expect(machine.terminal.stderr).toContain('it was permanently removed from the cluster');
    expect(machine.terminal.stderr).not.toContain('start it again');
    machine.stop();
    await code;
  });

  it('gives up when the cluster does not come up in time', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    machine.silent.add('n1');
    await expect(machine.start()).rejects.toMatchObject({ reason: 'NOT_READY' });
    expect(machine.nodes.signals).toHaveLength(3);
  });

  it('names the joined nodes that it does not start, before it waits and when it gives up', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    const nodes = [{ ...sampleCluster.nodes[0]!, nodeId: 'n4' }];
    const members = nodes.map((node) => ({ ...node, peerAddress: '', labels: {}, placement: true }));
    const known = { clusterId: 'test', revision: 1, removed: '', nodes: members };
    writeFileSync(join(machine.data, 'n1.cluster.json'), JSON.stringify(known));
    machine.silent.add('n1');
    const advice = /also has n4, .* railkv serve --data DIR/;
    await expect(machine.start()).rejects.toMatchObject({
      details: { next: expect.stringMatching(advice) as string },
    });
    expect(machine.terminal.stdout).toMatch(advice);
  });

  it('stops cleanly on a signal while it waits for readiness', async () => {
    const machine = new Machine('n1', 'n2', 'n3');
    machine.silent.add('n1');
    const code = machine.start();
    await settle();
    machine.stop();
    expect(await code).toBe(EXIT.ok);
  });
});
