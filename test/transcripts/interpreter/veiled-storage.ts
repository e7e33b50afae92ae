/**
 * Memory storage for a transcript. In etcd's format a replica starts at term 0 with a snapshot of term 1, which this core would
 * reject as impossible. The snapshot's term is therefore hidden until the core has been constructed.
 */

import type { LogIndex, Term } from '../../../src/raft/ids.js';
import type { Configuration, HardState } from '../../../src/raft/message.js';
import { MemoryStorage } from '../../../src/raft/testing/memory-storage.js';

export class VeiledStorage extends MemoryStorage {
  readonly #baseIndex: LogIndex;
  #veiled = true;

  constructor(configuration: Configuration, base: { readonly index: LogIndex; readonly term: Term }) {
    super(configuration, base);
    this.#baseIndex = base.index;
  }

  override initialState(): { hardState: HardState; configuration: Configuration; applied: LogIndex } {
    const state = super.initialState();
    return this.#veiled ? { ...state, hardState: { ...state.hardState, term: 0 } } : state;
  }

  override term(index: LogIndex): Term | undefined {
    return this.#veiled && index === this.#baseIndex ? 0 : super.term(index);
  }

  unveil(): void {
    this.#veiled = false;
  }
}
