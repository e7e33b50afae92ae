import { expect, it } from 'vitest';
import type { RunSummary } from '../client/index.js';
import { runWith } from './testing/fakes.js';

it.each([
  ['Europe/Berlin', [], true],
  ['Europe/Berlin', ['--timezone', 'Asia/Shanghai'], false],
  ['Asia/Singapore', [], false],
])(
  'with trains in %s and the options %j, warning of the default time zone is %s',
  async (fromTimezone, options, warns) => {
    const tickets = {
      lines: async () => [{ line: 'west', name: 'West', group: 1 }],
      async *runs() {
        yield { fromTimezone } as RunSummary;
      },
    };
    const apis = { tickets, rooms: { list: async () => [] }, messages: { list: async () => [] } };
    for (const command of [
      ['room', 'list'],
      ['messages', 'list'],
    ]) {
      const { code, stderr } = await runWith([...command, ...options], apis);
      expect([code, stderr.includes(`add --timezone ${fromTimezone}`)]).toEqual([0, warns]);
    }
  },
);
