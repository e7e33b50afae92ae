/** A node by the addresses that it listens on. */
export interface ListeningNode {
  readonly id: string;
  readonly peer: string;
  readonly client: string;
  readonly http: string;
}
