import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../proto/versions.js';
import { requestRow } from './buckets.js';
import { STORED_MESSAGES } from './refusals.js';
import { follow, getOutcome, publish, purchase, T0 } from './testing/commands.js';
import { Replica } from './testing/replica.js';

describe('the message of a refusal', () => {
  it('is stored with the same text as in the released versions', () => {
    const lines = Object.entries(STORED_MESSAGES).map(([reason, message]) => `${reason} ${message}`);
    expect(createHash('sha256').update(lines.sort().join('\n')).digest('hex')).toBe(
      'f7f1b797e93db89ab433a235e3851a38ce5194d43fe66b00217bee9c99643d3c',
    );
  });

  it('is reworded for the caller, for a retry and for GetOutcome, but not in the row', () => {
    const replica = new Replica();
    replica.format = LEVEL_32_ENTRY_FORMAT - 1;
    replica.one(T0, publish());
    replica.one(T0, purchase({}, { requestId: 'sold' }));
    const cancel = follow('cancel', 'sold', { requestId: 'cancel' });
    const clear = 'the order is already sold and is no longer a hold: to cancel it, refund it';
    expect(replica.one(T0, cancel).refusal?.message).toBe(clear);
    expect(replica.one(T0, cancel).refusal?.message).toBe(clear);
    expect(replica.one(T0, getOutcome('cancel')).asked?.refusal?.message).toBe(clear);

    replica.restart();
    const outcome = replica.run().requests.get(requestRow('ann', 'cancel'))?.outcome;
    expect(outcome?.kind === 'answer' && pb.Answer.decode(outcome.bytes).refusal?.message).toBe(
      'the order is not a hold any more: it was bought; refund it instead',
    );
  });
});
