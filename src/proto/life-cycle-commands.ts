/**
 * Identifies the commands that may be used only once the cluster level (the cluster-wide feature version, see versions.ts) has
 * reached `lifeCycle`. Each names its train run in the field `run`. Routing, auditing and the level checks of the leader and the
 * replicas all use this function, so a new command of that level needs to be added only here.
 */
import type { pb } from './index.js';

export function lifeCycleBodyOf(
  command: pb.Command.$Properties,
): { readonly run?: pb.RunKey.$Properties | null } | undefined {
  return (
    command.amend ??
    command.checked ??
    command.setBlock ??
    command.setRunning ??
    command.suspend ??
    command.seal ??
    command.retire ??
    undefined
  );
}
