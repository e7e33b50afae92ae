import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { COMMAND_KINDS, COMMANDS } from '../../proto/commands.js';
import type { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { lineKey, plainKey } from '../../proto/keys.js';
import { type CallerRole, prefixesProblem, ROLES } from '../../proto/principal.js';
import { ADMIN, CLIENT_SERVICES, KV, ORDER_SERVICES, PEER, RPCS, TICKETS } from '../../proto/services.js';
import { plainKeyRange, plainPrefixRange } from '../../rules/cluster/changes.js';
import { WITHDRAWAL_KEYS, WITHDRAWAL_WRITER } from '../../rules/cluster/withdrawal-keys.js';
import { fieldOf } from '../admission/command-kind.js';
import { authoriseCall, authoriseCommand, authoriseKey, authoriseRange } from './permissions.js';

const allowed = (check: () => void): boolean => {
  try {
    check();
    return true;
  } catch (error) {
    expect((error as RailkvError).reason).toBe('PERMISSION_DENIED');
    return false;
  }
};
const mayCall = (role: CallerRole, path: string): boolean => allowed(() => authoriseCall(role, path));
const may = (role: CallerRole, kind: (typeof COMMAND_KINDS)[number]): boolean =>
  allowed(() => authoriseCommand({ role }, new pb.Command({ requestId: 'r', [kind]: {} })));

describe('the permission tables', () => {
  it('have a row for every method that clients can call', () => {
    for (const methods of Object.values({ ...CLIENT_SERVICES, ...ORDER_SERVICES }))
      for (const { path } of Object.values(methods)) expect(RPCS.get(path)?.roles, path).not.toHaveLength(0);
  });

  it('have a row for every command of the protos, and no other', () => {
    const proto = readFileSync(new URL('../../../proto/railkv/v1/tickets.proto', import.meta.url), 'utf8');
    const [, body] = /message Command \{[\s\S]*?oneof body \{([\s\S]*?)\n {2}\}/.exec(proto) ?? [];
    const fields = [...(body ?? '').matchAll(/^\s*\w+ (\w+) = (\d+);/gm)].map(
      ([, field, number]) =>
        `${(field ?? '').replaceAll(/_(\w)/g, (_, letter: string) => letter.toUpperCase())} ${number}`,
    );
    expect(fields.length).toBeGreaterThan(10);
    const rows = COMMAND_KINDS.map((kind) => `${kind} ${fieldOf(kind)}`);
    expect(rows.sort()).toEqual(fields.sort());
  });

  it('let an operator do everything, and a reader change nothing', () => {
    for (const kind of COMMAND_KINDS) {
      expect(may('operator', kind), kind).toBe(true);
      expect(may('reader', kind), kind).toBe(false);
    }
    for (const methods of Object.values({ ...CLIENT_SERVICES, ...ORDER_SERVICES }))
      for (const { path } of Object.values(methods)) expect(mayCall('operator', path), path).toBe(true);
    expect(mayCall('reader', TICKETS.executeStream.path)).toBe(false);
    expect(mayCall('reader', TICKETS.getOrder.path)).toBe(false);
  });

  it('let the payment service find and end the possible losses of a recovery', () => {
    for (const { path } of [ADMIN.nodeStatus, ADMIN.endLoss])
      expect(mayCall('service', path), path).toBe(true);
  });

  it('let every role but keys find a train, and a railway publish but not buy', () => {
    for (const role of ROLES) expect(mayCall(role, TICKETS.queryLine.path)).toBe(role !== 'keys');
    expect(may('railway', 'publish')).toBe(true);
    expect(may('railway', 'purchase')).toBe(false);
    expect(may('buyer', 'purchase')).toBe(true);
    expect(may('buyer', 'publish')).toBe(false);
    expect(mayCall('buyer', KV.scan.path)).toBe(false);
  });

  it('let a shop only search and report its credentials at nodes', () => {
    const methods = Object.values(CLIENT_SERVICES).flatMap((service) =>
      Object.entries<{ path: string }>(service),
    );
    expect(
      methods
        .filter(([, { path }]) => mayCall('shop', path))
        .map(([name]) => name)
        .sort(),
    ).toEqual([
      'findStations',
      'getCluster',
      'getRoutes',
      'getRun',
      'getTimetable',
      'getWithdrawals',
      'listLines',
      'listRuns',
      'queryLine',
      'queryStream',
      'readAvailability',
      'recordBuyerNaming',
      'reportGateway',
      'runs',
      'search',
    ]);
    for (const kind of COMMAND_KINDS) expect(may('shop', kind), kind).toBe(false);
  });

  it('allow no role to call a peer method or an unknown one', () => {
    expect(mayCall('operator', PEER.exchange.path)).toBe(false);
    expect(mayCall('operator', '/railkv.v1.Tickets/Nothing')).toBe(false);
  });
});

describe('a refusal', () => {
  it('lists the allowed roles', () => {
    expect(() => authoriseCommand({ role: 'buyer' }, new pb.Command({ publish: {} }))).toThrow(
      'a buyer may not publish trains, only railway, operator may',
    );
    expect(() => authoriseCommand({ role: 'agency' }, new pb.Command({ publish: {} }))).toThrow(
      'an agency may not',
    );
  });

  it('lets only the nodes change the replicated list of withdrawn holders', () => {
    const key = `${WITHDRAWAL_KEYS}ana 1969-12-31T00:00:00.29990101000000Z`;
    for (const command of [
      { kvPut: { key } },
      { kvDelete: { key } },
      { kvTxn: { success: [{ key, put: {} }] } },
    ]) {
      for (const role of ROLES)
        expect(
          allowed(() => authoriseCommand({ role }, new pb.Command(command))),
          role,
        ).toBe(false);
      expect(allowed(() => authoriseCommand(WITHDRAWAL_WRITER, new pb.Command(command)))).toBe(true);
    }
    for (const role of ROLES) expect(prefixesProblem(role, WITHDRAWAL_WRITER.prefixes), role).toBeDefined();
  });

  it('keeps the names and addresses of buyers from all but the services and operators', () => {
    const key = 'railkv/contact/alice';
    const changes = [
      { kvPut: { key } },
      { kvDelete: { key } },
      { kvCompareAndSet: { key } },
      { kvDecrement: { key } },
    ];
    for (const role of ROLES) {
      const mayUse = role === 'service' || role === 'operator';
      expect(
        allowed(() => authoriseKey({ role }, key)),
        role,
      ).toBe(mayUse);
      for (const change of changes)
        expect(
          allowed(() => authoriseCommand({ role }, new pb.Command(change))),
          role,
        ).toBe(mayUse);
      expect(
        allowed(() => authoriseKey({ role }, 'contact/alice')),
        role,
      ).toBe(true);
    }
  });

  it('stops buyers from setting fares or refund amounts', () => {
    for (const role of ['buyer', 'seller'] as const) {
      expect(() =>
        authoriseCommand({ role }, new pb.Command({ purchase: { fares: [1], currency: 'CNY' } })),
      ).toThrow(/set fares/);
      expect(() => authoriseCommand({ role }, new pb.Command({ refund: { owed: 0 } }))).toThrow(
        /only service, operator may/,
      );
      expect(() => authoriseCommand({ role }, new pb.Command({ refund: { evenIfChecked: true } }))).toThrow(
        /checked tickets/,
      );
      expect(() => authoriseCommand({ role }, new pb.Command({ refund: {} }))).not.toThrow();
    }
    expect(() =>
      authoriseCommand({ role: 'service' }, new pb.Command({ purchase: { fares: [1], currency: 'CNY' } })),
    ).not.toThrow();
  });

  it('cannot be bypassed with two bodies in one command', () => {
    expect(() => authoriseCommand({ role: 'buyer' }, new pb.Command({ purchase: {}, publish: {} }))).toThrow(
      /publish trains/,
    );
    expect(() =>
      authoriseCommand({ role: 'operator' }, new pb.Command({ purchase: {}, publish: {} })),
    ).toThrow(/2 bodies/);
  });

  it('of publishing concerns commands that are audited', () => {
    expect(COMMANDS.publish.audited).toBe(true);
    expect(COMMANDS.purchase.audited).toBe(false);
  });
});

const methodsOf = (role: CallerRole): string[] =>
  [...RPCS.keys()].filter((path) => mayCall(role, path)).map((path) => path.slice('/railkv.v1.'.length));
const commandsOf = (role: CallerRole): string[] => COMMAND_KINDS.filter((kind) => may(role, kind));

describe('a clerk', () => {
  it('may do what staff may, and also read and refund the orders of any buyer', () => {
    const ofStaff = methodsOf('staff');
    expect(methodsOf('clerk')).toEqual(expect.arrayContaining(ofStaff));
    expect(
      methodsOf('clerk')
        .filter((name) => !ofStaff.includes(name))
        .sort(),
    ).toEqual([
      'Orders/Cancel',
      'Orders/Get',
      'Orders/List',
      'Orders/QuoteRefund',
      'Orders/Refund',
      'Orders/RefundInFull',
      'Sales/GetOrder',
      'Tickets/GetOrder',
    ]);
    expect(commandsOf('clerk')).toEqual([...commandsOf('staff'), 'undoCheck']);
  });

  it("may not settle a buyer's request id", () => {
    expect(
      allowed(() => authoriseCommand({ role: 'clerk' }, new pb.Command({ getOutcome: { run: {} } }), true)),
    ).toBe(false);
  });
});

describe('the role keys', () => {
  const limited = { role: 'keys', prefixes: ['app/', '票¿'] } as const;

  it('may use plain keys and find their groups, and nothing else', () => {
    expect(
      methodsOf('keys')
        .filter((name) => !/^Kv\/|^Keys\/|^Changes\/Keys$/.test(name))
        .sort(),
    ).toEqual([
      'Forwarding/Forward',
      'Placement/GetCluster',
      'Placement/GetRoutes',
      'Tickets/Execute',
      'Tickets/ExecuteStream',
      'Tickets/QueryStream',
    ]);
    expect(commandsOf('keys')).toEqual(COMMAND_KINDS.filter((kind) => /^kv|^getOutcome$/.test(kind)));
    expect(
      allowed(() =>
        authoriseCommand({ role: 'keys' }, new pb.Command({ getOutcome: { run: {}, key: 'k' } })),
      ),
    ).toBe(false);
  });

  it('is held to its prefixes in every command that names a key', () => {
    const commands = (key: string): pb.Command.$Properties[] => [
      { kvPut: { key } },
      { kvDelete: { key } },
      { kvCompareAndSet: { key } },
      { kvDecrement: { key } },
      { kvDeletePage: { keys: ['app/b', key] } },
      { getOutcome: { key } },
      { kvTxn: { conditions: [{ key }], success: [{ key: 'app/b' }] } },
      { kvTxn: { conditions: [{ key: 'app/b' }], success: [{ key }] } },
      { kvTxn: { success: [{ key: 'app/b' }], failure: [{ key }] } },
    ];
    for (const key of ['app/', 'app/a', '票¿1', 'app', 'apq/a', 'x/app/', ''])
      for (const command of commands(key))
        expect(
          allowed(() => authoriseCommand(limited, new pb.Command(command))),
          JSON.stringify(command),
        ).toBe(/^(app\/|票¿)/.test(key));
  });

  it("never reaches the services' keys, even through a prefix that contains them", () => {
    expect(allowed(() => authoriseKey({ role: 'keys', prefixes: ['rail'] }, 'railkv/contact/alice'))).toBe(
      false,
    );
  });

  it('may read only a range that lies within one prefix', () => {
    const between = (from: string, to: string) => ({ start: plainKey(from), end: plainKey(to) });
    const inside = [
      plainPrefixRange('app/'),
      plainPrefixRange('app/a'),
      plainKeyRange('app/'),
      between('app/', 'app0'),
      between('app/a', 'app/b'),
      between('票¿', '票À'),
    ];
    const outside = [
      plainPrefixRange(''),
      plainPrefixRange('app'),
      plainKeyRange('app0'),
      between('app.', 'app0'),
      between('app/', 'app0\0'),
      between('app/', '票À'),
      { start: plainKey('app/'), end: new Uint8Array(0) },
      { start: lineKey('jinghu'), end: plainKey('app0') },
    ];
    for (const range of [...inside, ...outside]) {
      expect(allowed(() => authoriseRange(limited, range))).toBe(inside.includes(range));
      expect(allowed(() => authoriseRange({ role: 'keys' }, range))).toBe(true);
    }
  });
});
