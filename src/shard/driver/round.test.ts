import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DEFAULT_SETTINGS } from '../placement-settings.js';
import { clusterOf, counts, crowd, voters } from '../testing/cluster-views.js';
import { type SimCluster, simGroup, simNode } from '../testing/sim-cluster.js';
import { colocationOf } from './isolation.js';
import type { ViewGroup, ViewNode } from './scheduler-view.js';
import { places } from './target.js';

describe('balance', () => {
  it('fills new nodes with as few moves as there can be, then spreads the leaders', () => {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const sim = clusterOf(
      names.map((name) => simNode(name)),
      crowd(10, ['n1', 'n2', 'n3']),
    );
    sim.settle(100);
    expect(counts(sim, 'copies')).toEqual([6, 6, 6, 6, 6]);
    expect(counts(sim, 'leads')).toEqual([2, 2, 2, 2, 2]);
    expect(sim.moves).toBe(12);
  });

  it('moves an only replica for a decommission, but not to a node that joins', () => {
    const groups = [1, 2, 3, 4].map((id) => simGroup(id, ['n1'], { wanted: 1 }));
    const sim = clusterOf([simNode('n1'), simNode('n2')], groups);
    expect(sim.decide()).toEqual([]);
    sim.putNode(simNode('n1', { state: 'decommissioning' }));
    sim.settle(50);
    expect(counts(sim, 'copies')).toEqual([0, 4]);
  });

  it('leaves a difference of one, and of a few percent, alone', () => {
    const sim = clusterOf(
      ['n1', 'n2', 'n3', 'n4'].map((name) => simNode(name)),
      [simGroup(1, ['n1', 'n2', 'n3'])],
    );
    expect(sim.decide()).toEqual([]);
  });

  it('moves leaders along a chain if the busiest node shares no group with the least busy', () => {
    const groups = [
      ...crowd(4, ['n1', 'n2']),
      ...Array.from({ length: 2 }, (_, at) => simGroup(at + 10, ['n2', 'n3'])),
    ];
    const sim = clusterOf(
      ['n1', 'n2', 'n3'].map((name) => simNode(name)),
      groups,
    );
    sim.settings = { ...DEFAULT_SETTINGS, balancePercent: 50 };
    for (const group of groups) sim.workLists.forget(group.group);
    sim.settle(50);
    expect(counts(sim, 'leads')).toEqual([2, 2, 2]);
  });

  it('never worsens isolation, so the only node of a zone keeps all replicas of that zone', () => {
    const nodes = [
      simNode('a1', { zone: 'a' }),
      simNode('a2', { zone: 'a' }),
      simNode('b1', { zone: 'b' }),
      simNode('c1', { zone: 'c' }),
    ];
    const sim = clusterOf(nodes, crowd(8, ['a1', 'b1', 'c1']));
    sim.settle(100);
    expect(counts(sim, 'copies')).toEqual([4, 4, 8, 8]);
  });

  it('is not blocked by one group without another possible leader', () => {
    const nodes = [
      simNode('n1'),
      simNode('n2'),
      ...['d1', 'd2'].map((name) => simNode(name, { state: 'draining' })),
    ];
    const sim = clusterOf(
      [...nodes, simNode('n3')],
      [simGroup(1, ['n1', 'd1', 'd2']), simGroup(2, ['n1', 'n3'])],
    );
    sim.settle(50);
    expect(voters(sim.view.group(2)).toSorted()).toEqual(['n2', 'n3']);
  });

  it('proceeds no faster than nodes may receive replicas', () => {
    const sim = clusterOf(
      ['n1', 'n2', 'n3', 'n4'].map((name) => simNode(name)),
      crowd(40, ['n1', 'n2', 'n3']),
    );
    const decided = sim.decide();
    expect(decided.filter(({ kind }) => kind === 'balance-replica')).toHaveLength(
      DEFAULT_SETTINGS.arrivingMax,
    );
    expect(sim.decide().filter(({ kind }) => kind === 'balance-replica')).toEqual([]);
  });
});

describe('zones and hosts', () => {
  it('are kept apart as soon as a node allows it, and the reason is said while none does', () => {
    const nodes = ['a1', 'a2', 'b1'].map((name) => simNode(name, { zone: name[0] ?? '' }));
    const sim = clusterOf(nodes, crowd(1, ['a1', 'a2', 'b1']));
    expect(sim.decide()).toEqual([]);
    expect([...sim.workLists.crowded]).toEqual([1]);
    sim.putNode(simNode('c1', { zone: 'c' }));
    expect(sim.decide()).toMatchObject([{ kind: 'zone' }]);
    sim.settle(10);
    expect(voters(sim.view.group(1)).map((node) => node[0])).toEqual(expect.arrayContaining(['a', 'b', 'c']));
  });

  it('do not keep a cluster of two zones from being balanced', () => {
    const nodes = ['a1', 'a2', 'b1', 'b2'].map((name) => simNode(name, { zone: name[0] ?? '' }));
    const sim = clusterOf(nodes, crowd(8, ['a1', 'a2', 'b1']));
    sim.settle(50);
    expect(Math.max(...counts(sim, 'copies')) - Math.min(...counts(sim, 'copies'))).toBeLessThanOrEqual(2);
  });
});

describe('maintenance', () => {
  it('stops everything but leaders of drained nodes, and repairs when that was said', () => {
    const sim = clusterOf(
      ['n1', 'n2', 'n3', 'n4'].map((name) => simNode(name)),
      crowd(4, ['n1', 'n2', 'n3']),
    );
    const maintenance = { ...DEFAULT_SETTINGS.maintenance, on: true };
    sim.settings = { ...DEFAULT_SETTINGS, maintenance };
    sim.putNode(simNode('n3', { health: 'down' }));
    expect(sim.decide()).toEqual([]);
    expect(sim.workLists.waiting.get(1)).toContain('railkv maintenance off');
    sim.settings = { ...DEFAULT_SETTINGS, maintenance: { ...maintenance, repairs: true } };
    expect(new Set(sim.decide().map(({ kind }) => kind))).toEqual(new Set(['repair']));
  });
});

describe('a hot group', () => {
  it('is split where its leader says, once it has been hot for a while', () => {
    const splitKey = Uint8Array.of(1, 2, 3);
    const sim = clusterOf(
      ['n1', 'n2', 'n3'].map((name) => simNode(name)),
      [simGroup(1, ['n1', 'n2', 'n3'], { commandsPerSecond: 9_000, splitKey })],
    );
    sim.workLists.hot.set(1, 0);
    expect(sim.decide()).toEqual([]);
    sim.nowMs = DEFAULT_SETTINGS.splitAfterMs;
    expect(sim.decide()).toMatchObject([{ kind: 'split', steps: [{ kind: 'split', key: splitKey }] }]);
  });
});

describe('from any initial state', () => {
  const node = fc.record({
    zone: fc.constantFrom('', 'a', 'b', 'c'),
    host: fc.constantFrom('', '', '', 'h1', 'h2'),
    state: fc.constantFrom('active', 'active', 'active', 'active', 'draining', 'decommissioning'),
    health: fc.constantFrom('up', 'up', 'up', 'up', 'up', 'disconnected', 'down'),
  });
  const view = fc.record({
    labelled: fc.boolean(),
    nodes: fc.array(node, { minLength: 3, maxLength: 9 }),
    groups: fc.array(
      fc.record({
        seed: fc.integer({ min: 0, max: 10_000 }),
        copies: fc.integer({ min: 1, max: 5 }),
        wanted: fc.constantFrom(1, 3, 3, 3, 5),
        damaged: fc.constantFrom(-1, -1, -1, -1, 0, 1),
      }),
      { minLength: 1, maxLength: 25 },
    ),
    order: fc.iterator(fc.nat({ max: 3 })),
  });

  function build(drawn: {
    labelled: boolean;
    nodes: { zone: string; host: string; state: string; health: string }[];
    groups: { seed: number; copies: number; wanted: number; damaged: number }[];
  }): SimCluster {
    const nodes = drawn.nodes.map((each, at) =>
      simNode(`n${at}`, {
        ...(drawn.labelled ? { zone: each.zone, host: each.host } : {}),
        state: each.state as ViewNode['state'],
        health: each.health as ViewNode['health'],
      }),
    );
    const groups = drawn.groups.map(({ seed, copies, wanted, damaged }, at) => {
      const start = seed % nodes.length;
      const names = nodes.map(({ node: name }) => name);
      const rotated = [...names.slice(start), ...names.slice(0, start)];
      const step = 1 + (Math.floor(seed / 100) % 2);
      const chosen = [...new Set(rotated.filter((_, place) => place % step === 0))].slice(0, copies);
      const group = simGroup(at + 1, chosen, {
        wanted,
        ackQuorum: Math.floor(Math.min(wanted, chosen.length) / 2) + 1,
      });
      const members = group.members.map((member, place) => ({
        ...member,
        damaged: place === damaged && chosen.length > 1,
      }));
      const leader = members.find(
        (member) =>
          !member.damaged && nodes.some(({ node: name, health }) => name === member.node && health === 'up'),
      );
      return { ...group, members, leader: leader?.node ?? '', preferred: leader?.node ?? '' };
    });
    return clusterOf(nodes, groups);
  }

  /** Copies that hold data and that nothing is wrong with. */
  const sound = (sim: SimCluster, group: ViewGroup): number =>
    group.members.filter(({ node: name, learner, damaged, caughtUp }) => {
      const entry = sim.view.node(name);
      return !learner && !damaged && caughtUp && entry !== undefined && entry.node.health !== 'down';
    }).length;

  it('the scheduler converges, balanced and isolated, and never drops below the initial or wanted replica count', async () => {
    await fc.assert(
      fc.property(view, (drawn) => {
        const sim = build(drawn);
        const order = drawn.order[Symbol.iterator]();
        const homes = new Map<string, number>();
        for (let round = 0; ; round += 1) {
          expect(round).toBeLessThan(400);
          const decided = sim.decide();
          for (const { group, steps } of decided)
            for (const step of steps) {
              if (step.kind !== 'addLearner') continue;
              const home = `${group}@${step.node}`;
              homes.set(home, (homes.get(home) ?? 0) + 1);
              expect(homes.get(home)).toBeLessThanOrEqual(2);
            }
          if (decided.length === 0 && sim.running.size === 0) break;
          // Some end this round, the others later, in any order.
          let ended = 0;
          const running = [...sim.running.keys()];
          for (const [at, id] of running.entries()) {
            const last = at === running.length - 1 && ended === 0;
            if (!last && (order.next().value ?? 0) === 0) continue;
            ended += 1;
            const before = sim.view.group(id);
            const floor = before === undefined ? 0 : Math.min(before.wanted, sound(sim, before));
            sim.finish(id, (after) => expect(sound(sim, after)).toBeGreaterThanOrEqual(floor));
          }
        }
        checkRest(sim);
      }),
      { numRuns: 400, seed: 274116990 },
    );
  });

  /** Nothing that one move could make better is left. */
  function checkRest(sim: SimCluster): void {
    const { view } = sim;
    const able = view.nodes().filter(({ node: { state, health } }) => state === 'active' && health === 'up');
    const someSilent = view
      .nodes()
      .some(({ node: { state, health } }) => state === 'active' && health === 'disconnected');
    for (const group of view.groups()) {
      if (sim.workLists.waiting.has(group.group)) continue;
      const nodes = voters(group);
      expect(nodes).toHaveLength(group.wanted);
      const now = colocationOf(places(view, nodes));
      for (const out of nodes)
        for (const {
          node: { node: name },
        } of able) {
          if (nodes.includes(name) || group.members.some((member) => member.node === name)) continue;
          const then = colocationOf(places(view, [...nodes.filter((each) => each !== out), name]));
          expect(then).toBeGreaterThanOrEqual(now);
        }
    }
    const unlabelled = able.every(({ node: { zone, host } }) => zone === '' && host === '');
    const groups = [...view.groups()];
    const calm = groups.every(({ group }) => !sim.workLists.waiting.has(group));
    if (!unlabelled || !calm || someSilent || able.length === 0) return;
    // In figures of its own: the limit that is checked must not be the code's. No count here comes near 40.
    for (const from of able)
      for (const to of able.filter(({ copies }) => from.copies.size - copies.size > 1)) {
        const candidates = groups.filter(({ group }) => from.copies.has(group) && !to.copies.has(group));
        // A replica may stay only if no other voter of its group could lead during the move.
        for (const { group } of candidates)
          expect(able.filter(({ copies }) => copies.has(group))).toHaveLength(1);
      }
  }
});
