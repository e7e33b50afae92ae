/** Opens the console in Chromium, behind the gateway's real listener and security headers, on a fake cluster whose state the tests set. */
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { nodeEnv } from '../../src/client/grpc/node-env.js';
import { assetsApp } from '../../src/railway/web/http/assets.js';
import { readAssets } from '../../src/railway/web/main/asset-files.js';
import { WebListener } from '../../src/railway/web/main/web-listener.js';
import { shellWord } from '../../src/text/shell-word.js';
import { lacksBrowser, launchBrowser, type Visit, type VisitOptions, visit } from './browser.js';
import { FakeConsole, HOSTILE, SCREENS } from './fake-console.js';

const PATIENTLY = { timeout: 60_000 };

describe.skipIf(lacksBrowser)('in Chromium, the console', () => {
  let browser: Browser;
  let listener: WebListener;
  let fake: FakeConsole;
  let visitor: Visit | undefined;

  async function open(path: string, options?: VisitOptions): Promise<Visit> {
    await fake.clock.advance(31_000);
    visitor = await visit(browser, options);
    await visitor.page.goto(`${listener.publicUrl}${path}`);
    return visitor;
  }

  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  beforeEach(async () => {
    const limits = { connections: 100, requestsInProgress: 100, requestsPerAddress: 10_000 };
    const events = { responded() {}, refused() {}, shed() {}, replayed() {} };
    listener = await WebListener.open(
      { address: '127.0.0.1:0', trustedProxies: [], limits },
      nodeEnv().clock,
      events,
    );
    fake = new FakeConsole();
    fake.poller.start();
    listener.mount([
      { name: 'assets', prefix: '/assets', app: assetsApp(readAssets()) },
      { name: 'console', prefix: '', app: fake.app },
    ]);
  });
  afterEach(async () => {
    await visitor?.close();
    await listener.close(0);
  });

  for (const { colorScheme, tags, ...options } of [
    { width: 320, script: true, colorScheme: 'light', tags: [] },
    { width: 320, script: false, colorScheme: 'dark', tags: ['campaign'] },
    { width: 1_280, script: true, colorScheme: 'dark', tags: [] },
    { width: 1_280, script: false, colorScheme: 'light', tags: ['campaign'] },
  ] as const) {
    const setting = `${options.width} px with script ${options.script} in ${colorScheme} colours`;
    it(`has no fault on any screen at ${setting}`, { tags: [...tags] }, async () => {
      fake.text = HOSTILE;
      fake.makeBusy();
      await fake.request('/doctor', { method: 'POST' });
      const { page, faults } = await open('/', options);
      await page.emulateMedia({ colorScheme });
      // The script draws the charts after the page has loaded.
      const plots = page.locator(options.script ? '.plot canvas' : '.plot svg');
      await expect.poll(() => plots.count(), PATIENTLY).toBe(3);
      const found: string[] = [];
      const check = async (path: string): Promise<void> => {
        await page.goto(`${listener.publicUrl}${path}`);
        found.push(...(await faults()));
        expect(await page.locator('img').count()).toBe(1);
      };
      for (const path of [...SCREENS, '/nothing']) await check(path);
      fake.down.add('n1').add('n3');
      await fake.clock.advance(10_000);
      await check('/');
      expect(found).toEqual([]);
    });
  }

  it('draws its charts without script', async () => {
    fake.makeBusy();
    const { page, faults } = await open('/', { width: 320, script: false });
    expect([await page.locator('.plot svg').count(), await faults()]).toEqual([3, []]);
  });

  it('filters groups and runs the doctor without script', async () => {
    const { page } = await open('/groups', { script: false });
    await page.getByLabel('Group number or line').fill('jinghu');
    await page.getByRole('button', { name: 'Filter' }).click();
    await page.getByText('1 of 4 groups').waitFor();
    await page.getByRole('link', { name: 'Doctor' }).click();
    const pressed = page.getByRole('button', { name: 'Run the checks' }).click();
    // The doctor pauses before its second round of checks.
    await expect.poll(() => fake.calls, PATIENTLY).toContain('routes');
    await fake.clock.advance(3_000);
    await pressed;
    await page.getByText('holds expired at their deadlines').waitFor();
    expect(await page.locator('.check').count()).toBeGreaterThan(5);
  });

  it('updates without losing the focus, typed text or the scroll position', async () => {
    fake.groups = 60;
    const { page, faults } = await open('/groups');
    await page.getByLabel('Group number or line').fill('half a wo');
    await page.getByRole('link', { name: '41 line-41' }).focus();
    const state = () =>
      page.evaluate('[document.activeElement.textContent, scrollY, document.querySelector("input").value]');
    const before = await state();
    expect(before).toEqual(['41 line-41', expect.toSatisfy((y: number) => y > 500), 'half a wo']);

    fake.down.add('n2');
    await fake.clock.advance(6_000);
    await page.locator('.replica.lost').first().waitFor();
    expect(await state()).toEqual(before);
    expect(await page.title()).toMatch(/^\(1\) Groups/);

    fake.down.clear();
    fake.replicas.set('41 n1', { role: 'damaged' }).set('50 n1', { role: 'damaged' });
    await fake.clock.advance(6_000);
    await page.getByText('corrupt', { exact: true }).first().waitFor();
    expect((await page.locator('.map tbody a').allTextContents()).slice(0, 3)).toEqual([
      '41 line-41',
      '50 line-50',
      '0 placement',
    ]);
    expect(await page.evaluate('document.activeElement.textContent')).toBe('41 line-41');
    expect(await faults()).toEqual([]);
  });

  it('copies a command exactly, and says when it is no longer live', async () => {
    const command = `railkv fares check ${shellWord(`two  spaces ${HOSTILE}`)}`;
    fake.faults = [
      { kind: 'fares-rejected', cause: 'a file is invalid', next: `check it: ${command}; then wait` },
    ];
    const { page } = await open('/');
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.getByRole('button', { name: /^Copy railkv fares/ }).click();
    await expect.poll(() => page.evaluate('navigator.clipboard.readText()'), PATIENTLY).toBe(command);

    await page.context().setOffline(true);
    await page.getByText('Not live: the console does not respond').waitFor();
    expect(await page.locator('.plot canvas').count()).toBe(3);
    await page.context().setOffline(false);
    await page.getByText('Live', { exact: true }).waitFor();
  });
});
