/**
 * Tests a rolling upgrade. The cluster keeps selling, enables a new feature only when every node supports it, and then refuses
 * downgrades.
 */

import { describe, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { ENTRY_FORMAT_MAX, FLOOR_LEVEL, VERSIONS, type Versions } from '../../src/proto/versions.js';
import type { TicketMachine } from '../../src/store/tickets/ticket-machine.js';
import { changeGroup } from '../sim/change-group.js';
import type { Cluster } from '../sim/cluster.js';
import { purchase } from '../sim/sample-commands.js';
import { at, Crowd, connect, onSale, runOf, soldOf } from '../sim/split-world.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

const BEFORE: Versions = { protocolMin: 5, protocolMax: 6, level: FLOOR_LEVEL };

let cluster: Cluster;

async function restart(id: string, versions: Versions): Promise<void> {
  const node = cluster.node(id);
  await cluster.finish(node.stop());
  node.install(versions);
  await cluster.finish(node.start());
  await cluster.until(() => node.up && node.running.notReady() === undefined, `${id} is back`);
}

const levels = (): number[] => cluster.live().map((node) => node.running.core.view.level);

/** Starts a node that is expected to exit by itself, and returns its exit reason. */
async function ends(id: string): Promise<string> {
  const node = cluster.node(id);
  void node.start().catch(() => undefined);
  await cluster.until(() => !node.up, `${id} ends`);
  return node.exitReason ?? '';
}

describe('a cluster of the previous release', () => {
  it('keeps selling during an upgrade, rises only after the last node is upgraded, and then refuses downgrades', async () => {
    const made = await onSale({ versions: BEFORE });
    cluster = made.cluster;
    const { group } = made;
    const crowd = new Crowd(cluster, [await connect(cluster, 'c0'), await connect(cluster, 'c1')]);
    const formats = () =>
      cluster.live().map((node) => (node.replica(group)!.machine as TicketMachine).markedFormat);
    const split = () => changeGroup(cluster, group, { splitGroup: { key: at('G5') } });
    await cluster.run(2_000);
    expect(levels()).toEqual([32, 32, 32]);

    for (const id of ['n1', 'n2']) {
      const before = crowd.count;
      await restart(id, VERSIONS);
      await cluster.run(3_000);
      expect(crowd.count).toBeGreaterThan(before);
      expect(levels()).toEqual([32, 32, 32]);
      expect(formats()).not.toContain(ENTRY_FORMAT_MAX);
    }
    expect(cluster.node('n1').running.core.versions.runsPrevious('n2')).toBe(false);
    expect(cluster.node('n1').running.core.versions.runsPrevious('n3')).toBe(true);

    await restart('n3', VERSIONS);
    await cluster.until(() => levels().every((level) => level === VERSIONS.level), 'the new is switched on');
    const child = (await split()).child?.group ?? 0;
    expect(child).toBeGreaterThan(group);
    await cluster.run(1_000);

    await cluster.finish(cluster.node('n2').stop());
    cluster.node('n2').install(BEFORE);
    expect(await ends('n2')).toContain(`the cluster is at level ${VERSIONS.level}`);
    expect(await ends('n2')).toContain('supports levels up to 32: start');
    cluster.node('n2').install(VERSIONS);
    await cluster.finish(cluster.node('n2').start());
    await cluster.run(2_000);

    await crowd.end();
    expect(crowd.failures).toEqual([]);
    expect([...cluster.node('n2').running.core.damaged]).toEqual([]);
    const client = await connect(cluster, 'auditor');
    for (const [run, sold] of crowd.sold) {
      const [train = '', date = ''] = run.split('/');
      expect(await soldOf(cluster, client, runOf(train, date))).toBe(sold.size);
    }
  });

  it('admits no node of that release once it has risen', async () => {
    cluster = (await onSale({ versions: BEFORE })).cluster;
    for (const id of ['n1', 'n2', 'n3']) await restart(id, VERSIONS);
    await cluster.until(() => levels().every((level) => level === VERSIONS.level), 'the new is switched on');
    await expect(cluster.join('n4', { versions: BEFORE })).rejects.toMatchObject({
      reason: 'VERSION_TOO_OLD',
      message: expect.stringContaining('supports levels up to 32'),
    });
    await cluster.join('n4');
  });

  it('waits for a node that is down, because it may return with any version', async () => {
    cluster = (await onSale({ versions: BEFORE })).cluster;
    cluster.node('n3').kill();
    for (const id of ['n1', 'n2']) await restart(id, VERSIONS);
    await cluster.run(20_000);
    expect(levels()).toEqual([32, 32]);
    cluster.node('n3').install(VERSIONS);
    await cluster.finish(cluster.node('n3').start());
    await cluster.until(() => levels().every((level) => level === VERSIONS.level), 'the new is switched on');
  });
});

describe('a result of GetOutcome', () => {
  const ahead = (ms: number): number => EPOCH_MS + cluster.time.nowMs + ms;
  const ask = (askedRequestId: string, askedNotAfterMs: number) => ({
    requestId: `what-of-${askedRequestId}`,
    notAfterMs: ahead(60_000),
    getOutcome: { run: runOf('G1'), askedRequestId, askedNotAfterMs },
  });

  /**
   * Whether a reported outcome is final. The test sends a duplicate of a request after the first attempt has expired, and the
   * duplicate must get the stored result instead of running again.
   */
  async function staysSo(group: number, id: string): Promise<boolean> {
    const bought = purchase(0, id, { run: runOf('G1') }).purchase;
    const refused = (ms: number) => ({
      requestId: id,
      notAfterMs: ahead(ms),
      purchase: { ...bought, class: 'none' },
    });
    const copy = refused(60_000);
    const first = await cluster.execute(group, refused(1_000));
    expect(first.answer?.refusal?.reason).toBe('CLASS_NOT_FOUND');
    const told = await cluster.execute(group, ask(id, copy.notAfterMs));
    expect(told.answer?.asked?.refusal?.reason).toBe('CLASS_NOT_FOUND');
    await cluster.run(2_000);
    return (await cluster.execute(group, copy, { maybeDone: true })).answer?.repeated === true;
  }

  it('is final', async () => {
    const made = await onSale();
    cluster = made.cluster;
    expect(await staysSo(made.group, 'asked')).toBe(true);
  });

  it('cannot be requested with an impossible notAfter, which would keep a row forever', async () => {
    const made = await onSale();
    cluster = made.cluster;
    const refused = await cluster.execute(made.group, ask('x', ahead(60 * 60_000)));
    expect(refused.failure).toMatchObject({
      reason: 'INVALID_REQUEST',
      metadata: { field: 'asked_not_after_ms' },
    });
    const asked = await cluster.execute(made.group, ask('x', ahead(14 * 60_000)));
    expect(asked.answer?.asked?.refusal?.reason).toBe('ABANDONED');
  });
});

describe('a process that an upgrade has left behind', () => {
  it('exits at an entry that it cannot read, and its replica is intact under the newer version', async () => {
    const { cluster: made, group } = await onSale();
    cluster = made;
    await changeGroup(cluster, group, { splitGroup: { key: at('G5') } });
    const n3 = cluster.node('n3');
    n3.kill();
    n3.install(BEFORE);
    expect(await ends('n3')).toMatch(/reads formats up to 23|the cluster is at level \d/);
    n3.install(VERSIONS);
    await cluster.finish(n3.start());
    await cluster.run(2_000);
    expect([...n3.running.core.damaged]).toEqual([]);
  });

  it('is refused if there is no common protocol version, with both ranges and the remedy', async () => {
    const { cluster: made } = await onSale();
    cluster = made;
    const { versions, view } = cluster.node('n1').running.core;
    const hello = new pb.Hello({ nodeId: 'n2', protocolMin: 8, protocolMax: 9, level: 40, version: '9.0' });
    const refusal = versions.check(hello, view);
    expect(refusal?.reason).toBe('PROTOCOL');
    expect(refusal?.message).toBe(
      "node n2 (railkv 9.0) speaks versions 8 to 9 of the protocol between nodes, node n1 (railkv sim) 6 to 7: upgrade n1 to a version that speaks one of the other's",
    );
  });
});
