/**
 * WorkIsBounded: an entry runs no further command once its commands have used their rows. The checker counts from the answers: every
 * command uses a row, and one that has placed an order has rewritten another.
 */
import { LEVEL_33_ENTRY_FORMAT } from '../../../src/proto/versions.js';
import type { Fail } from './books.js';
import type { CanonCommand, CanonEntry, CanonListener } from './canon.js';

const ROWS_BY_DEFAULT = 4_096;

function leastRows({ command, answer }: CanonCommand): number {
  if (command === undefined || answer.refusal?.reason === 'INVALID_REQUEST') return 0;
  return command.purchase && !answer.refusal && !answer.repeated ? 2 : 1;
}

export class BoundedWork implements CanonListener {
  constructor(private readonly fail: Fail) {}

  entry({ group, index, format, commands, rowsMax }: CanonEntry): void {
    if (format < LEVEL_33_ENTRY_FORMAT) return;
    const limit = rowsMax || ROWS_BY_DEFAULT;
    const ran = commands.map(leastRows).filter((rows) => rows > 0);
    const beforeLast = ran.slice(0, -1).reduce((sum, rows) => sum + rows, 0);
    if (beforeLast >= limit)
      this.fail(
        'WorkIsBounded',
        `group ${group}, entry ${index}: a command ran after ${beforeLast} of ${limit} rows were used`,
      );
  }
}
