/** Between the core of one replica and its log on disk: appends go to the log's writer, and what they promise is let go only once they
 *  are durable. Entries that the core needs and memory does not hold are read back. */

import { describe } from '../../../env/describe.js';
import { fail } from '../../../env/invariant.js';
import type { LogIndex } from '../../../raft/ids.js';
import type { HardState, Message } from '../../../raft/message.js';
import type { AppendRequest, StorageResponse } from '../../../raft/ready.js';
import type { HostedReplica } from './hosted-replica.js';
import type { ReplicaHost } from './replica-host.js';

const FETCH_BYTES = 1024 * 1024;

export class Appender {
  /** As of the core's last append, or of a later cut of the log. */
  #hardState: HardState;
  /** Of what is durable, for the core itself. */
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
    // The host installs a snapshot before the core hears of it: see snapshot-installs.ts.
    if (snapshot !== undefined) fail('the core asks for a snapshot that was not installed before');
    const { replica, host } = this;
    // A commit index need not be durable: an answer that promises nothing new waits only for the writes before it.
    const { term, vote } = this.#hardState;
    const isNew = entries.length > 0 || hardState.term !== term || hardState.vote !== vote;
    this.#hardState = hardState;
    const done = (): void => {
      if (replica.closed) return;
      for (const response of responses) this.#durable(response);
      host.wake(replica);
    };
    if (isNew) host.log.submit({ group: replica.group, replica: replica.id, hardState, entries, done });
    else host.log.afterWrites(done);
  }

  #durable(response: StorageResponse): void {
    if (response.kind === 'appended' || response.message.to === this.replica.id)
      this.#responses.push(response);
    else this.send(response.message);
  }

  /** Tells the core what has become durable. */
  step(): void {
    const responses = this.#responses;
    if (responses.length === 0) return;
    this.#responses = [];
    for (const response of responses) this.replica.raft.stepResponse(response);
  }

  compactTo(index: LogIndex): void {
    const { group, id } = this.replica;
    const hardState = { ...this.#hardState, commit: Math.max(this.#hardState.commit, index) };
    this.#hardState = hardState;
    this.host.log.submit({ group, replica: id, hardState, entries: [], compactTo: index });
  }

  /** Where the core met 'unavailable': brings the entries that a follower or apply needs into memory. */
  fetchWished(): void {
    const { replica } = this;
    const { wish } = replica.log;
    if (wish === undefined || this.#fetching) return;
    this.#fetching = true;
    replica.log.fetch(wish.low, wish.high, FETCH_BYTES).then(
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
