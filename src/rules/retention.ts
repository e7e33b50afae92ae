/** How long copies of deleted data are kept. `railkv buyer erase` reports these times, and the nodes and services enforce them. */
import { DAY_MS } from './dates.js';

/** A node that keeps running deletes an entry from its Raft log at most this long after it has applied the entry. */
export const LOG_KEPT_MS_MAX = DAY_MS;

/** How long the optional NATS stream keeps an order event. */
export const EVENT_KEPT_MS = 7 * DAY_MS;

/** A value that was deleted this long ago is in no table or log of a running node's databases. */
export const DELETED_KEPT_MS_MAX = 7 * DAY_MS;
