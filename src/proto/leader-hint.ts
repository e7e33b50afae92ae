/** Writes and reads the leader hint in the metadata of NOT_LEADER and NOT_PLACEMENT errors. */

export interface LeaderHint {
  readonly nodeId: string;
  /** The leader's client address (`host:port`). Absent if the responding node does not know it. */
  readonly address?: string;
}

const LEADER_NODE = 'leader_node';
const LEADER_ADDRESS = 'leader_address';

/** Returns the error metadata for a hint, which is empty if no leader is known. */
export function leaderHintMetadata(hint: LeaderHint | undefined): Record<string, string> {
  if (hint === undefined) return {};
  return hint.address === undefined
    ? { [LEADER_NODE]: hint.nodeId }
    : { [LEADER_NODE]: hint.nodeId, [LEADER_ADDRESS]: hint.address };
}

/** The inverse of `leaderHintMetadata`. Returns undefined if the metadata names no leader. */
export function readLeaderHint(metadata: Readonly<Record<string, string>>): LeaderHint | undefined {
  const nodeId = metadata[LEADER_NODE];
  if (nodeId === undefined || nodeId === '') return undefined;
  const address = metadata[LEADER_ADDRESS];
  return address === undefined || address === '' ? { nodeId } : { nodeId, address };
}
