import { expect, it } from 'vitest';
import type { Op } from '../../src/store/engine.js';
import { GroupPart } from '../../src/store/log/batch-composer.js';
import { RecordTable } from '../../src/store/log/record-table.js';
import { entries, hard } from '../../src/store/testing/world.js';
import { groupsOf } from './sim-disk.js';

it('reports only the last of the entries that one batch writes at an index', () => {
  const part = new GroupPart(2, undefined, 1);
  const ops: Op[] = [];
  for (const [first, last, term] of [
    [1, 4, 1],
    [3, 3, 2],
    [2, 3, 3],
  ] as const)
    part.compose(
      { group: 2, replica: 1, hardState: hard(term, 0, 0), entries: entries(first, last, term) },
      undefined,
      ops,
    );
  part.finish(new RecordTable(), ops);
  const durable = groupsOf(ops).flatMap((group) => group.entries);
  expect(durable.map(({ index, term }) => `${index}.${term}`)).toEqual(['1.1', '2.3', '3.3']);
});
