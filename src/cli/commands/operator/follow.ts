/**
 * Polls an operation of the placement driver until it finishes. The operation continues without this command, so connection
 * errors are retried, and every error names the command that resumes watching.
 */
import { type PlacementOperator, type RailkvClient, RailkvError } from '../../../client/index.js';
import {
  describeProgress,
  describeResult,
  isOfNode,
  isRunning,
  resultOf,
  subjectOf,
} from '../../../health/groups/operators.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { Invocation } from '../../invocation.js';

const POLL_MS = 500;
/** The timeout of one poll. It is longer than an election takes. */
const POLL_TIMEOUT_MS = 5_000;
/** Watching stops after this long without a response. */
const LOST_MS = 60_000;
const PARTS_SHOWN = 3;

export interface Watch<T> {
  /** Polls once. */
  poll(client: RailkvClient, call: { readonly timeoutMs: number }): Promise<T>;
  readonly ended: (seen: T) => boolean;
  /** Describes the progress. The text is printed whenever it changes. */
  readonly describe: (seen: T) => string;
  /** The name of the watched operation in messages, such as `operator 12`. */
  readonly what: string;
  /** The command that resumes watching. */
  readonly again: string;
}

/** @throws CommandFailed if --timeout expires, or if the cluster does not respond for a minute. */
export async function watch<T>(
  invocation: Invocation,
  { poll, ended, describe, what, again }: Watch<T>,
): Promise<T> {
  const { terminal } = invocation;
  const client = await invocation.client();
  const untilMs = terminal.now() + (invocation.call.timeoutMs ?? Number.POSITIVE_INFINITY);
  const next = `resume watching: ${again}`;
  let respondedMs = terminal.now();
  let shown = '';
  let away = false;
  for (;;) {
    const timeoutMs = Math.max(1, Math.min(POLL_TIMEOUT_MS, untilMs - terminal.now()));
    try {
      const seen = await poll(client, { timeoutMs });
      respondedMs = terminal.now();
      away = false;
      if (ended(seen)) return seen;
      const text = describe(seen);
      if (text !== shown && text !== '') invocation.note(`  ${text}\n`);
      shown = text;
    } catch (error) {
      if (!(error instanceof RailkvError) || !isRetryable(error)) throw error;
      if (!away)
        invocation.note(`  no response (${error.message}): ${what} continues in the background; retrying\n`);
      away = true;
      if (terminal.now() - respondedMs >= LOST_MS)
        throw new CommandFailed(
          error.reason,
          `the cluster has not responded for a minute (${error.message}); ${what} continues when the cluster recovers`,
          { next, exitCode: EXIT.unavailable },
        );
    }
    if (terminal.now() + POLL_MS >= untilMs)
      throw new CommandFailed(
        'DEADLINE_EXCEEDED',
        `${what} did not finish within --timeout${shown === '' ? '' : ` (${shown})`}; it continues in the background`,
        { next, exitCode: EXIT.unavailable },
      );
    await terminal.pause(POLL_MS);
  }
}

const isRetryable = ({ retry, reason }: RailkvError): boolean =>
  retry !== 'never' || reason === 'DEADLINE_EXCEEDED'; // a timeout of a single poll does not end the watch

interface Seen {
  readonly operator: PlacementOperator;
  /** If `operator` drains or decommissions a node: the per-group operations that move leaders or replicas off that node. */
  readonly parts: readonly PlacementOperator[];
  readonly stuck?: true;
}

/**
 * Waits until the operator `id` (a multi-step change run by the placement driver) finishes, and returns its final state.
 * @param again The command that resumes watching.
 * @param isStuck Called at every poll. If it returns true, the wait ends although the operator is still running.
 */
export async function follow(
  invocation: Invocation,
  id: number,
  again: string,
  isStuck?: (call: { readonly timeoutMs: number }) => Promise<boolean>,
): Promise<PlacementOperator> {
  const { operator } = await watch<Seen>(invocation, {
    what: `operator ${id}`,
    again,
    async poll(client, call) {
      const operator = await client.operations.operator(id, call);
      if (!isOfNode(operator) || !isRunning(operator)) return { operator, parts: [] };
      if (await isStuck?.(call)) return { operator, parts: [], stuck: true };
      const { operators } = await client.operations.operators({ node: operator.nodeId ?? '' }, call);
      return { operator, parts: operators.filter((each) => each.operatorId !== id) };
    },
    ended: ({ operator, stuck }) => stuck === true || !isRunning(operator),
    describe: ({ operator, parts }) =>
      [describeProgress(operator), ...waiting(operator), ...saysOf(parts)].join('; '),
  });
  return operator;
}

const waiting = ({ waitsFor }: PlacementOperator): string[] => (waitsFor ? [`waits: ${waitsFor}`] : []);

function saysOf(parts: readonly PlacementOperator[]): string[] {
  const shown = parts
    .slice(0, PARTS_SHOWN)
    .map((part) => [`${subjectOf(part)}: ${describeProgress(part)}`, ...waiting(part)].join(', '));
  return parts.length > PARTS_SHOWN ? [...shown, `and ${parts.length - PARTS_SHOWN} more`] : shown;
}

/** @throws CommandFailed unless the operator succeeded. */
export function requireDone(operator: PlacementOperator, next: string): void {
  const result = resultOf(operator);
  if (result === 'done') return;
  throw new CommandFailed(
    `OPERATOR_${result.replace('-', '_').toUpperCase()}`,
    `operator ${operator.operatorId ?? 0} of ${subjectOf(operator)} did not complete (${describeResult(result)})${operator.message ? `: ${operator.message}` : ''}`,
    { next },
  );
}
