/** ExecuteStream: batches of commands in, batches of outcomes out, with no promise or timer a command. */

import { decodeRequest, type HandlerParts } from '../../edge/grpc/method-handlers.js';
import { type AuditedAct, auditedCommand, resultOf } from '../../edge/identity/audit.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { TICKETS } from '../../proto/services.js';
import { failureFromError } from '../../proto/status-details.js';
import type { TicketsService } from '../node-api.js';
import type { BatchStream, TakeBatch } from './batch-streams.js';
import { countCommands, refusalsOf, refuseBeyond } from './refused-commands.js';

const OUTCOMES_PER_MESSAGE = 1_000;

export const takeCommands =
  (parts: HandlerParts, tickets: TicketsService) =>
  (stream: BatchStream): TakeBatch => {
    const commands = new CommandsOfStream(stream, parts, tickets);
    return (bytes) => commands.take(bytes);
  };

class CommandsOfStream {
  constructor(
    private readonly stream: BatchStream,
    private readonly parts: HandlerParts,
    private readonly tickets: TicketsService,
  ) {}

  take(bytes: Buffer): void {
    const { admission, contexts } = this.parts;
    const { caller } = this.stream;
    const count = countCommands(bytes);
    this.stream.expect(count);
    const room = admission.salesRoom(caller.id);
    const taken = count <= room ? bytes : this.#refuseBeyond(room, bytes);
    const { commands } = decodeRequest(TICKETS.executeStream.requestDeserialize, taken);
    if (commands.length === 0) return;
    const audited = this.#auditedAmong(commands);
    admission.begin(caller.id, commands.length);
    let open = commands.length;
    this.tickets.executeBatch(caller, { commands }, contexts.defaultDeadline(), (outcomes) => {
      open -= outcomes.length;
      if (open < 0)
        throw new Error(`more outcomes than commands: ${-open} too many in a batch of ${commands.length}`);
      admission.release(caller.id, outcomes.length);
      if (audited) this.#audit(audited, outcomes);
      this.parts.answered(outcomes);
      this.#reply(outcomes);
    });
  }

  /** Usually none is, and nothing is made. @throws RailkvError INVALID_REQUEST where it could not be told whose outcome is whose */
  #auditedAmong(commands: readonly pb.SequencedCommand.$Properties[]): Map<number, AuditedAct> | undefined {
    const { caller, from } = this.stream;
    let found: Map<number, AuditedAct> | undefined;
    for (const { sequence, command, routed } of commands) {
      const act = auditedCommand(caller, from, command ?? EMPTY, routed?.buyer ?? '');
      if (act === undefined) continue;
      found ??= new Map();
      found.set(sequence ?? 0, act);
    }
    if (found !== undefined && new Set(commands.map(({ sequence }) => sequence ?? 0)).size < commands.length)
      throw new RailkvError(
        'INVALID_REQUEST',
        'two commands of one message have the same sequence: number them anew, outcomes are told by it',
      );
    return found;
  }

  #audit(acts: ReadonlyMap<number, AuditedAct>, outcomes: readonly pb.Outcome.$Properties[]): void {
    for (const outcome of outcomes) {
      const act = acts.get(outcome.sequence ?? 0);
      if (act) this.parts.audit({ ...act, result: resultOf(outcome) });
    }
  }

  /** Answers what is refused. @returns the message of the rest */
  #refuseBeyond(room: number, bytes: Buffer): Buffer {
    const { admission, audit, answered } = this.parts;
    const { caller, from } = this.stream;
    const { taken, refused, unusual } = refuseBeyond(room, bytes);
    if (refused.length === 0) return taken;
    const failure = failureFromError(admission.refuse('sale', refused.length));
    for (const { command, buyer } of unusual) {
      const act = auditedCommand(caller, from, command, buyer);
      if (act) audit({ ...act, result: resultOf({ failure }) });
    }
    answered([{ failure }], refused.length);
    this.stream.reply(
      refused.length,
      inMessages(refused, (part) => refusalsOf(part, failure)),
    );
    return taken;
  }

  #reply(outcomes: readonly pb.Outcome.$Properties[]): void {
    const { responseSerialize } = TICKETS.executeStream;
    this.stream.reply(
      outcomes.length,
      inMessages(outcomes, (part) => responseSerialize({ outcomes: part })),
    );
  }
}

function inMessages<T>(all: readonly T[], encode: (part: T[]) => Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let from = 0; from < all.length; from += OUTCOMES_PER_MESSAGE)
    messages.push(encode(all.slice(from, from + OUTCOMES_PER_MESSAGE)));
  return messages;
}

const EMPTY = new Uint8Array(0);
