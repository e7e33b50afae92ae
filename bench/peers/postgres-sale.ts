/** A sale in PostgreSQL: one statement counts the seats down and writes the order, or finds no seat and does nothing.
 *  A paid order takes two more transactions: one marks it as sold and writes an outbox row, the other deletes that row. */
import { join } from 'node:path';
import postgres from 'postgres';
import { wanted } from '../cluster/trains.js';
import type { Open } from '../load/load-process.js';

export interface PostgresSaleOptions {
  readonly port: number;
  readonly user: string;
  readonly trains: number;
  /** The number of rows that hold a train's seat count: one for each leg, or one for the whole train. */
  readonly rows: number;
  /** The number of database connections of each load process. */
  readonly connections: number;
  readonly work: 'sale' | 'sold-out' | 'paid';
}

export const postgresSale = join(import.meta.dirname, 'postgres-sale.js');

export const open: Open<PostgresSaleOptions> = async (options, caller) => {
  const { port, user, trains, rows, connections, work } = options;
  const soldOut = work === 'sold-out';
  const sql = postgres({ host: '127.0.0.1', port, user, database: 'postgres', max: connections });
  await Promise.all(Array.from({ length: connections }, () => sql`SELECT pg_sleep(0.1)`)); // opens every connection
  const orders = sql(work === 'paid' ? 'paid_orders' : 'orders');
  const send = async (n: number): Promise<void> => {
    const { train, leg } = wanted(n, trains);
    const id = `${caller}-${n}`;
    const sold = await sql`
      WITH taken AS (
        UPDATE stock SET seats_left = seats_left - 1
        WHERE train = ${train} AND leg = ${leg % rows} AND seats_left > 0
        RETURNING train, leg, seats_left
      )
      INSERT INTO ${orders} (id, train, leg, seat, passenger)
      SELECT ${id}, train, leg, seats_left + 1, ${`passenger-${n}`} FROM taken
      RETURNING seat`;
    if (soldOut !== (sold.length === 0)) throw new Error(soldOut ? 'SOLD' : 'SOLD_OUT');
    if (work !== 'paid') return;
    await sql`
      WITH paid AS (UPDATE paid_orders SET state = 'sold' WHERE id = ${id} AND state = 'held' RETURNING id)
      INSERT INTO outbox SELECT id, 'sold' FROM paid`;
    await sql`DELETE FROM outbox WHERE order_id = ${id}`;
  };
  return { send, close: () => sql.end() };
};
