/** Takes one run through its life on real processes: seats and blocks, a realtime feed, the reports, and the archive 40 days later. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import bindings from 'gtfs-realtime-bindings';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { addDays, DAY_MS } from '../../src/rules/dates.js';
import { dateIn } from '../../src/text/time-zones.js';
import { until } from '../until.js';
import { railkv, type Watched } from './faults/command-line.js';
import { railkvInProcess } from './faults/in-process.js';
import { freePorts } from './node-processes.js';
import { setClock, useRealClock } from './older-fixture.js';
import { projectRoot } from './project-root.js';

const FEED = join(projectRoot, 'examples/sample-feed');
const DATE = addDays(dateIn('Asia/Shanghai', Date.now()), 2);
const G1 = `--train G1 --date ${DATE}`;
const ORDER = `jinghu/G1/${DATE}/family`;

/** A feed in which G1 is 20 minutes late from its second stop on. */
function realtimeFeed(): Uint8Array {
  const header = { gtfsRealtimeVersion: '2.0', timestamp: Math.floor(Date.now() / 1_000) };
  const tripUpdate = {
    trip: { tripId: 'G1-daily', startDate: DATE.replaceAll('-', '') },
    stopTimeUpdate: [{ stopSequence: 2, arrival: { delay: 1_200 } }],
  };
  return bindings.transit_realtime.FeedMessage.encode({ header, entity: [{ id: '1', tripUpdate }] }).finish();
}

it('sells a chosen seat, follows a delay, and finds the order in the archive', async () => {
  const cwd = temporaryFolder();
  const [peer, client, http, orders, webhooks, realtime] = (await freePorts(6)).map(
    (port) => `127.0.0.1:${port}`,
  );
  writeFileSync(join(cwd, 'rules.yaml'), 'reducedFares: { child: 50% }\n');
  writeFileSync(
    join(cwd, 'cluster.yaml'),
    JSON.stringify({
      cluster: { name: 'life', replicas: 1, ackQuorum: 1 },
      insecure: true,
      dataDirectory: 'data',
      nodes: [{ id: 'n1', peer, client, http }],
      services: { client: orders, http: webhooks, rules: 'rules.yaml' },
    }),
  );
  const server = createServer((_, response) => response.end(realtimeFeed()));
  await new Promise<void>((resolve) => server.listen(Number(realtime?.split(':')[1]), '127.0.0.1', resolve));
  const started: Watched[] = [];
  onTestFinished(async () => {
    server.close();
    for (const each of started) await stop(each);
  });

  const options = { cwd, env: { RAILKV_CALLER: 'ann' } };
  const start = (line: string, ...more: string[]): Watched => {
    started.push(railkv([...line.split(' '), ...more], options));
    return started.at(-1)!;
  };
  const run = async (line: string, code = 0): Promise<string> => {
    const ended = await railkvInProcess(line.split(' '), options);
    expect(ended, `railkv ${line}: ${ended.err}`).toMatchObject({ code });
    return ended.out + ended.err;
  };

  const cluster = start(
    `start --from ${DATE} --days 1 --fares`,
    join(projectRoot, 'examples/sample-fares'),
    '--feed',
    FEED,
  );
  await cluster.printed(/^ready: /m);
  const journey = `${G1} --from VNP --to AOH`;
  const buy = `buy ${journey} --class second --passenger A --passenger B --kind B=child`;
  await run(`run block ${G1} --name crew --seat 1-1A`);
  expect(await run(`${buy} --seat 1-1A,1-1B`, 1)).toContain('SEAT_TAKEN');
  expect(await run(`${buy} --seat 1-2A,1-2B --request-id family`)).toContain('sold  CNY 829.50');
  expect(await run(`seats ${journey} --coach 1`)).toMatch(/A +x +x +o.*\n +B +o +x +o/);

  const follower = start(`timetable follow --days 1 --realtime http://${realtime}/trips.pb`, FEED);
  await follower.printed(/1 run with new delays/);
  await cluster.printed(/^message to ann: Delay of your train/m);
  expect(await stop(follower)).toBe(0);
  expect(await run(`passengers ${G1}`)).toMatch(/2B +second +B +child .* on time +\+20 min +sold/);
  await until(async () => /delayed +20 min late +notified/.test(await run(`order ${ORDER}`)));
  expect(await stop(cluster)).toBe(0);

  onTestFinished(useRealClock);
  setClock(Date.now() + 40 * DAY_MS);
  await start('start --no-sample --no-services').printed(/^ready: /m);
  expect(await run('archive archive --single-copy')).toMatch(/archived \d+ runs with 1 order/);
  expect(await run(`order ${ORDER} --archive archive`)).toMatch(/#2 \(child\) +1 +2B +sold/);
  expect(await run(`run cancel ${G1} --reason late --yes`, 1)).toContain('RUN_RETIRED');
  expect(await run(`report --date ${DATE}`, 1)).toContain('leave out the archived runs of huning, jinghu');
});

async function stop(process: Watched): Promise<number | null> {
  if (!process.isOver) process.child.kill('SIGTERM');
  return (await process.ended).code;
}
