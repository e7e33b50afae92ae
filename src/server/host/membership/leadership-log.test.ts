import { expect, it } from 'vitest';
import { type Logger, silentLogger } from '../../../env/env.js';
import { LeadershipLog } from './leadership-log.js';

type Noted = Parameters<LeadershipLog['note']>[0];

const MEMBERS: Noted['members'] = new Map([[1, { replica: 1, node: 'n1', learner: false }]]);

function begin() {
  const lines: unknown[] = [];
  const log: Logger = { ...silentLogger, info: (fields, message) => lines.push([message, fields]) };
  const leadership = new LeadershipLog({ log });
  const note = (group: number, term: number, rest: Partial<Noted> = {}): void => {
    const raft = { term } as Noted['raft'];
    leadership.note({ group, id: 1, isLeader: true, closed: false, members: MEMBERS, raft, ...rest });
  };
  const told = (): unknown[] => {
    leadership.flush();
    return lines.splice(0);
  };
  return { note, told };
}

it('logs the gained leaderships and their terms in one line', () => {
  const { note, told } = begin();
  for (let group = 1; group <= 3; group += 1) note(group, 10 + group);
  expect(told()).toEqual([['leadership gained', { terms: { 1: 11, 2: 12, 3: 13 } }]]);
  note(1, 11);
  expect(told()).toEqual([]);
});

it('logs the lost leaderships with their terms and reasons', () => {
  const { note, told } = begin();
  for (let group = 1; group <= 5; group += 1) note(group, 7);
  told();
  const isLeader = false;
  note(1, 8, { isLeader });
  note(2, 7, { isLeader });
  note(3, 7, { isLeader });
  note(4, 7, { isLeader, members: new Map() });
  note(5, 7, { isLeader, closed: true });
  expect(told()).toEqual([
    ['leadership lost', { why: 'a later term began', terms: { 1: 7 } }],
    ['leadership lost', { why: 'too few voters were reachable', terms: { 2: 7, 3: 7 } }],
    ['leadership lost', { why: 'the local replica was removed', terms: { 4: 7 } }],
    ['leadership lost', { why: 'the local replica was closed', terms: { 5: 7 } }],
  ]);
  note(2, 7, { isLeader });
  expect(told()).toEqual([]);
});

it('logs a leadership that was lost and regained within one tick', () => {
  const { note, told } = begin();
  note(1, 7);
  told();
  note(1, 8, { isLeader: false });
  note(1, 9);
  expect(told()).toEqual([
    ['leadership lost', { why: 'a later term began', terms: { 1: 7 } }],
    ['leadership gained', { terms: { 1: 9 } }],
  ]);
});
