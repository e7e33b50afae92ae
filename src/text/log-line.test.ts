import { expect, it } from 'vitest';
import { terminalLogLine } from './log-line.js';

const time = new Date(2027, 0, 2, 7, 36).toISOString();
const shown = (fields: object): string =>
  terminalLogLine(`${JSON.stringify({ time, node: 'n1', pid: 7, ...fields })}\n`);

it('shows the local time, the level, the message and the other fields', () => {
  expect(
    shown({ level: 'info', peer: '127.0.0.1:7101', why: 'two words', groups: [0, 2], msg: 'joined' }),
  ).toBe('07:36:00 info  joined  peer=127.0.0.1:7101 why="two words" groups=[0,2]\n');
});

it('shows the stack only of a fatal error', () => {
  const err = { message: 'ENOSPC', stack: 'Error: ENOSPC\n    at write' };
  expect(shown({ level: 'warn', err, msg: 'write failed' })).toBe('07:36:00 warn  write failed: ENOSPC\n');
  expect(shown({ level: 'fatal', err, msg: 'write failed' })).toContain('ENOSPC\n    at write\n');
});

it('lets no text control the terminal or begin a line', () => {
  const line = shown({ level: 'warn', err: { message: '\u001b[2J\nforged' }, msg: 'refused' });
  expect([line.includes('\u001b'), line.split('\n').length]).toEqual([false, 2]);
});
