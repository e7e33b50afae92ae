/**
 * Connects a replica's Raft core to its log on disk. Appends go to the node's log writer, and the responses that depend on them
 * (votes and acknowledgements) are released only when they are durable. It also reads back entries that the core needs and that
 * are no longer in memory.
 */

import { describe } from '../../../env/describe.js';
import { fail } from '../../../env/invariant.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { HardState, Message } from '../../../raft/message.js';
import type { AppendRequest, StorageResponse } from '../../../raft/ready.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaHost } from './replica-host.js';

const FETCH_BYTES = 1024 * 1024;

export class Appender {
  /** The hard state that was last submitted, by an append or a truncation. */
  #hardState: HardState;
  /** Responses to durable appends that are addressed to the local core. */
  #responses: StorageResponse[] = [];
  #fetching = false;

  constructor(
    private readonly replica: HostedReplica,
    private readonly host: ReplicaHost,
    private readonly send: (message: Message) => void,
  ) {
    this.#hardState = replica.log.initialState().hardState;
  }

  append({ snapshot, hardState, entries, responses }: AppendRequest): void {
    // The host installs a snapshot before the core sees the offer: see snapshot-installs.ts.
    if (snapshot !== undefined) fail('the Raft core requested a snapshot that the host has not installed');
    const { replica, host } = this;
    // Write only if there are new entries, a new term or a new vote, because the commit index need not be durable. If nothing is
    // written, the responses still wait until all earlier writes are durable.
    const { term, vote } = this.#hardState;
    const isNew = entries.length > 0 || hardState.term !== term || hardState.vote !== vote;
    this.#hardState = hardState;
    const done = (): void => {
      if (replica.closed) return;
      for (const response of responses) this.#durable(response);
      // A follower usually has nothing else to do, so its acknowledgement is sent without another pump.
      if (replica.raft.role === 'follower') this.step();
      if (this.#responses.length > 0 || replica.raft.hasReady()) host.wake(replica);
      else host.planTurn();
    };
    // This write has the same fields as that of `compactTo`, because V8 would otherwise recompile the log's writer at the first truncation.
    if (isNew)
      host.log.submit({
        group: replica.group,
        replica: replica.id,
        hardState,
        entries,
        compactTo: undefined,
        done,
      });
    else host.log.afterWrites(done);
  }

  #durable(response: StorageResponse): void {
    if (response.kind === 'appended' || response.message.to === this.replica.id)
      this.#responses.push(response);
    else this.send(response.message);
  }

  /** Passes the responses to durable appends to the core. */
  step(): void {
    const responses = this.#responses;
    if (responses.length === 0) return;
    this.#responses = [];
    for (const response of responses) this.replica.raft.stepResponse(response);
  }

  compactTo(index: LogIndex): void {
    const { group, id } = this.replica;
    const { term, vote, commit } = this.#hardState;
    const hardState = { term, vote, commit: Math.max(commit, index) };
    this.#hardState = hardState;
    this.host.log.submit({ group, replica: id, hardState, entries: [], compactTo: index, done: undefined });
  }

  /** Loads the entries for which the log returned 'unavailable', because they are needed for a follower or for applying. */
  fetchMissingEntries(): void {
    const { replica } = this;
    const { wantedRange } = replica.log;
    if (wantedRange === undefined || this.#fetching) return;
    this.#fetching = true;
    replica.log.fetch(...wantedRange, FETCH_BYTES).then(
      () => {
        this.#fetching = false;
        if (replica.closed) return;
        replica.raft.entriesFetched();
        this.host.wake(replica);
      },
      (error: unknown) => replica.halt(`its log cannot be read: ${describe(error)}`),
    );
  }
}
