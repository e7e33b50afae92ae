/**
 * Records the messages that buyers received, outside railkv, as JSON lines. A message is recorded before it is acknowledged to its
 * sender.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

export interface Received {
  readonly by: 'webhook' | 'e-mail';
  /** The id that the message carries. */
  readonly id: string;
  readonly atMs: number;
  /** Only for a webhook: the fields of its event. */
  readonly kind?: string;
  readonly amount?: number;
  readonly changedMs?: number;
  /** Only for an e-mail: its subject. */
  readonly subject?: string;
  /** Set if the signature is invalid. */
  readonly forged?: true;
}

export const noteReceived = (path: string, received: Received): void =>
  appendFileSync(path, `${JSON.stringify(received)}\n`);

export function readReceived(path: string): Received[] {
  if (!existsSync(path)) return [];
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Received);
}
