/**
 * Converts Raft messages and configuration changes to and from their protobuf form. Decoding copies every `bytes` field, because
 * a view would keep the whole frame in memory. It also validates the numbers and throws a `RangeError` for an invalid message,
 * which the host then drops.
 */

import { smallInteger } from '../../../env/small-integer.js';
import { pb } from '../../../proto/index.js';
import {
  type ConfChange,
  type ConfChangeType,
  type Configuration,
  type Entry,
  MESSAGE_TYPES,
  type Message,
  type MessageType,
  type SnapshotMetadata,
} from '../../../raft/message.js';
import { copyEntryData } from '../../../store/small-bytes.js';
import { encodeConfiguration } from '../../../store/state/group-meta.js';

/** The message types, indexed by their number on the wire. */
const TYPES: readonly (MessageType | undefined)[] = [undefined, ...MESSAGE_TYPES];
const NUMBERS = new Map(TYPES.map((type, number) => [type, number]));

const CHANGE_TYPES: readonly ConfChangeType[] = ['addVoter', 'remove', 'addLearner'];

const TRANSITIONS: readonly ConfChange['transition'][] = ['auto', 'explicit', 'recover'];

const NOTHING = new Uint8Array(0);

export function encodeMessage(message: Message): pb.RaftMessage {
  return {
    type: NUMBERS.get(message.type) ?? 0,
    to: message.to,
    from: message.from,
    term: message.term,
    logTerm: message.logTerm,
    index: message.index,
    entries: message.entries.map(encodeEntry),
    commit: message.commit,
    snapshot: message.snapshot === undefined ? null : encodeSnapshotMetadata(message.snapshot),
    reject: message.reject,
    rejectHint: message.rejectHint,
    readPosition: message.readPosition,
    transfer: message.transfer,
  };
}

/** @throws RangeError if the message is invalid */
export function decodeMessage(wire: pb.RaftMessage): Message {
  const type = TYPES[wire.type];
  if (type === undefined) throw new RangeError(`unknown Raft message type ${wire.type}`);
  return {
    type,
    to: count(wire.to),
    from: count(wire.from),
    term: count(wire.term),
    logTerm: count(wire.logTerm),
    index: count(wire.index),
    entries: wire.entries.map(decodeEntry),
    commit: count(wire.commit),
    snapshot: wire.snapshot ? decodeSnapshotMetadata(wire.snapshot) : undefined,
    reject: wire.reject,
    rejectHint: count(wire.rejectHint),
    readPosition: count(wire.readPosition),
    transfer: wire.transfer,
  };
}

/** Estimates the bytes that a message adds to a frame. */
export function messageBytes(message: Message): number {
  let bytes = 48;
  for (const entry of message.entries) bytes += entry.data.length + 24;
  return bytes;
}

export function encodeEntry(entry: Entry): pb.Entry {
  return {
    term: entry.term,
    index: entry.index,
    type: entry.type === 'normal' ? pb.EntryType.ENTRY_TYPE_NORMAL : pb.EntryType.ENTRY_TYPE_CONF_CHANGE,
    data: entry.data,
  };
}

export function decodeEntry(wire: pb.Entry): Entry {
  return {
    term: count(wire.term),
    index: count(wire.index),
    type: wire.type === pb.EntryType.ENTRY_TYPE_CONF_CHANGE ? 'confChange' : 'normal',
    data: wire.data && wire.data.length > 0 ? copyEntryData(wire.data) : NOTHING,
  };
}

function encodeSnapshotMetadata(metadata: SnapshotMetadata): pb.SnapshotMetadata {
  return {
    index: metadata.index,
    term: metadata.term,
    configuration: encodeConfiguration(metadata.configuration),
  };
}

function decodeSnapshotMetadata(wire: pb.SnapshotMetadata): SnapshotMetadata {
  if (!wire.configuration) throw new RangeError('a snapshot has no configuration');
  return {
    index: count(wire.index),
    term: count(wire.term),
    configuration: decodeConfiguration(wire.configuration),
  };
}

function decodeConfiguration(wire: pb.Configuration): Configuration {
  return {
    voters: wire.voters.map(count),
    ackQuorum: wire.ackQuorum,
    votersOutgoing: wire.votersOutgoing.map(count),
    ackQuorumOutgoing: wire.ackQuorumOutgoing,
    learners: wire.learners.map(count),
    learnersNext: wire.learnersNext.map(count),
    autoLeave: wire.autoLeave,
  };
}

export function encodeConfChange(change: ConfChange): Uint8Array {
  const encoded = pb.ConfChange.encode({
    transition: TRANSITIONS.indexOf(change.transition),
    changes: change.changes.map(({ type, replica }) => ({
      type: CHANGE_TYPES.indexOf(type),
      replicaId: replica,
    })),
    ackQuorum: change.ackQuorum,
    context: change.context,
  }).finish();
  return copyEntryData(encoded);
}

export function decodeConfChange(data: Uint8Array): ConfChange {
  const wire = pb.ConfChange.decode(data);
  const transition = TRANSITIONS[wire.transition];
  if (transition === undefined) throw new RangeError(`unknown membership transition ${wire.transition}`);
  return {
    transition,
    changes: wire.changes.map((single) => {
      const type = CHANGE_TYPES[single.type];
      if (type === undefined) throw new RangeError(`unknown membership change type ${single.type}`);
      return { type, replica: count(single.replicaId) };
    }),
    ackQuorum: wire.ackQuorum,
    context: new Uint8Array(wire.context),
  };
}

function count(value: number | null | undefined): number {
  const number = value ?? 0;
  if (!Number.isSafeInteger(number) || number < 0)
    throw new RangeError(`${number} is not a non-negative integer`);
  return smallInteger(number);
}
