/**
 * The case that moves a large replica to a distant node. A relay delays that node's peer connections, because not every kernel has
 * netem. Raft and HTTP/2 therefore see the whole round trip, but TCP's congestion control does not.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { RailkvClient } from '../../src/client/index.js';
import { divert, type Host, heal, ipOf, runOn } from './hosts.js';
import { awaitHealth, follow, groupOf, isDeployed, nodes, railkv, stepsOf, withClient } from './site.js';
import type { Case, Trial } from './trial.js';

const LINE = 'bulk';
const ORDERS = 100_000;
const TRAINS = 11;
/** A node whose sales are late admits only 256 from one caller, so more buyers would get SERVER_BUSY on a slow machine. */
const BUYERS = 200;
const ONE_WAY_MS = 40;
const PEER_PORT = 7101;
const CATCH_UP_MS = 60_000;
/** Every order needs more than this in a snapshot, so fewer relayed bytes mean that the snapshot went around the relay. */
const ORDER_BYTES_MIN = 10;

class Relay {
  bytes = 0;
  readonly #servers: Server[] = [];

  /** Delays the peer connections that one host opens to another. */
  async add(from: Host, to: Host): Promise<void> {
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect({ host: ipOf(to), port: PEER_PORT, noDelay: true });
      this.#carry(near, far);
      this.#carry(far, near);
    }).listen(0, ipOf('admin'));
    this.#servers.push(server);
    await once(server, 'listening');
    await divert(from, to, PEER_PORT, (server.address() as AddressInfo).port);
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  #carry(source: Socket, sink: Socket): void {
    source.on('data', (chunk) => {
      this.bytes += chunk.length;
      setTimeout(() => sink.write(chunk), ONE_WAY_MS);
    });
    source.on('error', () => source.destroy());
    source.on('close', () => setTimeout(() => sink.destroy(), ONE_WAY_MS));
  }
}

async function fillLine({ tickets }: RailkvClient, date: string): Promise<void> {
  const codes = ['A', 'B'];
  await tickets.registerLines([
    { line: LINE, name: LINE, stations: codes.map((code) => ({ code, name: code })) },
  ]);
  const coaches = Array.from({ length: 24 }, (_, at) => ({
    number: at + 1,
    class: 'second',
    rows: 80,
    letters: 'ABCDF',
  }));
  const stops = codes.map((station, at) => ({
    station,
    name: station,
    arrivalS: 3_600 * (at + 1),
    departureS: 3_600 * (at + 1),
  }));
  const runOf = (number: number) => ({ line: LINE, train: `B${number % TRAINS}`, date });
  const call = { timeoutMs: 60_000 };
  for (let train = 0; train < TRAINS; train += 1)
    await tickets.publish(
      { run: runOf(train), stops, coaches, dayStartMs: Date.parse(date), timezone: 'UTC' },
      call,
    );
  // Otherwise the placement driver could split the line, or move its replicas by itself.
  await railkv('maintenance on');
  const buy = async (first: number): Promise<void> => {
    for (let number = first; number < ORDERS; number += BUYERS) {
      const offer = { run: runOf(number), from: { station: 'A', stop: 0 }, to: { station: 'B', stop: 1 } };
      await tickets.buy({ offer, class: 'second', passengers: [`p${number}`], noPrice: true, ...call });
    }
  };
  await Promise.all(Array.from({ length: BUYERS }, (_, first) => buy(first)));
}

async function run(trial: Trial): Promise<void> {
  if (!isDeployed('m4')) await follow(stepsOf('Adding a node'));
  const relay = new Relay();
  try {
    await withClient((client) => fillLine(client, trial.session.date));
    const { group, leader, members } = await groupOf(LINE);
    const all = await nodes();
    const distant = all.find(({ id }) => !members.includes(id));
    if (distant === undefined) throw new Error(`every node has a replica of group ${group}`);
    for (const { host } of all.filter((node) => node !== distant)) {
      await relay.add(host, distant.host);
      await relay.add(distant.host, host);
    }
    await runOn(distant.host, `systemctl restart railkv@${distant.id}.service`);
    await awaitHealth();
    await trial.startLoad();
    const [fromMs, bytesBefore] = [Date.now(), relay.bytes];
    await railkv(
      `group move-replica ${group} --from ${members.find((id) => id !== leader)} --to ${distant.id} --yes`,
    );
    trial.within(`a replica with ${ORDERS} orders caught up after`, Date.now() - fromMs, CATCH_UP_MS);
    trial.expect(
      relay.bytes - bytesBefore > ORDERS * ORDER_BYTES_MIN,
      'the replica was not sent through the relay',
    );
    await trial.stopLoad();
  } finally {
    await heal();
    relay.close();
    await railkv('maintenance off');
  }
}

export const DISTANT_REPLICA: Case = {
  name: 'distant-replica',
  summary: `a large replica moves to a node with a round trip of ${2 * ONE_WAY_MS} ms`,
  steps: [run],
};
