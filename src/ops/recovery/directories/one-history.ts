/**
 * Checks that data directories belong to one history of one cluster, so that a recovery may take each group from any of them.
 *
 * Images of different ages do, although the nodes refuse each other. Two directories do not if each has worked with another copy of
 * some node, or took part in another recovery, because each may then have sold seats that the other has sold too.
 */
import { EXIT } from '../../../proto/exit-codes.js';
import { recoveriesOf } from '../../../server/host/peers/lost-nodes.js';
import { lostIn, splitBrainEpoch } from '../../../shard/recoveries.js';
import { type BootRecord, forkOf, hasOwnWork } from '../../../store/directory/boot-record.js';
import type { NodeStore } from '../../../store/node-store.js';
import { CommandFailed } from '../../../text/command-failed.js';

export const refusal = (message: string, next: string): CommandFailed =>
  new CommandFailed('PLAN_REFUSED', message, { exitCode: EXIT.refused, next });

/** @throws CommandFailed PLAN_REFUSED */
export function checkOneHistory(stores: readonly NodeStore[], lost: readonly string[]): void {
  const clusters = [...new Set(stores.map(({ identity }) => identity.cluster))].sort();
  if (clusters.length > 1)
    throw refusal(
      `the directories belong to different clusters: ${clusters.join(', ')}`,
      'pass the directories of one cluster',
    );
  const nodes = stores.map(({ identity }) => identity.node);
  const recoveries = stores.flatMap((store) => recoveriesOf(store.recoveries));
  for (const [at, node] of nodes.entries()) {
    if (nodes.indexOf(node) < at)
      throw refusal(`two directories belong to node ${node}`, 'pass only the newer one');
    if (lost.includes(node))
      throw refusal(
        `node ${node} is declared lost, but its directory is given`,
        'remove it from --lost or from --data',
      );
    const recovery = lostIn(recoveries, node);
    if (recovery !== undefined)
      throw refusal(
        `node ${node} was declared lost in recovery epoch ${recovery.epoch}, and its groups continued without it`,
        'remove its directory from --data, and add the node to --lost',
      );
  }
  const forks = stores.flatMap((one, at) =>
    stores.slice(at + 1).flatMap((other) => {
      const why = whyApart(one, other);
      return why === undefined ? [] : [`${one.identity.node} and ${other.identity.node} ${why}`];
    }),
  );
  if (forks.length > 0)
    throw refusal(
      `the directories are from two sides of a fork, which may have sold the same seats:\n       ${forks.join('\n       ')}`,
      'use fresh copies of the images, on which no node has run; or keep one side, and move the nodes of the other from --data to --lost',
    );
}

function whyApart(one: NodeStore, other: NodeStore): string | undefined {
  const epoch = splitBrainEpoch(recoveriesOf(one.recoveries), recoveriesOf(other.recoveries));
  if (epoch !== undefined) return `took part in different recoveries of epoch ${epoch}`;
  const theirs = bootRecordsOf(other);
  for (const [node, a] of bootRecordsOf(one)) {
    const b = theirs.get(node);
    if (b !== undefined && forkOf(a, b) !== undefined && hasOwnWork(a, b) && hasOwnWork(b, a))
      return `have worked with different copies of ${node}`;
  }
  return undefined;
}

/** Returns the records that the node would present in a handshake. Those of release 0.6 have no batch, and prove nothing. */
function bootRecordsOf({ identity, log, peerBootIds }: NodeStore): ReadonlyMap<string, BootRecord> {
  const { node, incarnation, bootIds, starts } = identity;
  const own = {
    incarnation,
    bootIds,
    starts,
    batch: log.syncedBatch,
    joined: peerBootIds.of(node)?.joined ?? 0,
  };
  return new Map([...[...peerBootIds.all()].filter(([, { batch }]) => batch > 0), [node, own]]);
}
