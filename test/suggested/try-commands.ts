/**
 * Runs command lines with the real CLI until each would act, and prints the usage error of each, if it has one. The commands check the
 * rules between their options themselves, so parsing is not enough.
 *
 * It reads a JSON list of command lines. Its caller forbids writing files and starting programs, with Node's permission model. That
 * model does not cover the network, so this file blocks it.
 */
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { Server, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { runCli } from '../../src/cli/program.js';
import { FakeTerminal } from '../../src/cli/testing/fakes.js';
import { EXIT } from '../../src/proto/exit-codes.js';

/** A command that has neither ended nor acted after this time is waiting for something, so it has accepted its options. */
const WAITING_MS = 5_000;

if (process.permission?.has('fs.write') !== false) throw new Error('this program needs the permission model');

let onAction = (): void => {};
/** Ends the present trial, and never lets its command continue. */
function act(): Promise<never> {
  onAction();
  return new Promise(() => {});
}
for (const [owner, method] of [
  [Socket.prototype, 'connect'],
  [Server.prototype, 'listen'],
  [dns, 'lookup'],
  [dns.promises, 'lookup'],
  [globalThis, 'fetch'],
] as const)
  Reflect.set(owner, method, act);

async function usageErrorOf(words: readonly string[]): Promise<string> {
  const terminal = Object.assign(new FakeTerminal(), { pause: act });
  terminal.env = { RAILKV_CLUSTER: '127.0.0.1:1' };
  const host = {
    terminal,
    connect: act,
    defaultCaller: () => 'reader',
    version: '0',
    main: process.argv[1]!,
  };
  const acted = new Promise<void>((resolve) => (onAction = resolve));
  const code = await Promise.race([runCli(words, host), acted, sleep(WAITING_MS)]);
  return code === EXIT.usage ? terminal.stderr + terminal.stdout : '';
}

const errors: string[] = [];
for (const words of JSON.parse(readFileSync(0, 'utf8'))) errors.push(await usageErrorOf(words));
// The result is the last line, because shell completion prints to the process's own output.
process.stdout.write(`\n${JSON.stringify(errors)}`, () => process.exit());
