import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';

const SCRIPT = readFileSync(new URL('../../assets/shop-checkout.js', import.meta.url), 'utf8');

const pageWith = (selector: string, dataset: object) => ({
  querySelector: (wanted: string) => (wanted === selector ? { dataset } : null),
});

it("the waiting page's failed polls back off to the last interval or to Retry-After, and warn until one succeeds", async () => {
  const pages = [
    ...Array.from({ length: 6 }, () => undefined),
    pageWith('[data-poll-ms]', { pollMs: '1000' }),
    undefined,
    25_000,
    3_600_000,
    undefined,
    pageWith('[data-leave]', { leave: '/wait' }),
  ];
  const notice = { hidden: true };
  const status = { firstElementChild: { dataset: { pollMs: '30000' } } };
  const form = {
    dataset: {},
    querySelector: (wanted: string) => (wanted === '[role=status]' ? status : notice),
  };
  const pauses: string[] = [];
  await runInNewContext(`${SCRIPT}; openPage = () => {}; awaitTurn(form)`, {
    form,
    BEHAVIOURS: {},
    RETRY_MS: 3_000,
    sleep: (ms: number) => pauses.push(`${ms / 1_000}${notice.hidden ? '' : ' warns'}`),
    fetchPage: (_: string, onRefused: (retryAfterMs: number) => void) => {
      const page = pages.shift();
      return typeof page === 'number' ? onRefused(page) : page;
    },
  });
  expect(pauses.join(', ')).toBe(
    '30, 3, 6 warns, 12 warns, 24 warns, 30 warns, 30 warns, 1, 3, 25 warns, 115 warns, 3 warns',
  );
});
