/** Fake node processes for tests. A fake exits when the test calls `die` or when it receives a signal. */
import type { NodeExit, NodeProcess, Spawner } from '../node-process.js';

export class FakeNodes {
  readonly spawned: string[] = [];
  readonly signals: string[] = [];
  /** The ids of the nodes that ignore SIGTERM. */
  readonly stubborn = new Set<string>();
  readonly #alive = new Map<string, (exit: NodeExit) => void>();

  readonly spawn: Spawner = ({ id }): NodeProcess => {
    this.spawned.push(id);
    const exited = new Promise<NodeExit>((resolve) => this.#alive.set(id, resolve));
    return {
      pid: 1_000 + this.spawned.length,
      exited,
      signal: (signal) => {
        this.signals.push(`${id} ${signal}`);
        if (signal === 'SIGKILL') this.#end(id, { code: null, signal });
        else if (!this.stubborn.has(id)) this.#end(id, { code: 0, signal: null });
      },
    };
  };

  /** Ignores the duration and resolves as soon as all pending promise callbacks have run. */
  readonly wait = (_ms: number): Promise<void> => settle();

  async die(id: string, exit: NodeExit): Promise<void> {
    this.#end(id, exit);
    await settle();
    await settle();
  }

  #end(id: string, exit: NodeExit): void {
    this.#alive.get(id)?.(exit);
  }
}

/** Resolves after all pending promise callbacks have run. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
