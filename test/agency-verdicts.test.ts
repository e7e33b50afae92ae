import { expect, it } from 'vitest';
import { authoriseCommand } from '../src/edge/identity/permissions.js';
import { COMMAND_KINDS } from '../src/proto/commands.js';
import { pb } from '../src/proto/index.js';
import { queryName, RPCS } from '../src/proto/services.js';
import { OPERATIONS } from '../src/railway/web/api/operations.js';
import { COMMAND_VERDICTS, METHOD_VERDICTS, OPERATION_VERDICTS } from './web/agency-verdicts.js';

it.each([
  ['gRPC method', METHOD_VERDICTS, [...RPCS.values()].map(queryName)],
  ['command', COMMAND_VERDICTS, COMMAND_KINDS],
  ['HTTP operation', OPERATION_VERDICTS, OPERATIONS.map(({ method, path }) => `${method} ${path}`)],
])('every %s has a verdict for a confined agency in web/agency-verdicts.ts', (_, verdicts, names) => {
  expect([...verdicts.keys()].sort()).toEqual([...names].sort());
});

it('a node refuses an agency every command that has the verdict denied', () => {
  // A trusted agency may extend holds, so only the leader refuses that.
  for (const [kind, verdict] of COMMAND_VERDICTS)
    if (verdict === 'denied' && kind !== 'extendHold')
      expect(() => authoriseCommand({ role: 'agency' }, new pb.Command({ [kind]: {} }))).toThrow(
        'an agency may not',
      );
});
