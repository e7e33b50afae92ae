/** Reads of one group at a time, at the level asked for, from whichever replica may answer. */
import { RailkvError } from '../proto/errors.js';
import { pb } from '../proto/index.js';
import type { Method } from '../proto/services.js';
import type { AsOf, ReadLevel } from './call-options.js';
import type { Route } from './cluster-types.js';
import type { ClientContext } from './context.js';
import type { Deadline } from './deadline.js';
import { callUntilAnswered } from './retrying.js';
import type { Located, Router } from './router.js';
import type { Session } from './session.js';

/** A replica that takes longer is not well, or has to catch up too much. */
const ATTEMPT_MS = 1_500;

/** What every read of a group says beside its own fields. */
export interface GroupRead {
  readonly routed: pb.Routed.$Properties;
  readonly read: pb.ReadOptions.$Properties;
}

interface Dated {
  readonly asOf?: pb.AsOf.$Properties | null;
}

export interface Answered<R> {
  readonly response: R;
  /** The range that answered, as of then. */
  readonly route: Route;
}

export class Reads {
  constructor(
    private readonly context: ClientContext,
    private readonly router: Router,
    private readonly session: Session,
  ) {}

  /** Asks the group that holds `key`. @param request the message, given its routing */
  async at<Q, DQ extends Q, R, DR extends R & Dated>(
    key: Uint8Array,
    level: ReadLevel,
    deadline: Deadline,
    method: Method<Q, DQ, R, DR>,
    request: (read: GroupRead) => Q,
  ): Promise<Answered<DR>> {
    const { queries } = this.context;
    let attempts = 0;
    const answered = await callUntilAnswered<Answered<DR>>(this.context, deadline, {
      attemptTimeoutMs: ATTEMPT_MS,
      choose: async (tried) => {
        const located = await this.router.located(key, deadline);
        const { route } = located;
        const asked = level === 'session' && this.session.isBefore(route) ? 'linearizable' : level;
        const address = this.#replica(located, asked, attempts > 0, tried);
        attempts += 1;
        const { group, epoch } = route;
        const index = asked === 'session' ? this.session.seen(group) : 0;
        const minPosition = index > 0 ? { group, index } : null;
        const message = request({
          routed: { group, epoch },
          read: { level: LEVELS[asked], minPosition },
        });
        return {
          address,
          send: async (attempt) => {
            const response = await queries.ask(address, method, message, attempt);
            if (response.asOf?.queryStream) queries.hasStream(address);
            return { response, route };
          },
          learn: (error) => this.router.learn(error, route, address),
        };
      },
    });
    const position = answered.response.asOf?.position;
    if (position) this.session.saw(position.group ?? answered.route.group, position.index ?? 0);
    return answered;
  }

  /** The replica to ask: each in turn. A linearizable read goes to the leader first, where it costs least; so does a session
   *  read that a follower could not answer yet. */
  #replica(
    { route, addresses }: Located,
    level: ReadLevel,
    again: boolean,
    tried: ReadonlySet<string>,
  ): string {
    const { directory, leaders } = this.context;
    const leaderFirst = level === 'linearizable' || (level === 'session' && again);
    const leader = leaderFirst ? leaders.addressOf(route.group) : undefined;
    const known = leader !== undefined && !directory.isAway(leader);
    const ordered = known ? [leader, ...addresses.filter((address) => address !== leader)] : addresses;
    const address = directory.pick(ordered, tried, known);
    if (address === undefined)
      throw new RailkvError('UNREACHABLE', `group ${route.group} has no replica to ask`);
    return address;
  }
}

export const LEVELS: Readonly<Record<ReadLevel, pb.ReadLevel>> = {
  stale: pb.ReadLevel.READ_LEVEL_STALE,
  session: pb.ReadLevel.READ_LEVEL_SESSION,
  linearizable: pb.ReadLevel.READ_LEVEL_LINEARIZABLE,
};

export function asOfFrom(asOf: pb.AsOf.$Properties | null | undefined): AsOf {
  return {
    group: asOf?.position?.group ?? 0,
    index: asOf?.position?.index ?? 0,
    ageMs: asOf?.ageMs ?? 0,
    nodeId: asOf?.nodeId ?? '',
  };
}
