/** `railkv start` as a new user meets it: in a folder of its own, from the first screen to the second start. */
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { railkv, type Said, type Watched } from './faults/command-line.js';
import { freePorts } from './node-processes.js';

let directory: string;
let ports: readonly number[];
const started: Watched[] = [];

beforeEach(async () => {
  directory = temporaryFolder();
  ports = await freePorts(9);
  const node = (at: number): string =>
    `  - { id: n${at + 1}, peer: 127.0.0.1:${ports[at * 3]}, client: 127.0.0.1:${ports[at * 3 + 1]}, http: 127.0.0.1:${ports[at * 3 + 2]} }`;
  writeFileSync(
    join(directory, 'cluster.yaml'),
    [
      'cluster: { name: mine }',
      'insecure: true',
      'dataDirectory: data',
      'nodes:',
      node(0),
      node(1),
      node(2),
      '',
    ].join('\n'),
  );
});
afterEach(async () => {
  for (const each of started) {
    if (!each.isOver) each.child.kill('SIGKILL'); // its nodes notice and stop
    await each.ended;
  }
  started.length = 0;
});

function start(): Watched {
  const process = railkv(['start'], { cwd: directory });
  started.push(process);
  return process;
}

const run = (...args: string[]): Promise<Said> =>
  railkv(args, { cwd: directory, env: { RAILKV_CALLER: 'me' } }).ended;

describe('railkv start', () => {
  it('shows its screen, sells, stops at Ctrl-C, and has the ticket when it starts again', async () => {
    const first = start();
    await first.printed(/^ready: 3 nodes, \d+ groups with leaders in .+; Ctrl-C stops all\n$/m);
    expect(first.err).toMatch(/^(sample timetable: \d+ of \d+\n)*$/);
    expect(first.out).toMatch(/^initialising cluster mine: n1, n2, n3$/m);
    expect(first.out).toMatch(/sample timetable published: \d+ runs on \d+ lines/);
    expect(first.out).toMatch(new RegExp(`n2 +127\\.0\\.0\\.1:${ports[4]} `));
    expect(first.out.trimEnd().split('\n').at(-1)).toMatch(/^ready: /);

    // The command that the start screen suggests works unchanged.
    const proposed =
      /(?:railkv|main\.js) (buy --train .*)$/m
        .exec(first.out)?.[1]
        ?.match(/'[^']*'|\S+/g)
        ?.map((word) => word.replaceAll("'", '')) ?? [];
    const bought = await run(...proposed);
    expect(bought).toMatchObject({ code: 0, err: expect.stringMatching(/^ next: railkv refund \S.*\n$/m) });
    expect(bought.out).toMatch(/^sold {2}CNY \d+\.\d\d {2}G\d+ /);
    await first.printed(/^message to me: /m);
    const reference = /^order (\S+)$/m.exec(bought.out)?.[1] ?? '';

    first.child.kill('SIGINT');
    expect(await first.ended).toMatchObject({ code: 0 });
    expect(first.out).toMatch(/stopping all nodes\nstopped\n$/);

    const second = start();
    await second.printed(/^ready: /m);
    expect(second.out).not.toMatch(/initialising|published/);
    const found = await run('order', reference);
    expect(found).toMatchObject({ code: 0 });
    expect(found.out).toContain(reference);
    expect(found.out).toMatch(/sold/);
    second.child.kill('SIGTERM');
    expect(await second.ended).toMatchObject({ code: 0 });

    // If a node's data directory is missing, `start` fails and changes nothing.
    renameSync(join(directory, 'data/n2'), join(directory, 'n2-elsewhere'));
    const third = await start().ended;
    expect(third).toMatchObject({ code: 1, out: '' });
    expect(third.err).toBe(
      [
        'error: n2 has no directory, but n1, n3 have. Nothing was started or created, because a node that restarts empty ' +
          'has lost its votes and the sales that it acknowledged. (NODE_DIRECTORY_MISSING)',
        ' next: choose one of these',
        '  - it joined with --data: take it out of the cluster file, and start it with railkv serve --data DIR',
        `  - it was moved: move it back to ${join(directory, 'data/n2')}, or set dataDirectory in the cluster file`,
        '  - its disk is lost: rename n2 to n4 in the cluster file, keeping its addresses, and start again: it joins as a new node; ' +
          'then run railkv node decommission n2 --lost',
        '  - it is lost: start each remaining node by hand: railkv serve --node n1',
        '    (lines with a majority of their replicas on these nodes keep selling), and keep the directories of all nodes',
        '  - you want a new, empty cluster: set another dataDirectory in the cluster file',
        '',
      ].join('\n'),
    );
    expect(existsSync(join(directory, 'data/n2'))).toBe(false);
  });

  it('refuses a port in use before it creates anything, and names the port and its owner', async () => {
    const blocker = createServer();
    await new Promise<void>((resolve) => blocker.listen(ports[4], '127.0.0.1', resolve));
    const said = await start().ended;
    await new Promise((resolve) => blocker.close(resolve));
    expect(said).toMatchObject({ code: 1, out: '' });
    expect(said.err).toMatch(
      new RegExp(
        `^error: port ${ports[4]}, the client address of n2, is in use( by process ${process.pid} .*)? \\(PORT_IN_USE\\)\n next: .*cluster file\n$`,
      ),
    );
    expect(existsSync(join(directory, 'data'))).toBe(false);
  });
});
