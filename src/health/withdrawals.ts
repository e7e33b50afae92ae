/** Finds the processes that do not refuse the same withdrawn holders as the others. Gateways report their lists only as metrics. */
import type { WithdrawalSummary } from '../client/index.js';
import { plural } from '../text/format.js';
import type { Problem } from './problem.js';
import type { SalesView } from './sales.js';

interface Holder {
  readonly name: string;
  /** Undefined if the process is too old to read a list. */
  readonly list: WithdrawalSummary | undefined;
}

const describeList = ({ holders, latestMs }: WithdrawalSummary): string =>
  holders === 0
    ? 'no withdrawn holder'
    : `${plural(holders, 'withdrawn holder')} up to ${new Date(latestMs).toISOString()}`;

/** The caller's own list counts only if it is the newest, because a person's copy of the CA folder is often out of date. */
export function withdrawalProblems({ nodes, services, callerWithdrawals }: SalesView): Problem[] {
  const processes: Holder[] = [
    ...nodes.flatMap(({ node, status }) => (status ? { name: node.nodeId, list: status.withdrawn } : [])),
    ...services.flatMap(({ address, status }) =>
      status ? { name: `services at ${address}`, list: status.withdrawn } : [],
    ),
  ];
  const sharing = ({ checksum }: WithdrawalSummary): number =>
    processes.filter(({ list }) => list?.checksum === checksum).length;
  const [newest] = [...processes, { name: 'this machine', list: callerWithdrawals }]
    .flatMap(({ name, list }) => (list === undefined ? [] : { name, list }))
    .sort((a, b) => b.list.latestMs - a.list.latestMs || sharing(b.list) - sharing(a.list));
  if (newest === undefined || newest.list.holders === 0) return [];
  const expected = `${newest.name} has ${describeList(newest.list)}`;
  return processes
    .filter(({ list }) => list?.checksum !== newest.list.checksum)
    .map(({ name, list }) => ({
      kind: 'withdrawals-differ',
      subject: name.replace('services at ', ''),
      ...(list === undefined
        ? {
            message: `the release of ${name} is too old to refuse withdrawn holders, but ${expected}`,
            next: 'upgrade it to 0.8 or later; until then, only a new CA and token key end their access there: docs/security.md#withdrawing-access',
          }
        : {
            message: `the withdrawn.txt of ${name} differs, so a withdrawn holder may keep access there: it has ${describeList(list)}, and ${expected}`,
            next: 'run railkv deploy and install the folder of its machine, or copy withdrawn.txt beside its client-ca.crt',
          }),
    }));
}
