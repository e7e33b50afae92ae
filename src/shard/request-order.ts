/**
 * Orders a request for all groups and the direct requests of one group. They are recorded in different logs while the two leaders cannot
 * reach each other, so only the leaders' clocks can order them. The loser is shown as superseded, so a wrong clock loses none silently.
 */
import type { GroupIntent, GroupRequest, WantedState } from './intent.js';

/** The id of a request for all groups begins with this. */
export const FOR_ALL_PREFIX = 'all-';

const sameNumbers = (a: WantedState, b: WantedState): boolean =>
  a.voters === b.voters && a.ackQuorum === b.ackQuorum;

/** Any other request, such as a transfer of the leadership, only copies the numbers that the group's leader knew. */
const setsNumbers = ({ kind, steps, wanted, before }: GroupRequest): boolean =>
  kind !== 'other' ||
  !sameNumbers(wanted, before) ||
  steps.some((step) => 'ackQuorum' in step && Boolean(step.ackQuorum));

export const contradicts = (direct: GroupRequest, forAll: GroupRequest): boolean =>
  setsNumbers(direct) && !sameNumbers(direct.wanted, forAll.wanted);

/**
 * Returns the request for all groups that is in effect, unless a direct request has set the numbers after it.
 * @param direct The requests that are being adopted, oldest first.
 */
export function laterForAll(
  intent: GroupIntent | undefined,
  direct: readonly GroupRequest[],
): GroupRequest | undefined {
  const forAll = intent?.requests.findLast(
    ({ id, steps }) => id.startsWith(FOR_ALL_PREFIX) && steps.length === 0,
  );
  if (!intent || forAll?.result !== 'done' || !sameNumbers(forAll.wanted, intent.wanted)) return undefined;
  const deciding = direct.findLast(setsNumbers);
  const wasSeen = (deciding ?? direct[0]!).intentVersion > forAll.intentVersion;
  // A full record may have dropped the request that set the numbers, which was then older than the remaining ones.
  const latest = deciding ?? direct.find(({ before }) => !sameNumbers(before, forAll.before));
  return wasSeen || (latest !== undefined && latest.timeMs >= forAll.timeMs) ? undefined : forAll;
}

/**
 * Returns a direct request that leaves the numbers of `forAll` behind, however it ends.
 * @param ackQuorum The group's actual ack quorum.
 */
export function withNumbersOf(
  { wanted }: GroupRequest,
  direct: GroupRequest,
  ackQuorum: number,
): GroupRequest {
  const mayLower = wanted.mayLower || Math.max(ackQuorum, direct.wanted.ackQuorum) > wanted.ackQuorum;
  const merged = ({ learners }: WantedState): WantedState => ({ ...wanted, mayLower, learners });
  return { ...direct, wanted: merged(direct.wanted), before: merged(direct.before) };
}
