/** A node's id and listen addresses. */
export interface ListeningNode {
  readonly id: string;
  readonly peer: string;
  readonly client: string;
  readonly http: string;
}
