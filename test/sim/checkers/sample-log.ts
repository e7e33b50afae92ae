/** Commands with the answers that a test gives them, from which the tests of the domain checkers build valid and invalid logs. */
import type { pb } from '../../../src/proto/index.js';
import { trainKey } from '../../../src/proto/keys.js';
import type { SimEvent } from '../world.js';
import type { Fail } from './books.js';
import { Canon, type CanonListener } from './canon.js';
import { applied, FakeWorld } from './testing.js';

export const RUN = { line: 'l', train: 'G1', date: '2026-12-20' };
const STATIONS = ['A', 'B', 'C'];
export const LATER = 1_000_000;
export const DAY_MS = 86_400_000;

export type Given = { command: pb.Command.$Properties; answer: pb.Answer.$Properties; caller?: string };

export const publish: Given = {
  command: {
    requestId: 'publish',
    notAfterMs: LATER,
    publish: {
      run: RUN,
      stops: STATIONS.map((station, at) => ({
        station,
        name: station,
        arrivalS: at * 60,
        departureS: at * 60 + 30,
      })),
      coaches: [{ number: 1, class: 'second', rows: 1, letters: 'AB' }],
      dayStartMs: LATER * 100,
    },
  },
  answer: {},
};

const ref = (id: string) => ({ run: RUN, orderId: id });

function tickets(states: readonly [string, string][], passengers = ['p']): pb.Ticket.$Properties[] {
  return states.map(([seat, state], at) => ({ passengerId: passengers[at] ?? '', coach: 1, seat, state }));
}

interface Bought {
  readonly from?: number;
  readonly to?: number;
  readonly holdMs?: number;
  readonly nowMs?: number;
  readonly passenger?: string;
}

export function buy(id: string, seat: string | undefined, options: Bought = {}): Given {
  const { from = 0, to = 2, holdMs = 0, nowMs = 0, passenger = `p-${id}` } = options;
  const command: pb.Command.$Properties = {
    requestId: id,
    notAfterMs: LATER,
    purchase: {
      run: RUN,
      fromStop: from,
      toStop: to,
      fromStation: STATIONS[from] ?? '',
      toStation: STATIONS[to] ?? '',
      class: 'second',
      passengers: [{ passengerId: passenger, preference: '' }],
      holdMs,
    },
  };
  if (seat === undefined) return { command, answer: { requestId: id, refusal: { reason: 'SOLD_OUT' } } };
  const state = holdMs > 0 ? 'held' : 'sold';
  const order: pb.Order.$Properties = {
    ref: ref(id),
    state,
    class: 'second',
    fromStop: from,
    toStop: to,
    deadlineMs: holdMs > 0 ? nowMs + holdMs : 0,
    tickets: tickets([[seat, state]], [passenger]),
  };
  return { command, answer: { requestId: id, order } };
}

export const confirm = (id: string, of: string): Given => ({
  command: { requestId: id, notAfterMs: LATER, confirm: { order: ref(of) } },
  answer: { requestId: id, order: { state: 'sold' } },
});

export const refund = (id: string, of: string, seat: string): Given => ({
  command: { requestId: id, notAfterMs: LATER, refund: { order: ref(of), passengerIds: [] } },
  answer: { requestId: id, order: { tickets: tickets([[seat, 'refunded']]) } },
});

export const setSale = (id: string, open: boolean): Given => ({
  command: { requestId: id, notAfterMs: LATER, setSale: { run: RUN, open } },
  answer: { requestId: id },
});

/** One entry for each command, from position 2 on and one millisecond apart. */
export const entriesOf = (...commands: readonly Given[]): SimEvent[] =>
  commands.map((given, at) => applied(at + 2, at, [given]));

/** Creates a fake world whose only checkers are the given log listeners. */
export function worldWith(listeners: (fail: Fail) => readonly CanonListener[]): FakeWorld {
  const world: FakeWorld = new FakeWorld(
    new Canon(listeners((property, message) => world.fail(property, message))),
  );
  return world;
}

/** Returns a split entry that moves the run to group 3. */
export const cut = (index: number): SimEvent =>
  ({ ...applied(index, index, []), split: { key: trainKey('l', 'G1'), child: 3 } }) as SimEvent;

export const inChild = (event: SimEvent): SimEvent => ({ ...event, group: 3 }) as SimEvent;
