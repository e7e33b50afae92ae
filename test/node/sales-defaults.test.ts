/** Tests on whole nodes that a cluster whose operator has chosen nothing gives no ticket away, and notifies its buyers. */
import { describe, expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { LINE, lineEntry, purchase } from '../sim/sample-commands.js';
import { runOn } from '../sim/site/cli.js';
import { connect } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { restoreFiles, saveFiles } from './snapshot-files.js';

const OLD = { ...VERSIONS, level: VERSIONS.level - 1 };

async function upgrade(cluster: Cluster): Promise<void> {
  for (const node of cluster.nodes) {
    await cluster.finish(node.stop());
    node.install(VERSIONS);
    await cluster.finish(node.start());
  }
  await cluster.until(
    () => cluster.live().every(({ running }) => running.core.view.level === VERSIONS.level),
    'the level has risen',
  );
}

describe('a line without fares, in a cluster that has fares', () => {
  async function railway(options: Partial<ClusterOptions> = {}) {
    const { cluster, group } = await trainOnSale(options);
    await cluster.registerLines([{ ...lineEntry(), line: 'priced' }]);
    const { tickets } = await connect(cluster, 'orders');
    const record = (withFares: string[]) =>
      cluster.finish(tickets.recordFares({ report: { withFares, withoutFares: [], othersAssumed: false } }));
    await record(['priced']);
    let count = 0;
    const buy = async (): Promise<string> => {
      await cluster.run(1_000);
      const { services } = await cluster.waitForLeader(group);
      const command = pb.Command.encode(purchase(cluster.time.nowMs, `r${++count}`)).finish();
      const request = new pb.ExecuteRequest({ routed: { group }, command });
      const { failure } = await cluster.finish(
        services.tickets.execute({ id: 'alice', role: 'buyer' }, request, Infinity),
      );
      return failure?.message ?? 'sold';
    };
    return { cluster, tickets, record, buy };
  }

  it('sells to a buyer only while it is declared free', async () => {
    const { cluster, buy } = await railway();
    expect((await runOn(cluster, 'sales')).out).toContain(`because they lack fares: ${LINE}`);
    const [, advice = ''] = /railkv (sales --free \w+)/.exec(await buy()) ?? [];
    expect((await runOn(cluster, advice)).out).toContain(`done free lines: ${LINE}`);
    expect(await buy()).toBe('sold');
    await runOn(cluster, `sales --not-free ${LINE}`);
    expect(await buy()).toContain('has no fares although other lines do');
  });

  it('stops being free when it gets fares, even if they are forgotten later', async () => {
    const { cluster, record, buy } = await railway();
    await runOn(cluster, `sales --free ${LINE}`);
    await record([LINE]);
    expect((await runOn(cluster, `sales --free ${LINE}`)).err).toContain('has fares, so it cannot be free');
    await runOn(cluster, `sales --forget-fares ${LINE}`);
    expect(await buy()).toContain('has no fares although other lines do');
  });

  it('cannot be named with a wrong id', async () => {
    const { cluster, tickets } = await railway();
    await expect(cluster.finish(tickets.recordFares({ notFree: ['jinhu'] }))).rejects.toMatchObject({
      reason: 'LINE_NOT_FOUND',
    });
  });

  it('sells as before until the level can store a declaration, and doctor names it', async () => {
    const { cluster, buy } = await railway({ versions: OLD });
    expect(await buy()).toBe('sold');
    expect((await runOn(cluster, `sales --free ${LINE}`)).err).toContain('needs the cluster to be at level');
    expect((await runOn(cluster, 'doctor --recheck 0')).out).toContain(`none for 1 line, such as ${LINE}`);
    await upgrade(cluster);
    expect(await buy()).toContain('has no fares although other lines do');
  });
});

describe('a cluster with a notification service', () => {
  /** Connects a consumer, and returns the modes that the nodes have some seconds later. */
  async function modesWith(cluster: Cluster, kind: 'messages' | 'money' = 'messages'): Promise<string[]> {
    const { ledger } = await connect(cluster, 'services');
    const subscription = ledger.subscribe({ kinds: [kind], concurrency: 1 }, async () => {});
    await cluster.run(5_000);
    await cluster.finish(subscription.stop());
    return [...new Set(cluster.live().map(({ running }) => running.core.view.sales))];
  }

  it('notifies every buyer from then on, until an operator chooses otherwise', async () => {
    const cluster = await Cluster.start({ seed: 1 });
    expect(await modesWith(cluster, 'money')).toEqual(['open']);
    expect(await modesWith(cluster)).toEqual(['notify']);
    await runOn(cluster, 'sales open');
    expect(await modesWith(cluster)).toEqual(['open']);
  });

  it.each([
    ['nothing', {}, undefined, 'notify'],
    ['its cluster file', { sales: 'open' }, undefined, 'open'],
    ['an operator', {}, 'sales open', 'open'],
  ] as const)(
    'keeps its mode below level 33, and then follows the choice of %s',
    async (_, options, command, mode) => {
      const cluster = await Cluster.start({ seed: 1, versions: OLD, ...options });
      if (command) await runOn(cluster, command);
      expect(await modesWith(cluster)).toEqual(['open']);
      await upgrade(cluster);
      expect(await modesWith(cluster)).toEqual([mode]);
    },
  );
});

it.each([
  ['open', 'paid', 'paid'],
  ['paid', 'open', 'paid'],
  ['notify', undefined, 'notify'],
] as const)(
  'a snapshot in the mode %s is restored with a file that says %s as %s, without its free lines',
  async (saved, stated, sales) => {
    const { cluster: former } = await trainOnSale({ sales: saved });
    await runOn(former, `sales --free ${LINE}`);
    const { directory } = await saveFiles(former, await connect(former, 'operator'));
    const { out } = await runOn(await restoreFiles(former, directory, 1, 0, stated), 'sales -o json');
    expect(JSON.parse(out)).toMatchObject({ sales, freeLines: [] });
  },
);

it('sales notify says that no buyer is notified while no service runs', async () => {
  const { out, err } = await runOn(await Cluster.start({ seed: 1 }), 'sales notify');
  expect(out + err).toContain('no buyer is notified until a notification service runs');
});
