/** Three real nodes, of which one at a time is killed, frozen or cut off from its peers. */
import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { railkv } from '../cluster/faults/command-line.js';
import { type ClusterOptions, NodeProcesses } from '../cluster/node-processes.js';
import { PeerLinks } from './peer-links.js';

export const FAULTS = ['killed', 'frozen', 'cut off'] as const;
export type Fault = (typeof FAULTS)[number];

export class FaultyCluster {
  private constructor(
    readonly nodes: NodeProcesses,
    private readonly links: PeerLinks,
  ) {}

  /** @param dist The build to run, by default the project's own. */
  static async start(
    directory: string,
    dist?: string,
    more: Partial<ClusterOptions> = {},
  ): Promise<FaultyCluster> {
    const flags = ['--import', new URL('redirect-peers.js', import.meta.url).href];
    const nodes = await NodeProcesses.create({ directory, dist, flags, ...more });
    const links = new PeerLinks();
    await links.listen(nodes.nodes, directory);
    // A frozen node cannot notice that its parent has exited.
    process.once('exit', () => {
      for (const node of nodes.running.values()) node.kill('SIGKILL');
    });
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      process.once(signal, () => process.exit(128 + constants.signals[signal]));
    nodes.startAll();
    await nodes.ready();
    return new FaultyCluster(nodes, links);
  }

  /**
   * Keeps a node in a fault while `work` runs, and then waits until all nodes are ready.
   * @throws If a node has exited by itself.
   */
  async during<Result>(fault: Fault, node: string, work: () => Promise<Result>): Promise<Result> {
    const { nodes, links } = this;
    await nodes.ready();
    if (fault === 'killed') await nodes.end(node, 'SIGKILL');
    else if (fault === 'frozen') nodes.running.get(node)?.kill('SIGSTOP');
    else links.isolate(node);
    const result = await work();
    if (fault === 'killed') nodes.start(node);
    else if (fault === 'frozen') nodes.running.get(node)?.kill('SIGCONT');
    else links.heal();
    await nodes.ready();
    return result;
  }

  /** Runs the CLI without blocking this process, which carries the peers' traffic. */
  async cli(...args: string[]): Promise<void> {
    const { code, err } = await railkv(args, { cwd: this.nodes.options.directory }).ended;
    if (code !== 0) throw new Error(`railkv ${args.join(' ')} exited with ${code}: ${err}`);
  }

  /** Ends the nodes and deletes their data. Their logs stay. */
  async end(): Promise<void> {
    await this.nodes.endAll('SIGKILL');
    rmSync(join(this.nodes.options.directory, 'data'), { recursive: true });
  }
}
