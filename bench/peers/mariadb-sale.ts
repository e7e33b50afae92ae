/** A sale in MariaDB: a call of the procedure `sell`, one transaction. */
import { join } from 'node:path';
import { createPool } from 'mariadb';
import { wanted } from '../cluster/trains.js';
import type { Open } from '../load/load-process.js';

export interface MariadbSaleOptions {
  readonly port: number;
  readonly trains: number;
  /** The number of rows that hold a train's seat count: one for each leg, or one for the whole train. */
  readonly rows: number;
  /** The number of database connections of each load process. */
  readonly connections: number;
  readonly soldOut: boolean;
}

export const mariadbSale = join(import.meta.dirname, 'mariadb-sale.js');

export const open: Open<MariadbSaleOptions> = async (options, caller) => {
  const { port, trains, rows, connections, soldOut } = options;
  const pool = createPool({
    ...{ host: '127.0.0.1', port, user: 'bench', database: 'bench' },
    ...{ connectionLimit: connections, minimumIdle: connections, acquireTimeout: 60_000 },
  });
  await Promise.all(Array.from({ length: connections }, () => pool.query('DO SLEEP(0.1)'))); // opens every connection
  const send = async (n: number): Promise<void> => {
    const { train, leg } = wanted(n, trains);
    const values = [train, leg % rows, `${caller}-${n}`, `passenger-${n}`];
    const [sold] = await pool.execute<[{ readonly seat: number | null }[]]>('CALL sell(?, ?, ?, ?)', values);
    if (soldOut !== (sold[0]?.seat === null)) throw new Error(soldOut ? 'SOLD' : 'SOLD_OUT');
  };
  return { send, close: () => pool.end() };
};
