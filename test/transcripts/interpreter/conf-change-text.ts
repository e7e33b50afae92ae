/**
 * The text form of configuration changes: `v1` adds a voter, `l4` adds a learner, `r5` removes, `u2` is an update that changes
 * nothing, and `d2` sets the ack quorum. Also has the codec for the core's configuration entries.
 */
import type { ConfChange, ConfChangeType, Configuration } from '../../../src/raft/message.js';
import type { Dialect } from './dialect.js';
import { ScriptError } from './script.js';

const LETTERS: Readonly<Record<string, ConfChangeType>> = { v: 'addVoter', l: 'addLearner', r: 'remove' };

interface Wording {
  readonly text: string;
  /** Whether this is etcd's original `ConfChange`, which changes one replica, instead of `ConfChangeV2`. */
  readonly v1: boolean;
}

export function parseChange(text: string, transition: ConfChange['transition'], v1: boolean): ConfChange {
  const words = text.split(/\s+/).filter((word) => word !== '');
  const changes: ConfChange['changes'][number][] = [];
  let ackQuorum = 0;
  for (const word of words) {
    const number = Number(word.slice(1));
    const type = LETTERS[word[0] as string];
    if (!Number.isSafeInteger(number) || word.length < 2) throw new ScriptError(`unknown change ${word}`);
    if (word.startsWith('d')) ackQuorum = number;
    else if (type !== undefined) changes.push({ type, replica: number });
    else if (!word.startsWith('u')) throw new ScriptError(`unknown change ${word}`);
  }
  return { transition, changes, ackQuorum, context: encodeWording({ text: words.join(' '), v1 }) };
}

/** Sets the change's ack quorum to a majority of the resulting voters, because etcd supports no other ack quorum. */
export function withMajority(change: ConfChange, from: Configuration): ConfChange {
  if (change.changes.length === 0) return change;
  const voters = new Set(from.voters);
  for (const { type, replica } of change.changes) {
    if (type === 'addVoter') voters.add(replica);
    else voters.delete(replica);
  }
  return { ...change, ackQuorum: Math.floor(voters.size / 2) + 1 };
}

export function encodeChange(change: ConfChange): Uint8Array {
  return new TextEncoder().encode(
    JSON.stringify({ ...change, context: new TextDecoder().decode(change.context) }),
  );
}

export function decodeChange(data: Uint8Array): ConfChange {
  const parsed: Omit<ConfChange, 'context'> & { context: string } = JSON.parse(
    new TextDecoder().decode(data),
  );
  return { ...parsed, context: new TextEncoder().encode(parsed.context) };
}

/** Formats a change as etcd prints its entry: the entry type, followed by the text of the change. */
export function describeChange(change: ConfChange): string {
  const { text, v1 } = decodeWording(change.context);
  return `${v1 ? 'EntryConfChange' : 'EntryConfChangeV2'}${text === '' ? '' : ` ${text}`}`;
}

export function describeConfiguration(configuration: Configuration, dialect: Dialect): string {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = configuration;
  const list = (ids: readonly number[]) => `(${ids.join(' ')})`;
  const parts = [`voters=${list(voters)}`];
  if (votersOutgoing.length > 0) parts.push(`&&${list(votersOutgoing)}`);
  if (dialect === 'own') {
    parts.push(` d=${configuration.ackQuorum}`);
    if (votersOutgoing.length > 0) parts.push(`&&${configuration.ackQuorumOutgoing}`);
  }
  if (learners.length > 0) parts.push(` learners=${list(learners)}`);
  if (learnersNext.length > 0) parts.push(` learners_next=${list(learnersNext)}`);
  if (autoLeave) parts.push(' autoleave');
  return parts.join('');
}

function encodeWording(wording: Wording): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(wording));
}

function decodeWording(context: Uint8Array): Wording {
  return context.length === 0 ? { text: '', v1: false } : JSON.parse(new TextDecoder().decode(context));
}
