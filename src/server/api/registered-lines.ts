/**
 * Rejects requests for lines that were never registered. A group of one line needs no such check, because only that line has a route
 * to it. The range of a shared group also covers the ids between its lines, so a mistyped line could otherwise be published and sold.
 *
 * A line that has rows in the group is accepted without group 0, so published lines sell while group 0 is unavailable.
 */
import { describe } from '../../env/describe.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { COMPONENT_BYTES_MAX, PLACEMENT_GROUP } from '../../proto/keys.js';
import type { Caller } from '../../proto/principal.js';
import { PLACEMENT, queryName } from '../../proto/services.js';
import { lineNotFound, lineRange } from '../../rules/cluster/line-ranges.js';
import { overlaps } from '../../rules/cluster/range-map.js';
import { nodesHosting } from '../host/hosting-nodes.js';
import type { NodeCore, NodeRef } from '../host/node/node-core.js';
import type { ForwardingService } from '../node-api.js';
import { type PlacementCore, placementHere } from './placement-leader.js';
import { LINEARIZABLE, type ReadingCore, type RoutedRead, readAt, readTickets } from './reads.js';

export type LinesCore = ReadingCore & PlacementCore & Pick<NodeCore, 'agent'>;

/** The most lines in one lookup, which keeps it within the size of a forwarded call. */
const LOOKUP_LINES_MAX = 1_024;
const LOOKUP_TIMEOUT_MS = 1_000;
const LOOKUP_CALLER: Caller = { id: 'railkv-node', role: 'reader' };

interface Lookup {
  readonly lines: Set<string>;
  readonly done: Promise<void>;
}

export class RegisteredLines {
  /** The lines that a lookup has found. They are kept forever, because lines are never removed. */
  readonly #found = new Set<string>();
  /** The lookup that has not begun yet. A request never joins a running one, which may have begun before its line was registered. */
  #next: Lookup | undefined;
  #previous: Promise<void> = Promise.resolve();
  /** Selects the node to ask, so that a failed lookup is followed by one at another node. */
  #failures = 0;

  constructor(
    private readonly node: NodeRef<keyof LinesCore>,
    private readonly forwarder: ForwardingService,
  ) {}

  /** Whether a request must wait for `confirm`. It need not if the group rejects it anyway, as invalid or wrongly routed. */
  isUnconfirmed(group: number, line: string): boolean {
    const { registry, placement } = this.node.core;
    const state = registry.tickets(group)?.replica.machine.state;
    if (state === undefined || !(state.isShared || state.wasShared) || state.groupLines.has(line))
      return false;
    if (line === '' || this.#found.has(line) || placement?.machine.hasLine(line) === true) return false;
    return overlaps(state.range, lineRange(line));
  }

  /** Runs a read of a line, once the line is known to be registered. @throws RailkvError any error of `confirm` */
  guard<Response>(
    { routed }: RoutedRead,
    line: string | null | undefined,
    deadlineMs: number,
    read: () => Promise<Response>,
  ): Promise<Response> {
    const group = routed?.group ?? 0;
    return line && this.isUnconfirmed(group, line)
      ? this.confirm(group, line, deadlineMs).then(read)
      : read();
  }

  /** @throws RailkvError LINE_NOT_FOUND, SERVER_BUSY if group 0 cannot be read, or any error of `readTickets` */
  async confirm(group: number, line: string, deadlineMs: number): Promise<void> {
    // A replica that has just been opened has not loaded the list of its lines yet.
    const { value: isUnconfirmed } = await readTickets(
      this.node.core,
      { routed: new pb.Routed({ group }) },
      deadlineMs,
      ({ machine }) => ({
        missing: () => machine.state.missingResident(),
        read: () => this.isUnconfirmed(group, line),
      }),
    );
    if (!isUnconfirmed) return;
    if (Buffer.byteLength(line) <= COMPONENT_BYTES_MAX)
      await this.#lookUp(line).catch((error: unknown) => {
        throw new RailkvError(
          'SERVER_BUSY',
          `line ${line} has no runs in group ${group}, and group 0 cannot confirm that it is registered (${describe(error)}): try again`,
          { retryAfterMs: 200 },
        );
      });
    if (!this.#found.has(line)) throw lineNotFound(line.slice(0, COMPONENT_BYTES_MAX));
  }

  async #lookUp(line: string): Promise<void> {
    this.#next ??= this.#schedule();
    const { lines, done } = this.#next;
    if (lines.size >= LOOKUP_LINES_MAX)
      throw new RailkvError('SERVER_BUSY', `${lines.size} lines are waiting for a lookup`);
    lines.add(line);
    await done;
  }

  #schedule(): Lookup {
    const lines = new Set<string>();
    const done = this.#previous.then(async () => {
      this.#next = undefined;
      for (const line of await this.#ask([...lines])) this.#found.add(line);
    });
    this.#previous = done.catch(() => {
      this.#failures += 1;
    });
    return { lines, done };
  }

  async #ask(checkLines: string[]): Promise<readonly string[]> {
    const { core } = this.node;
    const deadlineMs = core.env.clock.wallMs() + LOOKUP_TIMEOUT_MS;
    if (!core.agent.asks) return await registeredAmong(core, checkLines, deadlineMs);
    const nodes = nodesHosting(core, PLACEMENT_GROUP).filter((node) => core.liveness.isReachable(node));
    const nodeId = nodes[this.#failures % nodes.length];
    if (nodeId === undefined) throw new RailkvError('NO_LEADER', 'no other node of group 0 responds');
    const { getRoutes } = PLACEMENT;
    const asked = {
      nodeId,
      method: queryName(getRoutes),
      request: getRoutes.requestSerialize({ checkLines }),
    };
    const { response } = await this.forwarder.forward(LOOKUP_CALLER, core.config.nodeId, asked, deadlineMs);
    return getRoutes.responseDeserialize(Buffer.from(response)).registeredLines;
  }
}

/**
 * Returns the lines that are registered. Only a miss needs a linearizable read, because lines are never removed.
 * @throws RailkvError NOT_PLACEMENT, or any error of `readAt`
 */
export async function registeredAmong(
  core: LinesCore,
  lines: string[],
  deadlineMs: number,
): Promise<string[]> {
  const replica = placementHere(core);
  const isRegistered = (line: string): boolean => replica.machine.hasLine(line);
  if (lines.every(isRegistered)) return lines;
  const { value } = await readAt(core, replica, LINEARIZABLE, deadlineMs, () => ({
    missing: () => replica.machine.missing(new Uint8Array()),
    read: () => lines.filter(isRegistered),
  }));
  return value;
}
