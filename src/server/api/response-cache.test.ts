/** Checks that a popular response is computed once, and that a cached response always equals a freshly computed one. */
import { expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { searchQuestion } from '../../store/tickets/reads/line-reads.js';
import type { Question } from '../../store/tickets/reads/question.js';
import { runQuestion } from '../../store/tickets/reads/reads.js';
import { publish, purchase, RUN, T0 } from '../../store/tickets/testing/commands.js';
import { Replica } from '../../store/tickets/testing/replica.js';
import { ResponseCache } from './response-cache.js';

const SEARCH = new pb.QueryLineRequest({
  line: RUN.line,
  fromStation: 'JNK',
  toStation: 'AOH',
  date: RUN.date,
});
const KEPT = 2 ** 20;

function onSale(): Replica {
  const replica = new Replica();
  replica.one(T0, publish());
  return replica;
}

/** Returns the response, and the number of lookups that it needed. */
function ask(answers: ResponseCache, replica: Replica, question: Question) {
  let prepared = 0;
  const counted: Question = {
    ...question,
    prepare: (index) => {
      prepared += 1;
      return question.prepare(index);
    },
  };
  const look = answers.prepareRead(replica.machine, replica.index, counted);
  replica.load(() => look.missing());
  const answer = look.read();
  if (answer instanceof Promise) throw new Error('answered later');
  return { answer, prepared };
}

const tell = (answer: ReturnType<typeof ask>['answer'], ageMs: number): Buffer =>
  answer.withAsOf({ ageMs, position: { group: 7, index: answer.index }, nodeId: 'n1' }, pb.QueryLineResponse);

const leftIn = (bytes: Buffer): number | undefined =>
  pb.QueryLineResponse.decode(bytes).offers[0]?.classes?.[0]?.seatsLeft ?? undefined;

it('reuses a response until an entry is applied, and then reflects that entry immediately', () => {
  const replica = onSale();
  const answers = new ResponseCache(KEPT);
  const first = ask(answers, replica, searchQuestion(SEARCH));
  expect(first.prepared).toBe(1);
  expect(leftIn(tell(first.answer, 0))).toBe(5);
  expect(ask(answers, replica, searchQuestion(new pb.QueryLineRequest({ ...SEARCH }))).answer).toBe(
    first.answer,
  );
  replica.one(T0, purchase());
  const second = ask(answers, replica, searchQuestion(SEARCH));
  expect(second.prepared).toBe(0);
  expect(leftIn(tell(second.answer, 0))).toBe(4);
  expect(leftIn(tell(first.answer, 1))).toBe(5);
});

it('gives each request the current age of a cached response', () => {
  const replica = onSale();
  const { answer } = ask(new ResponseCache(KEPT), replica, searchQuestion(SEARCH));
  expect(tell(answer, 3)).toBe(tell(answer, 3));
  for (const ageMs of [3, 0, 250])
    expect(pb.QueryLineResponse.decode(tell(answer, ageMs)).asOf).toMatchObject({
      ageMs,
      position: { index: replica.index },
      nodeId: 'n1',
    });
});

it('reflects a newly published train and a closed one', () => {
  const replica = onSale();
  const answers = new ResponseCache(KEPT);
  ask(answers, replica, searchQuestion(SEARCH));
  replica.one(T0, publish({ run: { ...RUN, train: 'G3' } }));
  const two = ask(answers, replica, searchQuestion(SEARCH));
  expect(two.prepared).toBe(1);
  expect(pb.QueryLineResponse.decode(tell(two.answer, 0)).offers).toHaveLength(2);
  replica.one(T0, { requestId: 'close', notAfterMs: T0, setSale: { run: RUN, open: false } });
  const closed = ask(answers, replica, searchQuestion(SEARCH));
  expect(pb.QueryLineResponse.decode(tell(closed.answer, 0)).offers.map(({ open }) => open)).toEqual([
    false,
    true,
  ]);
});

it('does not share responses between state machines at the same index', () => {
  const answers = new ResponseCache(KEPT);
  const [one, other] = [onSale(), onSale()];
  other.one(T0, purchase());
  one.index = other.index;
  expect(leftIn(tell(ask(answers, one, searchQuestion(SEARCH)).answer, 0))).toBe(5);
  expect(leftIn(tell(ask(answers, other, searchQuestion(SEARCH)).answer, 0))).toBe(4);
});

it('evicts rarely requested responses', () => {
  const replica = onSale();
  const answers = new ResponseCache(64 * 1_024);
  const rare = (which: number): Question =>
    searchQuestion(new pb.QueryLineRequest({ ...SEARCH, train: `X${which}` }));
  ask(answers, replica, rare(0));
  for (let which = 1; which < 200; which += 1) {
    ask(answers, replica, rare(which));
    expect(ask(answers, replica, searchQuestion(SEARCH)).prepared).toBe(which === 1 ? 1 : 0);
  }
  expect(ask(answers, replica, rare(0)).prepared).toBe(1);
});

it('fails for an unpublished run until the run is published', () => {
  const replica = new Replica();
  replica.one(T0, publish({ run: { ...RUN, train: 'G3' } }));
  const answers = new ResponseCache(KEPT);
  expect(() => ask(answers, replica, runQuestion({ run: RUN }))).toThrow('no such run');
  replica.one(T0, publish());
  const { answer } = ask(answers, replica, runQuestion({ run: RUN }));
  expect(pb.GetRunResponse.decode(tell(answer, 0)).run).toMatchObject(RUN);
  expect(() => ask(answers, replica, runQuestion({ run: { ...RUN, date: 'soon' } }))).toThrow('date');
});

it('encodes a response of an in-memory state machine once per log position', () => {
  const answers = new ResponseCache(KEPT);
  const machine = {};
  let times = 0;
  const encode = (): Buffer => {
    times += 1;
    return Buffer.from(`${times}`);
  };
  const at = (index: number): string => answers.whole(machine, index, 'stations', encode).toString();
  expect([at(7), at(7), at(8), at(8)]).toEqual(['1', '1', '2', '2']);
  expect(answers.whole({}, 8, 'stations', () => Buffer.from('another')).toString()).toBe('another');
});

it('sizes an entry by its current response and its name', () => {
  const answers = new ResponseCache(64 * 1_024);
  const machine = {};
  let encoded = 0;
  const ask = (name: string, index: number, bytes: number): number => {
    encoded = 0;
    answers.whole(machine, index, name, () => {
      encoded += 1;
      return Buffer.alloc(bytes);
    });
    return encoded;
  };
  const names = ['a', 'b', 'c'];
  for (const name of names) ask(name, 1, 0);
  for (const name of names) ask(name, 2, 5_000);
  expect(ask('a', 2, 5_000)).toBe(1);
  const long = names.map((name) => name.repeat(10_000));
  for (const name of long) ask(name, 2, 0);
  expect(ask(long[0]!, 2, 0)).toBe(1);
  expect(ask('larger than all', 2, 64 * 1_024) + ask(long[0]!, 2, 0)).toBe(1);
});
