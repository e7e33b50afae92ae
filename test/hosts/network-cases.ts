/** The cases that break the network during a sale, with the targets of docs/network.md. */
import { RailkvError } from '../../src/proto/errors.js';
import { EXIT, exitCodeOfReason } from '../../src/proto/exit-codes.js';
import { eventually } from '../eventually.js';
import { hasFailed, isSold } from '../rig/history.js';
import { drop, forgetConnections, type Host, heal, losePackets, pidOf, sever, vanish } from './hosts.js';
import { LINES } from './load.js';
import {
  awaitHealth,
  groupOf,
  leaderOf,
  type Node,
  nodes,
  railkv,
  readiness,
  status,
  tokenOf,
  tryRailkv,
  withClient,
} from './site.js';
import { type Case, mixed, seconds, type Trial } from './trial.js';

const [LINE] = LINES;
const SERVICES: readonly Host[] = ['s1', 's2'];
const NODES: readonly Host[] = ['m1', 'm2', 'm3', 'm4'];

/** The time within which `railkv status` must report a fault, and after which nothing may fail while a path works. */
const NOTICE_MS = 15_000;
const SICK_SERVICE_MS = 10_000;
const WRITE_MS = 5_000;
const RESUME_MS = 5_000;
/** A fault lasts long enough to show what happens after NOTICE_MS. */
const FAULT_MS = 22_000;

/** What `railkv status` reports if it reaches no node. */
const NO_CLUSTER = 'exit code 4';

interface Fault {
  /** The group whose leader is passed to `apply`. The default is the first line's. */
  readonly group?: string;
  /** The ack quorum of the first line during the fault, in place of a majority. */
  readonly ackQuorum?: number;
  apply(leader: Node, followers: readonly Host[]): Promise<unknown> | unknown;
  readonly durationMs?: number;
  /** The kind of problem that `railkv status` must report, or NO_CLUSTER. */
  readonly reported?: string;
  /** The hosts whose service process or gateway must become unready. */
  readonly unready?: readonly Host[];
  /** No operation may fail that begins this long after the fault. `never` means that no path works, so that sales stop. */
  readonly settlesMs?: number | 'never';
  /** Whether callers are cut from the leader only. Every write must then succeed within WRITE_MS. */
  readonly isForwarded?: true;
  meanwhile?(trial: Trial, leader: Node): Promise<void>;
}

const setAckQuorum = (count: number): Promise<unknown> =>
  railkv(`group set-ack-quorum ${count} --line ${LINE} --yes`);

function underFault(name: string, summary: string, fault: Fault): Case {
  const { group = LINE, durationMs = FAULT_MS, isForwarded, settlesMs = isForwarded ? 0 : NOTICE_MS } = fault;
  async function run(trial: Trial): Promise<void> {
    // Otherwise the placement driver could move the leader, and nothing would need to be forwarded.
    if (isForwarded) await railkv('maintenance on');
    if (fault.ackQuorum) await setAckQuorum(fault.ackQuorum);
    const load = await trial.startLoad();
    const leader = await leaderOf(group);
    const followers = (await nodes()).map(({ host }) => host).filter((host) => host !== leader.host);
    const fromMs = Date.now();
    try {
      await fault.apply(leader, followers);
      const appliedMs = Date.now();
      await Promise.all([
        observe(trial, fault, fromMs),
        settlesMs === 'never' || trial.awaitSales(appliedMs),
        fault.meanwhile?.(trial, leader),
        trial.measureUntil(fromMs + durationMs),
      ]);
    } finally {
      await heal();
      process.kill(pidOf(leader.host, `railkv@${leader.id}`), 'SIGCONT');
      if (isForwarded) await eventually('maintenance to end', () => railkv('maintenance off'));
      if (fault.ackQuorum) await eventually('the usual ack quorum', () => setAckQuorum(2));
    }
    const healedMs = Date.now();
    await trial.awaitSales(healedMs);
    await awaitHealth();
    if (settlesMs === 'never') await trial.measureUntil(healedMs + 2 * RESUME_MS);
    await trial.stopLoad();

    const since = (ms: number) => load.history.filter(({ startMs }) => startMs >= ms);
    if (settlesMs === 'never') {
      const firstSales = LINES.map((line) =>
        Math.min(
          ...load.history
            .filter((each) => each.line === line && isSold(each) && each.endMs > healedMs)
            .map(({ endMs }) => endMs),
        ),
      );
      trial.within('sales resumed after', Math.max(...firstSales) - healedMs, RESUME_MS);
      trial.noLateFailure(since(healedMs + RESUME_MS), `that began ${seconds(RESUME_MS)} after the healing`);
      return;
    }
    const lastFailed = since(fromMs).findLast(hasFailed);
    if (lastFailed)
      trial.note(`the last failed operation began after ${seconds(lastFailed.startMs - fromMs)}`);
    trial.noLateFailure(
      since(fromMs + settlesMs),
      `that began ${seconds(settlesMs)} after the fault or later`,
    );
    if (isForwarded)
      trial.within(
        'slowest call',
        Math.max(...load.history.map(({ slowestCallMs }) => slowestCallMs)),
        WRITE_MS,
      );
  }
  return { name, summary, steps: [run] };
}

/** Waits until `railkv status` and /readyz report the fault. */
async function observe(
  trial: Trial,
  { reported, unready = [], settlesMs }: Fault,
  fromMs: number,
): Promise<void> {
  const awaitStatus = async (kind: string): Promise<void> => {
    const canBuy = settlesMs === 'never' ? 'no' : 'yes';
    await eventually(
      `status to report ${kind}`,
      async () => {
        const { problems = [], availability, error } = await status();
        if (
          (kind === NO_CLUSTER && error?.exitCode === EXIT.unavailable) ||
          (problems.some((each) => each.kind === kind) && availability?.canBuy === canBuy)
        )
          return true;
        throw new Error(JSON.stringify({ problems, availability, error }));
      },
      1_000,
    );
    trial.within(`status reported ${kind} after`, Date.now() - fromMs, NOTICE_MS);
  };
  const awaitUnready = async (): Promise<void> => {
    for (const host of unready)
      await eventually(`${host} to be unready`, async () => !(await readiness(host)).isReady);
    trial.within(`${unready.join(', ')} unready after`, Date.now() - fromMs, NOTICE_MS);
  };
  await Promise.all([
    reported === undefined || awaitStatus(reported),
    unready.length === 0 || awaitUnready(),
  ]);
}

/** The bank shares a host with a service process, so its port and the port of the webhooks are cut instead of the host. */
const cutFromBank = (hosts: readonly Host[]): Promise<unknown> =>
  Promise.all([drop(hosts, ['s1'], 7600), drop(['s1'], hosts, 7402)]);

/** A forwarded command must run under its caller's name and role, and not under those of the node that forwards it. */
async function checkIdentity(trial: Trial): Promise<void> {
  const wish = {
    offer: trial.offerOn(LINE),
    class: 'second',
    passengers: [trial.name],
    noPrice: true,
    holdMs: 60_000,
  };
  const { reference, run } = await withClient(({ tickets }) => tickets.hold(wish), await tokenOf('seller'));
  let buyer: string | undefined;
  await withClient(async ({ staff }) => {
    for await (const order of staff.orders(run, { read: 'linearizable' }))
      if (order.reference === reference) ({ buyer } = order);
  });
  trial.expect(buyer === 'a-seller', `the forwarded hold of a-seller belongs to ${buyer}`);
  const cancelled = withClient(({ tickets }) => tickets.cancel(reference), await tokenOf('buyer'));
  const outcome = await cancelled.then(
    () => 'done',
    ({ reason }: { reason: string }) => reason,
  );
  trial.expect(
    ['PERMISSION_DENIED', 'ORDER_NOT_FOUND'].includes(outcome),
    `the cancellation by another buyer was ${outcome}`,
  );
}

/** Runs the administration commands, each with new connections and its default timeout. */
async function administer(trial: Trial, vanished: Node): Promise<void> {
  const { group, members } = await groupOf(LINE);
  const [one, other] = members.filter((id) => id !== vanished.id);
  const reads = [
    'node list',
    `node show ${one}`,
    `node show ${vanished.id}`,
    'group list',
    `group show ${group}`,
    `group why ${group}`,
    `group locate ${LINE}`,
    'line list',
    'operator list',
    'sales',
    'payments',
    'timetable list',
    'status',
    'doctor --recheck 0',
  ];
  const writes = [
    'maintenance on',
    `node label ${one} rack=r1`,
    `group transfer-leader ${group} --to ${one}`,
    `group transfer-leader ${group} --to ${other}`,
    'sales paid',
    'maintenance off',
    'snapshot save vanished --keep 1',
  ];
  let slowestMs = 0;
  const run = async (line: string): Promise<void> => {
    const startMs = Date.now();
    const { code, err } = await tryRailkv(line);
    slowestMs = Math.max(slowestMs, Date.now() - startMs);
    trial.expect(
      code === (/^(status|doctor)/.test(line) ? 5 : 0),
      `railkv ${line} exited with ${code}: ${err.trim()}`,
    );
  };
  const inTurn = async (lines: readonly string[]): Promise<void> => {
    for (const line of lines) await run(line);
  };
  // A command picks its first node at random, so the reads run several times.
  await Promise.all([inTurn(writes), inTurn(reads), inTurn(reads.toReversed())]);
  trial.note(`${writes.length + 2 * reads.length} commands, the slowest took ${seconds(slowestMs)}`);
}

/** A client that reaches only an isolated leader must get neither a seat nor the result of a linearizable read. */
async function callBehindTheCut(trial: Trial): Promise<void> {
  const offer = trial.offerOn(LINE);
  await trial.stopLoad();
  const { host } = await leaderOf(LINE);
  const mustFail = async (name: string, call: Promise<unknown>): Promise<void> => {
    const outcome = await call.then(
      () => 'success',
      (error: unknown) => error,
    );
    const isUnavailable =
      outcome instanceof RailkvError && exitCodeOfReason(outcome.reason, false) === EXIT.unavailable;
    trial.expect(isUnavailable, `the ${name} behind the cut ended with ${String(outcome)}`);
  };
  await withClient(async ({ tickets }) => {
    const timeoutMs = 8_000;
    const hold = (passenger: string): Promise<unknown> =>
      tickets.hold({
        offer,
        class: 'second',
        passengers: [passenger],
        noPrice: true,
        holdMs: 60_000,
        timeoutMs,
      });
    const read = (): Promise<unknown> =>
      tickets.runs(LINE, { read: 'linearizable', timeoutMs })[Symbol.asyncIterator]().next();
    await Promise.all([hold('before-the-cut'), read()]);
    await sever(
      [host, 'admin'],
      NODES.filter((other) => other !== host),
    );
    await Promise.all([mustFail('hold', hold('behind-the-cut')), mustFail('linearizable read', read())]);
  });
}

export const NETWORK_CASES: readonly Case[] = [
  underFault('no-fault', 'nothing is broken', { apply: () => {}, durationMs: 8_000, settlesMs: 0 }),
  underFault('leader-vanishes', "the host of a line's leader loses all packets", {
    apply: ({ host }) => vanish(host),
    reported: 'node-silent',
  }),
  underFault('leader-frozen', 'the leader is stopped with SIGSTOP', {
    apply: ({ host, id }) => process.kill(pidOf(host, `railkv@${id}`), 'SIGSTOP'),
    reported: 'node-silent',
  }),
  underFault('leader-isolated', 'the leader is cut from its peers, but not from its clients', {
    apply: ({ host }, followers) => sever([host], followers),
    reported: 'node-isolated',
  }),
  underFault('leader-hears-nothing', 'the packets of its peers do not reach the leader', {
    apply: ({ host }, followers) => drop(followers, [host]),
    reported: 'node-isolated',
  }),
  underFault('leader-is-not-heard', "the leader's packets do not reach its peers", {
    apply: ({ host }, followers) => drop([host], followers),
    reported: 'node-isolated',
  }),
  {
    name: 'client-behind-the-cut',
    summary: 'a client reaches only an isolated leader',
    load: mixed,
    steps: [callBehindTheCut],
  },
  underFault('partial-partition', 'the leader is cut from one follower', {
    apply: ({ host }, followers) => sever([host], followers.slice(0, 1)),
    reported: 'network-partition',
  }),
  underFault('leader-lacks-a-link', 'the leader is cut from one follower, and a sale needs all three', {
    ackQuorum: 3,
    apply: ({ host }, followers) => sever([host], followers.slice(0, 1)),
    reported: 'network-partition',
  }),
  underFault('packet-loss', 'every host loses 5 % of its packets', { apply: () => losePackets(5) }),
  underFault('connections-forgotten', 'a firewall forgets all open connections', {
    apply: forgetConnections,
    durationMs: 25_000,
  }),
  underFault('client-cut-from-leader', "the client and the gateway are cut from a line's leader", {
    apply: ({ host }) => sever([host], ['admin', 'w1']),
    reported: 'node-silent',
    isForwarded: true,
    meanwhile: checkIdentity,
  }),
  underFault('client-cut-from-keys', 'the client and the gateway are cut from the leader of the plain keys', {
    group: 'plain keys',
    apply: ({ host }) => sever([host], ['admin', 'w1']),
    reported: 'node-silent',
    isForwarded: true,
  }),
  underFault('services-cut-from-leader', "both service processes are cut from a line's leader", {
    apply: ({ host }) => sever([host], SERVICES),
    reported: 'node-unreachable',
    isForwarded: true,
  }),
  underFault(
    'services-cut-from-keys',
    "both service processes are cut from the leader of the buyers' lists",
    {
      group: 'plain keys',
      apply: ({ host }) => sever([host], SERVICES),
      reported: 'node-unreachable',
      isForwarded: true,
    },
  ),
  underFault('services-cut-from-bank', 'both service processes are cut from the bank', {
    apply: () => cutFromBank(SERVICES),
    reported: 'provider-unreachable',
    unready: SERVICES,
    settlesMs: 'never',
  }),
  underFault('one-service-cut-from-bank', 'one service process is cut from the bank', {
    apply: () => cutFromBank(['s2']),
    reported: 'provider-unreachable',
    unready: ['s2'],
    settlesMs: SICK_SERVICE_MS,
    durationMs: 36_000,
  }),
  underFault('one-service-cut-from-nodes', 'one service process is cut from all nodes', {
    apply: () => sever(['s2'], NODES),
    reported: 'node-unreachable',
    unready: ['s2'],
    settlesMs: SICK_SERVICE_MS,
    durationMs: 36_000,
  }),
  underFault('one-service-vanishes', 'the host of one service process loses all packets', {
    apply: () => vanish('s2'),
    reported: 'service-silent',
  }),
  underFault('all-nodes-unreachable', 'all nodes lose all packets for 90 s', {
    apply: () => vanish(...NODES),
    reported: NO_CLUSTER,
    unready: [...SERVICES, 'w1'],
    settlesMs: 'never',
    durationMs: 90_000,
  }),
  underFault(
    'commands-with-a-vanished-node',
    "the operator works while the placement driver's host has vanished",
    {
      group: 'placement',
      apply: ({ host }) => vanish(host),
      meanwhile: administer,
    },
  ),
];
