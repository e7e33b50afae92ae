/** Runs the `railkv` command of one build against a cluster, as its operator does. */

import { type Said, watch } from '../../cluster/faults/command-line.js';
import { mainOf, type NodeProcesses } from '../../cluster/node-processes.js';
import { START_MS_MAX } from '../../cluster/server-process.js';
import { poll } from '../../eventually.js';

/** The fields that the scenes read from the output of `railkv status -o json`. */
export interface Status {
  readonly level: number;
  readonly levelHeld: boolean | null;
  readonly nodes: readonly { readonly nodeId: string; readonly up: boolean }[];
  readonly problems: readonly { readonly kind: string; readonly subject?: string }[];
  readonly migratingGroups: readonly number[];
}

export class OperatorCli {
  /** @param dist The build. Absent: the project's own. */
  constructor(
    private readonly nodes: NodeProcesses,
    private readonly dist?: string,
  ) {}

  run(...args: string[]): Promise<Said> {
    const { nodes } = this;
    const where = { cwd: nodes.options.directory, env: { RAILKV_CLUSTER: nodes.seeds.join() } };
    return watch(process.execPath, [mainOf(this.dist), ...args], where).ended;
  }

  /** Runs a command that must succeed, and returns its output. */
  async done(...args: string[]): Promise<string> {
    const { code, out, err } = await this.run(...args);
    if (code !== 0) throw new Error(`railkv ${args.join(' ')} exited with code ${code}: ${out}${err}`);
    return out;
  }

  async status(): Promise<Status> {
    const { code, out, err } = await this.run('status', '-o', 'json');
    if (code !== 0 && code !== 5) throw new Error(`railkv status exited with code ${code}: ${out}${err}`);
    return JSON.parse(out) as Status;
  }

  /** Replaces nodes that a recovery has declared lost with nodes of the project's own build. */
  async beginReplacing(lost: readonly string[], joining: readonly string[]): Promise<void> {
    const { nodes } = this;
    for (const id of joining) {
      nodes.upgraded.add(id);
      await nodes.join(id, { zone: id });
      await nodes.ready([id]);
    }
    for (const id of lost) await this.done('node', 'decommission', id, '--yes');
  }

  /** Like `beginReplacing`, but waits until the cluster is healthy. */
  async replace(lost: readonly string[], joining: readonly string[]): Promise<void> {
    await this.beginReplacing(lost, joining);
    await this.untilHealthy();
  }

  untilHealthy(): Promise<void> {
    return this.until('the cluster is healthy', ({ problems }) => problems.length === 0);
  }

  /** Waits until a node responds, which it does even if none of its groups has a leader. */
  async untilUp(id: string): Promise<void> {
    await this.nodes.running
      .get(id)
      ?.until(async () => (await this.status()).nodes.some(({ nodeId, up }) => nodeId === id && up));
  }

  async until(what: string, holds: (status: Status) => boolean | Promise<boolean>): Promise<void> {
    let status: Status | undefined;
    const failure = (): string => `timed out waiting until ${what}: ${JSON.stringify(status)}`;
    const isSo = async (): Promise<boolean> => {
      status = await this.status();
      return await holds(status);
    };
    await poll(isSo, failure, 250, START_MS_MAX);
  }
}
