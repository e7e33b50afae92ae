/**
 * The client-facing part of the Placement service. Every node serves the routing table and the node list from its own copy of the
 * state of group 0. Only nodes with a replica of group 0 serve railway lines and stations, and only the leader of group 0 accepts
 * changes.
 */
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { PLACEMENT } from '../../proto/services.js';
import { NAMING_SHAPE } from '../../rules/orders/buyer-naming.js';
import { roomSettingsToWire } from '../../rules/orders/rooms.js';
import { lineNamed } from '../../rules/trains/named-lines.js';
import { lostCandidates } from '../../shard/after-recovery.js';
import { clusterResponse } from '../../shard/cluster-response.js';
import { checkRegisterLines } from '../../shard/placement-check.js';
import { storedRegistration } from '../../shard/placement-entry.js';
import type { NodeRef } from '../host/node/node-core.js';
import { lossOf } from '../host/replica/host-row.js';
import type { PlacementService } from '../node-api.js';
import { changePlacement, placementHere, placementLeader } from './placement-leader.js';
import { LINEARIZABLE, readAt } from './reads.js';
import { type LinesCore, registeredAmong } from './registered-lines.js';
import type { ResponseCache } from './response-cache.js';

export class NodePlacementService implements PlacementService {
  constructor(
    private readonly node: NodeRef<keyof LinesCore | 'outbox' | 'preloader' | 'host' | 'floor'>,
    private readonly answers: ResponseCache,
  ) {}

  async getCluster(): Promise<pb.GetClusterResponse.$Properties> {
    const { config, view, placement, outbox, preloader, floor } = this.node.core;
    // The older services cannot register here, so the response would tell clients that none runs. They ask another node instead.
    if (floor.isShutOut) throw floor.refusal();
    const response =
      placement?.machine.bootstrapped === true
        ? placement.machine.cluster(config.nodeId)
        : clusterResponse(view, config, config.nodeId);
    // Until the first placement data has been pulled, return the configured nodes, so that a client can still find the others.
    if (response.revision === 0)
      response.nodes = config.nodes.map(({ labels, ...node }) => ({ ...node, labels: { ...labels } }));
    return { ...response, services: outbox.consumers.addresses, nextOpeningMs: preloader.nextOpeningMs ?? 0 };
  }

  /**
   * A node with a replica of group 0 reports that none of the keys has a route only after a linearizable read. Its copy may be old, as
   * after a restart, and the services conclude from an unknown line that its orders do not exist.
   */
  async getRoutes(
    _: Caller,
    request: pb.GetRoutesRequest,
    deadlineMs: number,
  ): Promise<pb.GetRoutesResponse.$Properties> {
    const { core } = this.node;
    if (request.checkLines.length)
      return { registeredLines: await registeredAmong(core, request.checkLines, deadlineMs) };
    const { view, host } = core;
    const leaderOf = (group: number): number => host.get(group)?.leader ?? 0;
    const known = view.routes(request, leaderOf);
    if (known.routes?.length || !request.keys.length) return known;
    const placement = request.confirmMissing ? placementHere(core) : core.placement;
    if (placement === undefined) return known;
    const { value } = await readAt(core, placement, LINEARIZABLE, deadlineMs, () => ({
      missing: () => placement.machine.missing(NOTHING),
      read: () => placement.machine.view.routes(request, leaderOf),
    }));
    return value;
  }

  async registerLines(
    caller: Caller,
    request: pb.RegisterLinesRequest,
    deadlineMs: number,
  ): Promise<pb.RegisterLinesResponse.$Properties> {
    const { core } = this.node;
    const { machine, meta } = placementLeader(core);
    const { view } = machine;
    const refusal = checkRegisterLines(request);
    if (refusal !== undefined) throw new RailkvError(refusal.reason, refusal.message);
    // Until every node has reported, the state machine refuses new groups itself.
    const lost = machine.reconciledEpoch < meta.recoveryEpoch ? [] : lostCandidates(machine);
    const addsLine = request.lines.some(({ line }) => view.groupForLine(line) === undefined);
    if (lost.length > 0 && addsLine)
      throw new RailkvError(
        'RECOVERY_PENDING',
        `a new line would be placed on the lost nodes ${lost.join(', ')}, and could not sell: replace them first, beginning with railkv node decommission ${lost[0]} --lost`,
        { retryAfterMs: 1_000 },
      );
    // A line that group 0 has forgotten would get an empty group, which would sell all its seats again.
    if (addsLine && lossOf(meta)?.resumed === false)
      throw new RailkvError(
        'SALE_CLOSED',
        'no new line is registered, because the recovery of group 0 may have lost lines and their sales: an operator must resume the sale, as railkv status describes',
        { metadata: { cause: 'recovery' } },
      );
    const registerLines = storedRegistration(request);
    const answer = await changePlacement(core, 'registered', caller, { registerLines }, deadlineMs);
    return answer.response;
  }

  async recordFares(
    caller: Caller,
    recordFares: pb.RecordFaresRequest,
    deadlineMs: number,
  ): Promise<pb.RecordFaresResponse> {
    for (const list of ['forget', 'free', 'notFree'] as const) {
      const named = recordFares[list].map((line) => ({ line }));
      await this.#resolveLines(named, deadlineMs);
      recordFares[list] = named.map(({ line }) => line);
    }
    const { revision } = await changePlacement(this.node.core, 'noted', caller, { recordFares }, deadlineMs);
    return { revision };
  }

  async recordBuyerNaming(
    caller: Caller,
    recordBuyerNaming: pb.RecordBuyerNamingRequest,
    deadlineMs: number,
  ): Promise<pb.RecordBuyerNamingResponse> {
    const { core } = this.node;
    if (!NAMING_SHAPE.test(recordBuyerNaming.fingerprint))
      throw new RailkvError(
        'INVALID_REQUEST',
        'the fingerprint is not four groups of eight hexadecimal digits',
      );
    // A gateway may call at any time, so only the first call costs a log entry.
    const held = placementLeader(core).machine.settings;
    const { settings } = held.buyerNaming
      ? { settings: held }
      : await changePlacement(core, 'settings', caller, { recordBuyerNaming }, deadlineMs);
    return { fingerprint: settings.buyerNaming ?? '' };
  }

  async liftSalesStop(
    caller: Caller,
    _: pb.LiftSalesStopRequest,
    deadlineMs: number,
  ): Promise<pb.LiftSalesStopResponse> {
    const { revision } = await changePlacement(
      this.node.core,
      'noted',
      caller,
      { liftSalesStop: {} },
      deadlineMs,
    );
    return { revision };
  }

  async changeRoom(
    caller: Caller,
    changeRoom: pb.ChangeRoomRequest,
    deadlineMs: number,
  ): Promise<pb.ChangeRoomResponse.$Properties> {
    await this.#resolveLines([changeRoom.create ?? [], changeRoom.cover?.runs ?? []].flat(), deadlineMs);
    const { revision, room } = await changePlacement(
      this.node.core,
      'room',
      caller,
      { changeRoom: { ...changeRoom, movesEnd: true } },
      deadlineMs,
    );
    return { revision, ...(room && { room: roomSettingsToWire(room) }) };
  }

  /**
   * A misspelt line would leave the real one without its queue, or free. The leader resolves the names, because the rule depends on its
   * runtime, and the result stays valid because no line is ever removed.
   * @throws RailkvError LINE_NOT_FOUND or INVALID_REQUEST
   */
  async #resolveLines(naming: readonly { line: string }[], deadlineMs: number): Promise<void> {
    const { core } = this.node;
    const replica = placementLeader(core);
    const { machine } = replica;
    const unknown = naming.filter(({ line }) => line !== '' && !machine.hasLine(line));
    if (unknown.length === 0) return;
    const { value: lines } = await readAt(core, replica, LINEARIZABLE, deadlineMs, () => ({
      missing: () => machine.missing(NOTHING),
      read: () => (machine.listLines().lines ?? []).map((line) => new pb.Line(line)),
    }));
    for (const each of unknown) each.line = lineNamed(lines, each.line).line;
  }

  async findStations(_: Caller, request: pb.FindStationsRequest, deadlineMs: number): Promise<Buffer> {
    const { core } = this.node;
    const replica = placementHere(core);
    const { machine } = replica;
    const { value } = await readAt(
      core,
      replica,
      new pb.ReadOptions({ level: request.level }),
      deadlineMs,
      (index) => ({
        missing: () => machine.missing(NOTHING),
        read: () => {
          const today = this.#today();
          const name = JSON.stringify([
            request.stations,
            request.wider,
            request.suggestions,
            request.transfers,
            today,
          ]);
          return this.answers.whole(machine, index, name, () =>
            PLACEMENT.findStations.responseSerialize(machine.findStations(request, today)),
          );
        },
      }),
    );
    return value;
  }

  async listLines(): Promise<pb.ListLinesResponse.$Properties> {
    const replica = placementHere(this.node.core);
    const { machine } = replica;
    while (machine.missing(NOTHING).length > 0) await replica.load(machine.missing(NOTHING));
    return machine.listLines(this.#today());
  }

  #today(): string {
    return new Date(this.node.core.env.clock.wallMs()).toISOString().slice(0, 10);
  }
}

const NOTHING = new Uint8Array(0);
