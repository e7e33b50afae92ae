/** MariaDB: a primary that answers once one of its two replicas has the transaction on disk too (semi-synchronous replication). */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { type Connection, createConnection } from 'mariadb';
import { freePorts } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { LEGS, SEATS } from '../cluster/trains.js';
import { type MariadbSaleOptions, mariadbSale } from './mariadb-sale.js';
import { makeDirectory, serverUser, startServer, stopServer } from './peer-servers.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

const PACKAGE = 'mariadb-server';
const REPLICAS = 2;
/** The maximum number of connections of each load process. Additional buyers wait for a free connection. */
const CONNECTIONS = 32;
/** These settings make each transaction durable before it is acknowledged, both in the storage engine and in the binary log. */
const SETTINGS = [
  ...[
    '--bind-address=127.0.0.1',
    '--skip-name-resolve',
    '--max-connections=200',
    '--innodb-buffer-pool-size=512M',
  ],
  ...['--innodb-flush-log-at-trx-commit=1', '--sync-binlog=1', '--binlog-format=ROW'],
  '--log-bin=log',
];
/**
 * The number of events after which a replica syncs its relay log. A transaction has six events, and the replica acknowledges it
 * after the last. With the default, that event may still be only in memory.
 */
const SYNC = { each: 1, default: 10_000 } as const;
/**
 * How long the primary waits for a replica. It is practically unlimited, because after a timeout the primary would continue
 * without waiting for its replicas.
 */
const WAIT_MS = 2 ** 31;
const SCHEMA = [
  'CREATE DATABASE bench',
  `CREATE TABLE bench.stock (train INT, leg INT, seats_left INT UNSIGNED NOT NULL, PRIMARY KEY (train, leg))`,
  `CREATE TABLE bench.orders (
     id VARCHAR(64) PRIMARY KEY, train INT NOT NULL, leg INT NOT NULL, seat INT NOT NULL, passenger VARCHAR(64) NOT NULL,
     sold_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, UNIQUE (train, leg, seat))`,
  `CREATE PROCEDURE bench.sell(of_train INT, of_leg INT, new_id VARCHAR(64), by_passenger VARCHAR(64))
   BEGIN
     DECLARE seat INT DEFAULT NULL;
     START TRANSACTION;
     UPDATE stock SET seats_left = LAST_INSERT_ID(seats_left) - 1
       WHERE train = of_train AND leg = of_leg AND seats_left > 0;
     IF ROW_COUNT() = 1 THEN
       SET seat = LAST_INSERT_ID();
       INSERT INTO orders (id, train, leg, seat, passenger) VALUES (new_id, of_train, of_leg, seat, by_passenger);
     END IF;
     COMMIT;
     SELECT seat;
   END`,
  `CREATE USER bench@'127.0.0.1'`,
  `GRANT ALL ON *.* TO bench@'127.0.0.1'`,
];

export const mariadb: System = {
  name: 'MariaDB',
  needs: [
    { program: 'mariadbd', package: PACKAGE },
    { program: 'mariadb-install-db', package: PACKAGE },
  ],
  start: async (directory, { pathOf }) => {
    const owner = serverUser('mysql');
    const home = makeDirectory(directory, owner);
    const ports = await freePorts(1 + REPLICAS);
    const [port = 0] = ports;
    const dataOf = (at: number): string => join(home, `node${at + 1}`);
    const as = owner === undefined ? [] : [`--user=${owner.name}`];
    const install = ['--no-defaults', `--datadir=${dataOf(0)}`, '--auth-root-authentication-method=normal'];
    execFileSync(pathOf('mariadb-install-db'), [...install, '--skip-test-db', ...as], { stdio: 'pipe' });
    for (let at = 1; at <= REPLICAS; at += 1) execFileSync('cp', ['-a', dataOf(0), dataOf(at)]);
    const servers = ports.map((own, at) => {
      const place = [
        `--datadir=${dataOf(at)}`,
        `--socket=${dataOf(at)}.sock`,
        `--pid-file=${dataOf(at)}.pid`,
      ];
      const args = ['--no-defaults', ...place, `--port=${own}`, `--server-id=${at + 1}`, ...SETTINGS];
      return startServer(pathOf('mariadbd'), args, join(directory, `node${at + 1}.log`), owner);
    });
    const connections: Connection[] = [];
    for (const [at, server] of servers.entries())
      await server.until(async () => {
        connections.push(await createConnection({ socketPath: `${dataOf(at)}.sock`, user: 'root' }));
        return true;
      });
    const [primary, ...replicas] = connections as [Connection, ...Connection[]];
    for (const statement of SCHEMA) await primary.query(statement);
    for (const replica of replicas) {
      await replica.query('SET GLOBAL rpl_semi_sync_slave_enabled = ON');
      await replica.query(
        `CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = ${port}, MASTER_USER = 'bench', MASTER_USE_GTID = slave_pos`,
      );
      await replica.query('START SLAVE');
    }
    await primary.query(`SET GLOBAL rpl_semi_sync_master_timeout = ${WAIT_MS}`);
    await primary.query('SET GLOBAL rpl_semi_sync_master_enabled = ON');
    await servers[0]?.until(async () => (await statusOf(primary, 'clients')) === REPLICAS);
    return new RunningMariadb(primary.serverVersion(), servers, primary, replicas, port);
  },
};

/** Reads a status variable of semi-synchronous replication from the primary. */
async function statusOf(primary: Connection, name: 'clients' | 'no_tx'): Promise<number> {
  const rows = await primary.query<{ readonly Value: string }[]>(
    `SHOW STATUS LIKE 'Rpl_semi_sync_master_${name}'`,
  );
  return Number(rows[0]?.Value);
}

type SaleOf = Pick<MariadbSaleOptions, 'trains' | 'rows' | 'connections' | 'soldOut'>;

class RunningMariadb implements RunningSystem {
  constructor(
    readonly version: string,
    private readonly servers: readonly ServerProcess[],
    private readonly primary: Connection,
    private readonly replicas: readonly Connection[],
    private readonly port: number,
  ) {}

  get pids(): number[] {
    return this.servers.map(({ pid }) => pid);
  }

  ways(work: Work): readonly Way[] {
    const way = (name: string, of: SaleOf, sync: keyof typeof SYNC = 'each'): Way => ({
      name: `MariaDB${name}`,
      prepare: () => this.sale(of, SYNC[sync]),
    });
    if (work.kind === 'sold-out')
      return [way('', { trains: 1, rows: LEGS, connections: CONNECTIONS, soldOut: true })];
    // Skip the workloads with more than 256 buyers. The extra buyers would only wait for a connection, which measures nothing
    // new.
    if (work.kind !== 'sale' || work.atOnce > 256) return [];
    const connections = Math.min(CONNECTIONS, work.atOnce);
    const byLeg = { trains: work.trains, rows: LEGS, connections, soldOut: false };
    if (work.atOnce === 1) return [way('', byLeg)];
    const ways = [way('', byLeg), way(', replicas sync later', byLeg, 'default')];
    return work.trains > 1 ? ways : [...ways, way(', a train in one row', { ...byLeg, rows: 1 })];
  }

  private async sale(of: SaleOf, syncAfter: number): Promise<Prepared> {
    const { primary, port } = this;
    for (const replica of this.replicas) await replica.query(`SET GLOBAL sync_relay_log = ${syncAfter}`);
    const seats = of.soldOut ? 0 : (SEATS * LEGS) / of.rows;
    await primary.query('TRUNCATE bench.stock');
    await primary.query('TRUNCATE bench.orders');
    const rows = Array.from({ length: of.trains * of.rows }, (_, i) => [
      Math.floor(i / of.rows),
      i % of.rows,
      seats,
    ]);
    await primary.batch('INSERT INTO bench.stock VALUES (?, ?, ?)', rows);
    const options: MariadbSaleOptions = { ...of, port };
    return { load: { module: mariadbSale, options }, ...(!of.soldOut && { sold: () => this.sold() }) };
  }

  private async sold(): Promise<number> {
    const alone = await statusOf(this.primary, 'no_tx');
    if (alone > 0) throw new Error(`${alone} transactions were answered by the primary alone`);
    const rows = await this.primary.query<{ readonly orders: bigint }[]>(
      'SELECT COUNT(*) AS orders FROM bench.orders',
    );
    return Number(rows[0]?.orders);
  }

  async stop(): Promise<void> {
    await Promise.all([this.primary, ...this.replicas].map((connection) => connection.end()));
    await Promise.all(this.servers.map((server) => stopServer(server)));
  }
}
