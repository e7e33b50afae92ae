/** Checks that the browser harness finds each kind of fault, because every other browser test relies on an empty list of them. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacksBrowser, launchBrowser, visit } from './browser.js';

const pageWith = (content: string): string =>
  `<!doctype html><html lang="en"><title>Test</title><link rel="icon" href="/icon"><main><h1>Test</h1>${content}</main></html>`;

const FILES: Record<string, string> = {
  '/good': pageWith(''),
  '/bad': pageWith(`<p style="color:red">${'wide'.repeat(40)}</p><input><script src="/script"></script>`),
  '/script': 'throw new Error("planted")',
};

describe.skipIf(lacksBrowser)('in Chromium, the harness', () => {
  it('reports every kind of fault, with script on and off, and none on a good page', async () => {
    const server = createServer(({ url = '' }, response) => {
      response.setHeader('content-security-policy', "default-src 'self'");
      response.setHeader('content-type', url === '/script' ? 'text/javascript' : 'text/html');
      response.end(FILES[url]);
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());

    for (const script of [true, false]) {
      const { page, faults } = await visit(browser, { width: 320, script });
      await page.goto(`${origin}/good`);
      expect(await faults()).toEqual([]);
      await page.goto(`${origin}/bad`);
      const found = (await faults()).join('\n');
      expect(found).toMatch(/Content Security Policy/);
      expect(found).toMatch(/label at input/);
      expect(found).toMatch(/px wide in a window of 320/);
      expect(found.includes('script error: planted')).toBe(script);
    }
  });
});
