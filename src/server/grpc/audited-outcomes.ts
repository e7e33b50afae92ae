/** Reads the parts of outcomes that the audit log needs. Decoding whole outcomes would cost four times as much, because most contain an order. */
import { Fields } from '../../proto/fields.js';
import { pb } from '../../proto/index.js';

/** Protobuf field numbers in OutcomeBatch, Outcome, Answer and Order. */
const FIELD = { outcomes: 1, sequence: 1, answer: 2, failure: 3, refusal: 3, order: 6, soldBy: 54 } as const;

/** @param batch an OutcomeBatch that this node has encoded */
export function auditedOutcomes(batch: Buffer): pb.Outcome.$Properties[] {
  const outcomes: pb.Outcome.$Properties[] = [];
  for (const each = new Fields(batch); each.next();) {
    if (each.number !== FIELD.outcomes) continue;
    const outcome: pb.Outcome.$Properties = { sequence: 0, answer: null, failure: null };
    for (const fields = new Fields(batch, each.from, each.to); fields.next();) {
      const { number, from, to } = fields;
      if (number === FIELD.sequence) outcome.sequence = fields.value;
      else if (number === FIELD.answer) outcome.answer = answerOf(batch, from, to);
      else if (number === FIELD.failure) outcome.failure = pb.Failure.decode(batch.subarray(from, to));
    }
    outcomes.push(outcome);
  }
  return outcomes;
}

function answerOf(batch: Buffer, start: number, end: number): pb.Answer.$Properties {
  const answer: pb.Answer.$Properties = { refusal: null, order: null };
  for (const fields = new Fields(batch, start, end); fields.next();) {
    const { number, from, to } = fields;
    if (number === FIELD.refusal) answer.refusal = pb.Refusal.decode(batch.subarray(from, to));
    else if (number === FIELD.order) answer.order = { soldBy: soldByOf(batch, from, to) };
  }
  return answer;
}

function soldByOf(batch: Buffer, start: number, end: number): string {
  for (const fields = new Fields(batch, start, end); fields.next();)
    if (fields.number === FIELD.soldBy) return batch.toString('utf8', fields.from, fields.to);
  return '';
}
