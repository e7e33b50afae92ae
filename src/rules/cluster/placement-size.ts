/** The size of group 0, on which the nodes and the CLI must agree. */

/** Returns the size to which group 0 grows when all groups get this many replicas. */
export const placementReplicasFor = (replicas: number): number => (replicas >= 5 ? 5 : replicas >= 3 ? 3 : 1);
