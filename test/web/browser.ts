/**
 * Drives the system's Chromium through playwright-core, and finds the faults that any page may have: violations of the content
 * security policy, script errors, accessibility violations (axe), and content that is wider than the window.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { lacks } from '../prerequisites.js';

/** The headless shell comes first, because it has no browser window to build, and so needs far less CPU. */
const PROGRAMS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

const executablePath = (process.env['PATH'] ?? '')
  .split(delimiter)
  .flatMap((folder) => PROGRAMS.map((name) => join(folder, name)))
  .find((path) => existsSync(path));

/**
 * True if the browser tests are to be skipped: `describe.skipIf(lacksBrowser)('in Chromium, ...')`. It is never true in CI, where
 * a missing browser makes `launchBrowser` fail instead.
 */
export const lacksBrowser = lacks(() => executablePath !== undefined);

/** Starts a headless Chromium that can reach only this machine. The caller closes it. */
export function launchBrowser(...options: string[]): Promise<Browser> {
  if (executablePath === undefined)
    throw new Error(
      `none of ${PROGRAMS.join(', ')} is on PATH: install one, such as with "apt-get install chromium-headless-shell"`,
    );
  const args = [
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost',
    '--disable-gpu',
    ...options,
  ];
  return chromium.launch({ executablePath, args });
}

export interface VisitOptions {
  /** The window's size in CSS pixels. The default is 1,280 by 800. */
  readonly width?: number;
  readonly height?: number;
  /** Device pixels for each CSS pixel, for sharp screenshots. */
  readonly scale?: number;
  /** False turns JavaScript off. */
  readonly script?: boolean;
  /** The browser's language, such as `zh-CN`. */
  readonly locale?: string;
}

/** One visitor: a tab with cookies of its own. */
export interface Visit {
  readonly page: Page;
  /**
   * Checks the current page with axe (WCAG 2.2 AA and best practices) and for horizontal overflow. Returns those faults, and the
   * console errors since the last call, which include violations of the content security policy.
   */
  faults(): Promise<string[]>;
  close(): Promise<void>;
}

/** Long enough for a busy machine. It ends only a step that hangs. */
const STEP_TIMEOUT_MS = 60_000;

const AXE_SOURCE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const AXE_TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

// Code that runs in the page is written as text, because the project compiles without DOM types.
const FIND_FAULTS = `axe.run({ runOnly: ${JSON.stringify(AXE_TAGS)}, resultTypes: ['violations'], preload: false }).then((found) => {
  const faults = found.violations.flatMap(({ id, nodes }) => nodes.map((node) => id + ' at ' + node.target + ': ' + node.failureSummary));
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth > clientWidth) faults.push('the page is ' + scrollWidth + ' px wide in a window of ' + clientWidth);
  return faults;
})`;

export async function visit(browser: Browser, options: VisitOptions = {}): Promise<Visit> {
  const { width = 1280, height = 800, scale = 1, script = true, locale = 'en-GB' } = options;
  const context = await browser.newContext({
    viewport: { width, height },
    deviceScaleFactor: scale,
    javaScriptEnabled: script,
    reducedMotion: 'reduce',
    locale,
  });
  context.setDefaultTimeout(STEP_TIMEOUT_MS);
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);

  const errors: string[] = [];
  const documents = new Set<string>();
  page.on('request', (request) => request.isNavigationRequest() && documents.add(request.url()));
  page.on('pageerror', (error) => errors.push(`script error: ${error.message}`));
  page.on('console', (message) => {
    // Chromium logs an error for a page whose status is 4xx or 5xx, but an error page is an ordinary page.
    const isErrorPage =
      message.text().startsWith('Failed to load resource') && documents.has(message.location().url);
    if (message.type() === 'error' && !isErrorPage)
      errors.push(`console error: ${message.text()} (${message.location().url})`);
  });

  return {
    page,
    async faults() {
      await page.waitForLoadState();
      // axe needs timers. The page's own scripts were skipped when it loaded, so they do not start when script is turned on.
      if (!script) {
        await devtools.send('Emulation.setScriptExecutionDisabled', { value: true });
        await devtools.send('Emulation.setScriptExecutionDisabled', { value: false });
      }
      await page.evaluate(AXE_SOURCE);
      const found = await page.evaluate<string[]>(FIND_FAULTS);
      if (!script) await devtools.send('Emulation.setScriptExecutionDisabled', { value: true });
      return [...errors.splice(0), ...found].map((fault) => `${page.url()}: ${fault}`);
    },
    close: () => context.close(),
  };
}
