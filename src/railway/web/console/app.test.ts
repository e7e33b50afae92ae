import { describe, expect, it } from 'vitest';
import {
  BUYER,
  FakeConsole,
  HOSTILE,
  problemsIn,
  problemsOn,
  SCREENS,
  textOf,
} from '../../../../test/web/fake-console.js';
import { lineRange } from '../../../rules/cluster/line-ranges.js';
import { shellWord } from '../../../text/shell-word.js';

async function started(prepare: (fake: FakeConsole) => void = () => {}, basePath = ''): Promise<FakeConsole> {
  const fake = new FakeConsole(basePath);
  prepare(fake);
  fake.poller.start();
  await fake.clock.advance(3_000);
  return fake;
}

const commandsOn = (page: string): string[] =>
  [...page.matchAll(/<code>(.*?)<\/code>/g)].map(([, command = '']) => textOf(command));

/** Returns the text of each row of the replica map. */
const mapOn = (page: string): string[] =>
  [...(/<table class="map">.*?<tbody>(.*?)<\/tbody>/s.exec(page)?.[1] ?? '').matchAll(/<tr.*?<\/tr>/gs)].map(
    ([row]) => textOf(row),
  );

it("the traffic screen shows a gateway's view and refusals, through its failure and restart", async () => {
  const fake = await started();
  const refusing = (searches: number) => (): string =>
    [
      'view_age_seconds 21.5',
      'view_dates 14',
      'view_bytes 0',
      'refused_total{class="order"} 0',
      `refused_total{class="search"} ${searches}`,
    ]
      .map((line) => `railkv_web_${line}\n`)
      .join('');
  const shown = async (metrics: () => string, afterMs = 4_000): Promise<string> => {
    fake.metrics = metrics;
    await fake.clock.advance(afterMs);
    return textOf(await fake.page('/traffic'));
  };
  expect(await shown(refusing(100))).toMatch(/w1:7502 21.5 s 14 0 B search 100 [^(]/);
  expect(await shown(refusing(180))).toContain('search 180 (now 20.0/s)');
  expect(await shown(refusing(900), 60_000)).toMatch(/search 900 [^(]/);
  expect(
    await shown(() => {
      throw new Error('timed out');
    }),
  ).toContain('w1:7502 no response timed out - - -');
  expect(await shown(refusing(3))).toMatch(/search 3 [^(]/);
  expect(await shown(() => '')).toContain('w1:7502 not reported');
});

describe('the overview', () => {
  it('shows a healthy cluster with its traffic', async () => {
    const text = textOf(await (await started()).page('/'));
    expect(text).toContain('nothing needs attention');
    expect(text).toContain('Nodes up 3 of 3 Groups with a leader 4 of 4');
    expect(text).toMatch(/Sales read \d s ago 30.0 paid\/s 0\S* held\/s/);
    expect(text).toMatch(/Refusals by reason read \d s ago SOLD_OUT 6.0\/s/);
  });

  it('shows a node failing, the elections that follow, and its return', async () => {
    const fake = await started();
    await fake.page('/');
    fake.down.add('n2');
    await fake.clock.advance(3_000);
    const failed = await fake.page('/');
    expect(problemsOn(failed)).toEqual(['node-silent n2']);
    expect(commandsOn(failed)).toEqual(['railkv serve --node n2', 'railkv node decommission n2 --lost']);
    expect(mapOn(failed)[1]).toBe('1 plain keys leader unreachable follower');
    fake.down.clear();
    await fake.clock.advance(3_000);
    const healed = textOf(await fake.page('/'));
    expect(healed).toContain('nothing needs attention');
    expect(healed).toMatch(
      /n2 took the lead of group 1 .* n2 responds again .* n1 took the lead of group 1 .* n2 stopped responding/,
    );
  });

  it('keeps the last view, with its age, while no node responds', async () => {
    const fake = await started();
    for (const node of ['n1', 'n2', 'n3']) fake.down.add(node);
    await fake.clock.advance(60_000);
    const page = await fake.page('/');
    expect(textOf(page)).toMatch(
      /cannot read the cluster This page shows the last view, which was read [6-9]\d s ago .* no node responds/,
    );
    expect(page).not.toContain('verdict good');
    expect(mapOn(page)).toHaveLength(4);
  });

  it.each([[['n2', 'n3']], [['n1', 'n2', 'n3']]])('has the command that starts each of %s', async (down) => {
    const fake = await started();
    for (const node of down) fake.down.add(node);
    await fake.clock.advance(60_000);
    const page = await fake.page('/');
    const [remedy = ''] = /<ol class="remedy".*?<\/ol>/s.exec(page) ?? [];
    expect(commandsOn(remedy).slice(0, down.length)).toEqual(
      down.map((node) => `railkv serve --node ${node}`),
    );
    expect(page.includes('<body class="console outdated">')).toBe(down.length === 3);
  });

  it('does not wait for a cluster that hangs', async () => {
    const fake = await started();
    fake.delayMs = 3_600_000;
    await fake.clock.advance(20_000);
    const beganMs = fake.clock.monotonicMs();
    for (const path of ['/', '/moves']) expect((await fake.request(path)).status).toBe(200);
    expect(fake.clock.monotonicMs() - beganMs).toBe(2_000);
  });

  it('answers 503 until the cluster has responded once', async () => {
    const fake = await started((each) => each.down.add('n1').add('n2').add('n3'));
    const response = await fake.request('/');
    expect(response.status).toBe(503);
    expect(textOf(await response.text())).toContain('The cluster is unavailable: no node responds');
  });
});

describe('the problems', () => {
  it.each([[['n2']], [['n2', 'n3']]])('are those of railkv status while %s is down', async (down) => {
    const fake = await started((each) => {
      each.makeBusy();
      for (const node of down) each.down.add(node);
    });
    const listed = problemsOn(await fake.page('/problems'));
    expect(listed).toContain('node-silent n2');
    expect(listed).toEqual(problemsIn(await fake.cli('status', '-o', 'json')));
  });

  it('of thousands of groups share one remedy on the overview, and are paged on their own screen', async () => {
    const fake = await started((each) => {
      each.groups = 3_000;
      each.down.add('n2').add('n3');
    });
    const overview = await fake.page('/');
    expect(textOf(overview)).toContain('and 2998 more with the same remedy');
    expect(overview.length).toBeLessThan(30_000);
    expect(problemsOn(await fake.page('/problems?page=31'))).toEqual(['node-silent n2', 'node-silent n3']);
  });

  it('are found by the doctor only when its button is pressed', async () => {
    const fake = await started((each) => each.down.add('n2'), '/ops');
    expect(textOf(await fake.page('/doctor'))).toContain('The checks have not run yet');
    const pressed = await fake.request('/doctor', { method: 'POST' });
    expect([pressed.status, pressed.headers.get('location')]).toEqual([303, '/ops/doctor']);
    const page = await fake.page('/doctor');
    expect(problemsOn(page)).toContain('node-silent n2');
    expect(textOf(page)).toContain('ok holds expired at their deadlines');
  });
});

describe('the map of replicas', () => {
  const large = () =>
    started((fake) => {
      fake.groups = 3_000;
      fake.replicas
        .set('2500 n1', { role: 'damaged', damage: 'bad checksum' })
        .set('1200 n1', { commit: 1_540, applied: 1_540 });
      fake.moves = [
        {
          operatorId: 1,
          group: 900,
          step: 0,
          steps: [{ joint: { removeNodeId: 'n2' } }, { transferLeader: { nodeId: 'n3' } }],
        },
      ];
    });

  it('puts corrupt, lagging and moving groups first', async () => {
    const rows = mapOn(await (await large()).page('/groups'));
    expect(rows).toHaveLength(100);
    expect(rows.slice(0, 4)).toEqual([
      '2500 line-2500 corrupt leader follower',
      '1200 line-1200 leader 1,500 behind 1,500 behind',
      '900 line-900 step 1 of 2: n2 leaves the group leader leaving next leader',
      '0 placement leader follower follower',
    ]);
  });

  it('finds a shared group by a line that its label does not name', async () => {
    const fake = await started((each) => {
      for (const node of ['n1', 'n2', 'n3'])
        each.replicas.set(`2 ${node}`, { range: lineRange('huning', 'jinghu') });
    });
    expect(mapOn(await fake.page('/groups?q=jingha'))).toEqual([
      expect.stringContaining('2 lines from huning to jinghu'),
    ]);
    expect(mapOn(await fake.page('/groups?q=longhai'))).toEqual([]);
  });

  it('is filtered and paged', async () => {
    const fake = await large();
    const groups = async (query: string) =>
      mapOn(await fake.page(`/groups?${query}`)).map((row) => Number.parseInt(row, 10));
    expect(await groups('show=problems')).toEqual([2_500, 1_200]);
    expect(await groups('show=moving&node=n2')).toEqual([900]);
    expect(await groups('q=+JingHu')).toEqual([2]);
    expect(await groups('node=n9')).toEqual([]);
    expect((await groups('page=99999')).at(-1)).toBe(2_999);
    expect(await groups('page=-1')).toEqual(await groups('page=x'));
    expect(await fake.page('/groups?q=line-1&page=2')).toContain('href="/groups?q=line-1&amp;page=3"');
  });
});

describe('the other screens', () => {
  it('draw which seats are taken on which segments', async () => {
    const page = await (await started()).page('/runs/seats?line=jinghu&train=G101&date=2026-12-01&coach=1');
    expect(page).toContain('d="M0 0h2v1h-2zM0 1h1v1h-1z"');
    expect(textOf(page)).toMatch(/1A taken taken 1B taken free 2A free free Free seats/);
    expect(textOf(page)).toContain('1 free 1 sold, 1 held');
  });

  it('list the runs of a coming date unless one is chosen', async () => {
    const fake = await started();
    expect(textOf(await fake.page('/runs'))).toMatch(/jinghu on 2026-12-01 .* G101/);
    expect(textOf(await fake.page('/runs?date=2026-01-01'))).toContain('No run is published');
  });

  it("show a room's queue, and the room itself while no order service runs", async () => {
    const fake = await started((each) => each.makeBusy());
    expect(textOf(await fake.page('/rooms'))).toMatch(
      /Room spring admitting .* Waiting 9,000 Admitted 3,000 of 12,000 .* last buyer 1m/,
    );
    fake.down.add('services');
    await fake.clock.advance(5_000);
    const page = await fake.page('/rooms');
    expect(textOf(page)).toContain('Room spring no order service responds');
    expect(commandsOn(page)).toContain('railkv room end spring');
  });

  it.each([
    ['/nothing', 404],
    ['/groups/77', 404],
    ['/groups/x', 404],
    ['/runs?date=2026-02-30', 400],
    ['/runs/seats', 400],
    ['/runs/seats?line=jinghu&train=G0&date=2026-12-01', 404],
  ])('answer %s with %d', async (path, status) => {
    const response = await (await started()).request(path);
    expect(response.status).toBe(status);
    expect(await response.text()).toContain('<h1>');
  });
});

describe('every screen', () => {
  async function allPages(): Promise<string[]> {
    const fake = await started((each) => {
      each.text = HOSTILE;
      each.makeBusy();
      each.faults.push({
        kind: 'rules-rejected',
        cause: 'x',
        next: `check it: railkv fares check ${shellWord(HOSTILE)}; or: railkv x ${HOSTILE}`,
      });
    }, '/ops');
    await fake.request('/doctor', { method: 'POST' });
    const asked = new URLSearchParams({ q: HOSTILE, line: HOSTILE, train: HOSTILE, date: '2026-12-01' });
    const pages: string[] = [];
    for (const path of [
      ...SCREENS,
      `/groups?${asked}`,
      `/runs?${asked}`,
      `/runs/seats?${asked}`,
      '//other.example/',
    ])
      pages.push(await fake.page(path));
    return pages;
  }

  it('shows hostile text as text, also in a command to copy', async () => {
    const pages = await allPages();
    for (const page of pages) expect(page).not.toMatch(/<img src=x|onerror="|\u202e/);
    expect(textOf(pages[0]!)).toContain(HOSTILE.replace('\u202e', '\\u202e'));
    const quoting = commandsOn(pages[1]!).filter((command) => command.includes('touch'));
    expect(quoting).toEqual([`railkv fares check ${shellWord(HOSTILE)}`]);
  });

  it("shows no buyer's name or address, although the cluster reports them", async () => {
    const pages = await allPages();
    expect(problemsOn(pages[1]!)).toContain('messages-given-up orders');
    for (const page of pages) expect(page).not.toContain(BUYER);
  });

  it('links only below its prefix, and has no inline style or script', async () => {
    for (const page of await allPages()) {
      const targets = [...page.matchAll(/ (?:href|src|action)="([^"]*)"/g)].map(([, target]) => target);
      expect(targets.filter((target) => !/^(\/ops\/(?!\/)|#)/.test(target ?? ''))).toEqual([]);
      expect(page).not.toMatch(/ style=|<style|<script[^>]*>[^<]/);
    }
  });
});
