/**
 * The part of `railkv group set-ack-quorum --all` that changes the ack quorum of new groups. It never fails the command, because
 * the existing groups must remain changeable while group 0 has no leader.
 */
import { RailkvError } from '../../../client/index.js';
import { replicationOf } from '../../../health/groups/replication.js';
import type { Invocation } from '../../invocation.js';

export interface DefaultChange {
  /** The default after the command, or null if it is unknown. */
  readonly ackQuorum: number | null;
  readonly changed: boolean;
  /** Describes the result, or why the default could not be set. */
  readonly text: string;
}

/** It is long enough for an election in group 0. */
const TIMEOUT_MS = 5_000;

export async function setDefaultAckQuorum(
  invocation: Invocation,
  ackQuorum: number,
  { onlyRaise, dryRun }: { readonly onlyRaise?: true; readonly dryRun?: true },
): Promise<DefaultChange> {
  const { operations } = await invocation.client();
  const call = { timeoutMs: Math.min(TIMEOUT_MS, invocation.call.timeoutMs ?? TIMEOUT_MS) };
  let held: number | null = null;
  try {
    held = replicationOf(await operations.nodes(call)).defaults.ackQuorum;
    if (held === ackQuorum || (onlyRaise && held > ackQuorum))
      return { ackQuorum: held, changed: false, text: `new groups keep ack quorum ${held}` };
    await operations.setReplication({ ackQuorum }, { ...call, dryRun: dryRun === true });
    const change = `get ack quorum ${ackQuorum} instead of ${held}`;
    return dryRun
      ? { ackQuorum: held, changed: false, text: `new groups would ${change}` }
      : { ackQuorum, changed: true, text: `new groups ${change}` };
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    const isRefusal = error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED';
    return {
      ackQuorum: isRefusal ? held : null,
      changed: false,
      text: isRefusal
        ? `note: the default for new groups stays as it is: ${error.message}`
        : 'note: the default for new groups could not be set, because group 0 did not respond: repeat this command once it has a leader',
    };
  }
}
