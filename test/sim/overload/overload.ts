/** Runs one seed of the overload simulation: steady sales at one node, and a flood of several times the work that it can do. */
import { createHash } from 'node:crypto';
import { RailkvError } from '../../../src/proto/errors.js';
import { Figures } from '../figures.js';
import { SeededRandom } from '../seeded-random.js';
import type { Failure } from '../simulation.js';
import { CostedNode, type RequestKind } from './costed-node.js';
import { EventLoop } from './event-loop.js';

const FLOOD = { fromMs: 1_000, untilMs: 6_000 } as const;
const RECOVERED_MS = 9_000;
const ARRIVALS_END_MS = 11_000;
const END_MS = 25_000;
const STEADY: readonly RequestKind[] = [
  'confirm',
  'purchase',
  'publish',
  'status',
  'backup',
  'run',
  'poll',
  'search',
  'load',
];
const STEADY_PER_SECOND = 4;
const TIMEOUT_MS = 1_500;

// The bounds are stated here and not imported, so that a change of the node's constants cannot loosen them.
const SETTLE_MS_MAX = 600;
/** Well below the election timeout. */
const TURN_MS_MAX = 400;
const ANSWER_MS_MAX = 2_500;
const IN_FLIGHT_MAX = 8_192;
const CALM_MS_MAX = 150;

interface Sent {
  readonly kind: RequestKind;
  readonly isFlood: boolean;
  readonly atMs: number;
  tookMs: number;
  result: string;
}

export interface OverloadOutcome {
  readonly shape: string;
  readonly hash: string;
  readonly figures: Figures;
  readonly failure: Failure | undefined;
}

export async function simulateOverload(seed: number): Promise<OverloadOutcome> {
  const random = new SeededRandom(seed);
  const costs = {
    computeMs: 1 + 2 * random.next(),
    waitMs: random.between(1, 5),
    isCold: random.chance(0.5),
  };
  const [factor, callers] = [random.between(2, 5), random.between(1, 3)];
  const flood = random.pick<RequestKind>(['search', 'search', 'run', 'poll']);
  const floodTimeoutMs = random.pick([300, TIMEOUT_MS]);
  const loop = new EventLoop();
  const node = new CostedNode(loop, costs);
  const traffic = new Arrivals(loop, node, random);
  const always = { fromMs: 0, untilMs: ARRIVALS_END_MS, timeoutMs: TIMEOUT_MS, isFlood: false };
  for (const kind of STEADY)
    traffic.add({ ...always, kind, caller: 'railway', perSecond: STEADY_PER_SECOND });
  const perSecond = (factor * 1_000) / costs.computeMs / callers;
  for (let n = 0; n < callers; n += 1)
    traffic.add({
      ...FLOOD,
      kind: flood,
      caller: `flood-${n}`,
      perSecond,
      timeoutMs: floodTimeoutMs,
      isFlood: true,
    });
  await loop.runUntil(FLOOD.untilMs);
  const { overload } = node.overload.processStats();
  await loop.runUntil(END_MS);

  const { sent, mostInFlight } = traffic;
  const isReported =
    overload?.busiestCaller.startsWith('flood') === true && !node.overload.processStats().overload;
  const failure =
    judge(sent) ??
    unless(mostInFlight <= IN_FLIGHT_MAX, 'QueuesAreBounded', `${mostInFlight} requests were in flight`) ??
    unless(loop.longestTurnMs <= TURN_MS_MAX, 'TurnsAreShort', `a turn took ${loop.longestTurnMs} ms`) ??
    unless(node.expiredReads === 0, 'ExpiredReadsAreDropped', `${node.expiredReads} expired reads began`) ??
    unless(isReported, 'OverloadIsReported', 'the status did not name the flood, or still does');
  const figures = new Figures();
  figures.messages = sent.length;
  figures.dropped = sent.filter(({ result }) => result !== 'OK').length;
  return {
    shape: `${factor} times the capacity in ${costs.isCold ? 'cold' : 'cached'} requests of the kind ${flood}`,
    hash: createHash('sha256').update(JSON.stringify(sent)).digest('hex').slice(0, 16),
    figures,
    failure,
  };
}

const unless = (holds: boolean, property: string, message: string): Failure | undefined =>
  holds ? undefined : { property, message, dialogue: [] };

function judge(sent: readonly Sent[]): Failure | undefined {
  const within = (ms: number, { result, tookMs }: Sent): boolean => result === 'OK' && tookMs <= ms;
  const properties: Record<string, (each: Sent) => boolean> = {
    SettlingFinishes: (each) => each.kind !== 'confirm' || within(SETTLE_MS_MAX, each),
    QueuesAreBounded: ({ result, tookMs }) =>
      ['OK', 'SERVER_BUSY'].includes(result) && tookMs <= ANSWER_MS_MAX,
    NoClassStarves: (each) => each.isFlood || within(ANSWER_MS_MAX, each),
    RateRecovers: (each) => each.atMs < RECOVERED_MS || within(CALM_MS_MAX, each),
  };
  for (const [property, holds] of Object.entries(properties)) {
    const bad = sent.find((each) => !holds(each));
    if (bad === undefined) continue;
    const message = `the ${bad.kind} request at ${Math.round(bad.atMs)} ms got ${bad.result} after ${Math.round(bad.tookMs)} ms`;
    return { property, message, dialogue: [] };
  }
  return undefined;
}

interface Source extends Pick<Sent, 'kind' | 'isFlood'> {
  readonly caller: string;
  readonly perSecond: number;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly timeoutMs: number;
}

/** Requests that arrive at random times, however busy the node is. Their latency counts from their arrival. */
class Arrivals {
  readonly sent: Sent[] = [];
  mostInFlight = 0;
  #inFlight = 0;

  constructor(
    private readonly loop: EventLoop,
    private readonly node: CostedNode,
    private readonly random: SeededRandom,
  ) {}

  add(source: Source): void {
    const { loop, random } = this;
    let atMs = source.fromMs;
    const deliver = (): void => {
      const untilMs = Math.min(loop.monotonicMs(), source.untilMs);
      for (; atMs <= untilMs; atMs += (2_000 * random.next()) / source.perSecond)
        void this.#send(source, atMs);
      if (atMs < source.untilMs) loop.after(Math.ceil(atMs - loop.monotonicMs()), deliver);
    };
    loop.after(atMs, deliver);
  }

  async #send({ kind, isFlood, caller, timeoutMs }: Source, atMs: number): Promise<void> {
    const sent = { kind, isFlood, atMs, tookMs: END_MS - atMs, result: 'no response' };
    this.sent.push(sent);
    this.#inFlight += 1;
    this.mostInFlight = Math.max(this.mostInFlight, this.#inFlight);
    sent.result = await this.node.send(kind, caller, timeoutMs).then(
      () => 'OK',
      (error: unknown) => (error instanceof RailkvError ? error.reason : String(error)),
    );
    sent.tookMs = this.loop.monotonicMs() - atMs;
    this.#inFlight -= 1;
  }
}
