/** Wraps the tickets service and records every command and query in the node's traffic statistics. */
import type { Clock } from '../../env/env.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { TICKETS } from '../../proto/services.js';
import type { TicketsService } from '../node-api.js';
import type { Traffic } from './traffic.js';

type Queries = Omit<TicketsService, 'execute' | 'executeBatch'>;
type OfRun = { readonly run?: pb.RunKey | null } | null;

/** The fields in which a query can name its line. */
interface Query {
  readonly line?: string | null;
  readonly run?: pb.RunKey | null;
  readonly order?: OfRun;
  readonly amend?: OfRun;
}

const QUERY_NAMES = Object.entries(TICKETS)
  .filter(([name, { shape }]) => shape === 'unary' && name !== 'execute')
  .map(([name]) => name as keyof Queries);

export function meteredTickets(tickets: TicketsService, traffic: Traffic, clock: Clock): TicketsService {
  const metered =
    (name: keyof Queries) =>
    async (caller: Caller, request: Query, deadlineMs: number): Promise<unknown> => {
      const since = clock.monotonicMs();
      let failed = true;
      try {
        const response = await tickets[name](caller, request as never, deadlineMs);
        failed = false;
        return response;
      } finally {
        const line = request.line ?? (request.order ?? request.amend ?? request).run?.line;
        traffic.query(line ?? undefined, clock.monotonicMs() - since, failed);
      }
    };
  return {
    ...(Object.fromEntries(QUERY_NAMES.map((name) => [name, metered(name)])) as object as Queries),
    async execute(caller, request, deadlineMs, signal) {
      const since = clock.monotonicMs();
      traffic.commands(caller.id, [{ command: request.command }]);
      const outcome = await tickets.execute(caller, request, deadlineMs, signal);
      traffic.outcomes([outcome], clock.monotonicMs() - since);
      return outcome;
    },
    executeBatch(caller, batch, deadlineMs, reply) {
      const since = clock.monotonicMs();
      traffic.commands(caller.id, batch.commands);
      tickets.executeBatch(caller, batch, deadlineMs, (outcomes) => {
        traffic.outcomes(outcomes, clock.monotonicMs() - since);
        reply(outcomes);
      });
    },
  };
}
