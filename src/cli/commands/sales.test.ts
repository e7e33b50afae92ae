import { describe, expect, it } from 'vitest';
import type { ServiceStatus } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { runWith } from '../testing/fakes.js';
import { sampleCluster } from '../testing/samples.js';

function apis(over: Partial<typeof sampleCluster> = {}) {
  const set: unknown[] = [];
  return {
    set,
    cluster: {
      describe: () => Promise.resolve({ ...sampleCluster, ...over }),
      serviceStatus: async () => ({ services: ['orders', 'notifications'] }) as unknown as ServiceStatus,
    },
    operations: {
      setSettings: (settings: object) => {
        set.push(settings);
        return Promise.resolve(settings);
      },
    },
  };
}

describe('railkv sales', () => {
  it('shows the mode and the connected services', async () => {
    const { set, ...cluster } = apis({ sales: 'paid', services: ['orders.example:7300'] });
    const { stdout } = await runWith(['sales'], cluster);
    expect(stdout).toContain('sales mode is paid: every order gets notifications, and buyers get no ticket');
    expect(stdout).toContain('orders.example:7300');
    expect(set).toEqual([]);
  });

  it('returns the mode notify under that name', async () => {
    const { set, ...cluster } = apis();
    const ran = await runWith(['sales', 'notify', '-o', 'json'], cluster);
    expect(JSON.parse(ran.stdout)).toMatchObject({ sales: 'notify', changed: true });
    expect(set).toEqual([{ sales: 2 }]);
  });

  it('forgets the fares of one line, and refuses an unknown line', async () => {
    const { cluster } = apis();
    const sent: unknown[] = [];
    const tickets = {
      lines: async () =>
        ['a', 'b'].map((line, group) => ({ line, name: line, group, fares: 'recorded' as const })),
      recordFares: async (request: unknown) => void sent.push(request),
    };
    const ran = await runWith(['sales', '--forget-fares', 'a', '-o', 'json'], { cluster, tickets });
    expect(JSON.parse(ran.stdout)).toMatchObject({ linesWithFares: ['b'] });
    expect((await runWith(['sales', '--forget-fares', 'c'], { cluster, tickets })).code).toBe(EXIT.refused);
    expect(sent).toEqual([{ forget: ['a'], free: [], notFree: [] }]);
  });

  function trusting() {
    const { cluster } = apis();
    const lists: (readonly string[])[] = [];
    const operations = {
      setSettings: async () => ({}),
      trustAgencies: async (names: readonly string[]) => void lists.push(names),
    };
    return { lists, client: { cluster, operations } };
  }

  it('keeps the list of agencies if it refuses the line to forget', async () => {
    const { lists, client } = trusting();
    const ran = await runWith(['sales', '--no-trusted-agencies', '--forget-fares', 'c'], client);
    expect(ran.stderr).toContain('the cluster has no line c');
    expect(lists).toEqual([]);
  });

  it('does not take a mode after the list for an agency', async () => {
    const { lists, client } = trusting();
    const ran = await runWith(['sales', '--trusted-agencies', 'north', 'paid'], client);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('railkv sales paid --trusted-agencies north');
    expect(lists).toEqual([]);
    await runWith(['sales', 'open', '--trusted-agencies', 'paid'], client);
    expect(lists).toEqual([['paid']]);
  });

  it.each([
    ['north,south', 'separate several names with spaces'],
    ['agency:north', 'name an agency without its role'],
  ])('warns that %s is the name of one agency', async (name, advice) => {
    const { lists, client } = trusting();
    expect((await runWith(['sales', '--trusted-agencies', name], client)).stderr).toContain(advice);
    expect(lists).toEqual([[name]]);
    expect((await runWith(['sales', '--trusted-agencies', 'north'], client)).stderr).not.toContain('warning');
  });

  it('sets the mode, and suggests starting an order service', async () => {
    const { set, ...cluster } = apis();
    const ran = await runWith(['sales', 'paid', '-o', 'json'], cluster);
    expect(JSON.parse(ran.stdout)).toEqual({
      sales: 'paid',
      changed: true,
      trustedAgencies: null,
      services: [],
      linesWithFares: [],
      freeLines: [],
      linesLackingFares: [],
    });
    expect(set).toEqual([{ sales: 3 }]);
    expect((await runWith(['sales', 'paid'], apis({ sales: 'paid' }))).stdout).toContain('nothing to do');
    expect((await runWith(['sales', 'free'], cluster)).code).toBe(EXIT.usage);
  });
});
