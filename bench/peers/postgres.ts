/** PostgreSQL: a primary that answers once one of its two standbys has the transaction on disk too. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import postgres, { type Sql } from 'postgres';
import { freePorts } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { LEGS, SEATS } from '../cluster/trains.js';
import { makeDirectory, serverUser, startServer, stopServer } from './peer-servers.js';
import { type PostgresSaleOptions, postgresSale } from './postgres-sale.js';
import { prepareSearches } from './postgres-search.js';
import type { Prepared, RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

const PACKAGE = 'postgresql';
/** The maximum number of connections of each load process. Additional buyers wait for a free connection. */
const CONNECTIONS = 32;
/** The settings that PostgreSQL's manual recommends for a dedicated machine, with no more disk syncs than necessary. */
const SETTINGS = {
  listen_addresses: '127.0.0.1',
  max_connections: '200',
  shared_buffers: '512MB',
  max_wal_size: '4GB',
  synchronous_commit: 'on',
};
const SCHEMA = `
  CREATE TABLE stock (
    train int, leg int, seats_left int NOT NULL CHECK (seats_left >= 0), PRIMARY KEY (train, leg)
  ) WITH (fillfactor = 10);
  CREATE TABLE orders (
    id text PRIMARY KEY, train int NOT NULL, leg int NOT NULL, seat int NOT NULL, passenger text NOT NULL,
    sold_at timestamptz NOT NULL DEFAULT now(), UNIQUE (train, leg, seat)
  );
  CREATE TABLE paid_orders (LIKE orders INCLUDING ALL, state text NOT NULL DEFAULT 'held');
  CREATE TABLE outbox (order_id text PRIMARY KEY, event text NOT NULL);`;

export const postgresql: System = {
  name: 'PostgreSQL',
  needs: [
    { program: 'initdb', package: PACKAGE },
    { program: 'pg_basebackup', package: PACKAGE },
    { program: 'postgres', package: PACKAGE },
  ],
  start: async (directory, { pathOf, timetable }) => {
    const owner = serverUser('postgres');
    const user = owner?.name ?? userInfo().username;
    const as = owner === undefined ? {} : { uid: owner.uid, gid: owner.gid };
    const run = (program: string, ...args: string[]): string =>
      execFileSync(pathOf(program), args, { ...as, cwd: '/', encoding: 'utf8', stdio: 'pipe' });
    const ports = await freePorts(3);
    const [port = 0] = ports;
    const home = makeDirectory(directory, owner);
    const start = (
      name: string,
      ownPort: number | undefined,
      settings: Readonly<Record<string, string>>,
    ): ServerProcess => {
      const all = { ...SETTINGS, ...settings, port: String(ownPort), unix_socket_directories: home };
      const flags = Object.entries(all).flatMap(([key, value]) => ['-c', `${key}=${value}`]);
      const log = join(directory, `${name}.log`);
      return startServer(pathOf('postgres'), ['-D', join(home, name), ...flags], log, owner);
    };
    const own = [`--username=${user}`, '--no-sync'];
    run(
      'initdb',
      ...own,
      `--pgdata=${join(home, 'primary')}`,
      '--encoding=UTF8',
      '--locale=C',
      '--auth=trust',
    );
    const primary = start('primary', port, {});
    const sql = postgres({ host: '127.0.0.1', port, user, database: 'postgres', max: 1, onnotice: () => {} });
    await primary.until(async () => (await sql`SELECT 1`).length === 1);
    const standbys = ['standby1', 'standby2'].map((name, i) => {
      const from = ['--host=127.0.0.1', `--port=${port}`, '--checkpoint=fast'];
      run('pg_basebackup', ...own, `--pgdata=${join(home, name)}`, ...from);
      writeFileSync(join(home, name, 'standby.signal'), '');
      const primaryInfo = `host=127.0.0.1 port=${port} user=${user} application_name=${name}`;
      return start(name, ports[i + 1], { primary_conninfo: primaryInfo });
    });
    await sql.unsafe(`ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (standby1, standby2)'`);
    await sql`SELECT pg_reload_conf()`;
    await primary.until(async () => {
      const quorum = await sql`SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'`;
      return quorum.length === standbys.length;
    });
    await sql.unsafe(SCHEMA);
    const [row] = await sql`SHOW server_version`;
    const url = `postgres://${user}@127.0.0.1:${port}/postgres`;
    let prepared: Prepared | undefined;
    const search = async (): Promise<Prepared> => {
      prepared ??= await prepareSearches(sql, url, await timetable(), directory);
      return prepared;
    };
    return new RunningPostgres(
      String(row?.['server_version']),
      [primary, ...standbys],
      sql,
      port,
      user,
      search,
    );
  },
};

type SaleOf = Pick<PostgresSaleOptions, 'trains' | 'rows' | 'connections' | 'work'>;

class RunningPostgres implements RunningSystem {
  constructor(
    readonly version: string,
    private readonly servers: readonly ServerProcess[],
    private readonly sql: Sql,
    private readonly port: number,
    private readonly user: string,
    private readonly search: Way['prepare'],
  ) {}

  get pids(): number[] {
    return this.servers.map(({ pid }) => pid);
  }

  ways(work: Work): readonly Way[] {
    const way = (name: string, of: SaleOf): Way => ({
      name: `PostgreSQL${name}`,
      prepare: () => this.sale(of),
    });
    if (work.kind === 'search')
      return [{ name: 'PostgreSQL, without prices', warmsUp: true, prepare: this.search }];
    const pooled = { rows: LEGS, connections: CONNECTIONS };
    if (work.kind === 'sold-out' || work.kind === 'paid-sold-out')
      return [way('', { ...pooled, trains: 1, work: 'sold-out' })];
    if (work.kind === 'paid' || work.kind === 'store-paid')
      return [way(', three transactions', { ...pooled, trains: work.trains, work: 'paid' })];
    if (work.kind !== 'sale') return [];
    const connections = Math.min(CONNECTIONS, work.atOnce);
    const byLeg = { trains: work.trains, rows: LEGS, connections, work: 'sale' } as const;
    const isCrowd = work.trains === 1 && work.atOnce > 1;
    return isCrowd ? [way('', byLeg), way(', a train in one row', { ...byLeg, rows: 1 })] : [way('', byLeg)];
  }

  private async sale(of: SaleOf): Promise<Prepared> {
    const { sql, port, user } = this;
    const seats = of.work === 'sold-out' ? 0 : (SEATS * LEGS) / of.rows;
    await sql`TRUNCATE stock, orders, paid_orders, outbox`;
    await sql`
      INSERT INTO stock SELECT train, leg, ${seats}
      FROM generate_series(0, ${of.trains - 1}) train, generate_series(0, ${of.rows - 1}) leg`;
    const options: PostgresSaleOptions = { ...of, port, user };
    const sold = async (): Promise<number> => {
      const [row] = await (of.work === 'paid'
        ? sql`SELECT count(*) FROM paid_orders WHERE state = 'sold' AND id NOT IN (SELECT order_id FROM outbox)`
        : sql`SELECT count(*) FROM orders`);
      return Number(row?.['count']);
    };
    return { load: { module: postgresSale, options }, ...(of.work === 'sold-out' ? {} : { sold }) };
  }

  async stop(): Promise<void> {
    await this.sql.end();
    // SIGINT selects the "fast" shutdown, which does not wait for clients. Standbys stop first, because the primary waits for
    // them.
    for (const server of [...this.servers].reverse()) await stopServer(server, 'SIGINT');
  }
}
