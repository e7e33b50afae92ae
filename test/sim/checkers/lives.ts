/**
 * NoReplicaHalts and NoReplicaIsDamaged: without a disk fault, a node starts with all its replicas and none of them halts. A
 * failed assertion of the state machine shows up here. `keeper.ts` checks nodes that exit, and the checkers of answers verify
 * that corrupt rows are never served.
 */
import type { Checker, SimEvent, World } from '../world.js';

export class Lives implements Checker {
  readonly name = 'Lives';
  readonly #excused = new Set<string>();
  #world: World | undefined;

  /** @param excuses returns the nodes whose disks an event corrupts or makes fail. Those nodes are exempt from these checks. */
  constructor(private readonly excuses: (event: SimEvent) => readonly string[]) {}

  begin(world: World): void {
    this.#world = world;
  }

  see(event: SimEvent): void {
    for (const node of this.excuses(event)) this.#excused.add(node);
    if (event.kind === 'halted')
      this.#judge(event.node, 'NoReplicaHalts', `group ${event.group}: ${event.reason}`);
    else if (event.kind === 'started')
      for (const [group, reason] of this.#world?.node(event.node).damaged() ?? [])
        this.#judge(event.node, 'NoReplicaIsDamaged', `group ${group}: ${reason}`);
  }

  #judge(node: string, property: string, reason: string): void {
    if (this.#excused.has(node) || this.#world?.node(node).lost === true) return;
    this.#world?.fail(property, `node ${node}: ${reason}`);
  }
}
