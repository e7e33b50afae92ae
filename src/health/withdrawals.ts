/** Finds the processes that do not refuse the same withdrawn holders as the others. */
import type { WithdrawalSummary } from '../client/index.js';
import { plural } from '../text/format.js';
import type { Problem } from './problem.js';
import { gatewaysOf } from './processes/gateways.js';
import type { SalesView } from './sales/sales.js';

interface Holder {
  readonly name: string;
  /** Undefined without TLS. */
  readonly list: WithdrawalSummary | undefined;
}

const describeList = ({ holders, latestMs }: WithdrawalSummary): string =>
  holders === 0
    ? 'no withdrawn holder'
    : `${plural(holders, 'withdrawn holder')} up to ${new Date(latestMs).toISOString()}`;

/**
 * Returns the list with the latest record. Among equally new ones, that of the most processes wins.
 * @param caller It does not count as a process, because a person's copy of the CA folder is often out of date.
 */
function newestOf(processes: readonly Holder[], caller: Holder) {
  return [...processes, caller]
    .flatMap(({ name, list }) =>
      list
        ? { name, list, sharing: processes.filter((each) => each.list?.checksum === list.checksum).length }
        : [],
    )
    .sort((a, b) => b.list.latestMs - a.list.latestMs || b.sharing - a.sharing)[0];
}

export function withdrawalProblems({ nodes, services, callerWithdrawals }: SalesView): Problem[] {
  const processes: Holder[] = [
    ...nodes.flatMap(({ node, status }) => (status ? { name: node.nodeId, list: status.withdrawn } : [])),
    ...services.flatMap(({ address, status }) =>
      status ? { name: `services at ${address}`, list: status.withdrawn } : [],
    ),
    ...gatewaysOf(nodes).flatMap(({ name, withdrawn }) =>
      withdrawn ? { name: `gateway at ${name}`, list: withdrawn } : [],
    ),
  ];
  const newest = newestOf(processes, { name: 'this machine', list: callerWithdrawals });
  if (newest === undefined || newest.list.latestMs === 0) return [];
  const expected = `${newest.name} has ${describeList(newest.list)}`;
  return processes.flatMap(({ name, list }): Problem[] =>
    list === undefined || list.checksum === newest.list.checksum
      ? []
      : [
          {
            kind: 'withdrawals-differ',
            subject: name.replace(/^\w+ at /, ''),
            message: `the list of withdrawn holders of ${name} differs, so a withdrawn holder may keep access there, or a lifted withdrawal still apply: it has ${describeList(list)}, and ${expected}`,
            next: 'run railkv deploy and install the folder of its machine, or copy the newest withdrawn.txt beside its client-ca.crt; a list that has just changed takes some seconds to spread',
          },
        ],
  );
}
