/** Tests agencies on a real secure cluster that takes payments: first without a list of trusted agencies, and then confined. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { connect, type Offer, type Order, type RailkvClient } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { CLIENT_SERVICES, queryName, RPCS, type Rpc, TICKETS } from '../../src/proto/services.js';
import { readLedgerFile } from '../../src/railway/services/payments/sandbox/main/ledger-file.js';
import { railkv } from '../cluster/faults/command-line.js';
import { COMMAND_VERDICTS, METHOD_VERDICTS, OPERATION_VERDICTS, type Verdict } from './agency-verdicts.js';
import { cluster, shareCluster, tokenOf } from './shared-cluster.js';

shareCluster(() => ({ nodes: 3, secure: true, web: { plainKeys: true } }));

const PATIENTLY = { timeout: 120_000, interval: 250 };
const JOURNEY = {
  from: 'VNP',
  to: 'AOH',
  date: new Date(Date.now() + 5 * 86_400_000).toISOString().slice(0, 10),
};
/** With this name and a UUID, the buyer id is a hash that does not show the agency. */
const LONG = 'northern-lights-travel-ltd';

const clients: RailkvClient[] = [];
let operator: RailkvClient;
let north: RailkvClient;
let offer: Offer;
/** The leader of the train's group, and another node. */
let node: string;
let leaderId: string;
let forwarder: string;
let earlierHold: Order;
let passengers = 0;

const ca = (): string => readFileSync(join(cluster.directory, 'certs/client-ca.crt'), 'utf8');
const party = () => ({ offer, class: 'second', passengers: [`p${++passengers}`] });

async function connectAs(caller: string, role: CallerRole): Promise<RailkvClient> {
  clients.push(await connect({ seeds: [node], caller, tls: { ca: ca() }, token: tokenOf(caller, role) }));
  return clients.at(-1)!;
}

function filesNamed(name: RegExp): string[] {
  const all = readdirSync(cluster.directory, { recursive: true, encoding: 'utf8' });
  return all.filter((path) => name.test(path)).map((path) => join(cluster.directory, path));
}

const auditOf = (name: RegExp): Record<string, unknown>[] =>
  filesNamed(name).flatMap((path) =>
    readFileSync(path, 'utf8')
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line)),
  );

async function http(method: string, path: string, agency: string, buyer: string, body?: object) {
  const headers = {
    authorization: `Bearer ${tokenOf(agency, 'agency')}`,
    'railkv-buyer': buyer,
    'idempotency-key': crypto.randomUUID(),
    'content-type': 'application/json',
  };
  return await fetch(`${cluster.shop}/v1${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  });
}

async function orderBody(): Promise<{ offer: string }> {
  const found = await fetch(`${cluster.shop}/v1/offers?${new URLSearchParams(JOURNEY)}`);
  const { data } = (await found.json()) as {
    data: { id: string; train: string; classes: { class: string; price: number }[] }[];
  };
  const { id, classes } = data.find(({ train }) => train === offer.run.train)!;
  const price = classes.find((each) => each.class === 'second')?.price;
  return Object.assign({ offer: id }, { class: 'second', passengers: [{ id: `p${++passengers}` }], price });
}

const payAtBank = (url: string) =>
  fetch(url, { method: 'POST', body: new URLSearchParams({ card: 'good' }), redirect: 'manual' });

async function findLeader(): Promise<void> {
  const { asOf } = await operator.tickets.run(offer.run, { read: 'linearizable' });
  const { nodes } = await operator.cluster.describe();
  for (const { nodeId, clientAddress } of nodes) {
    const { groups = [] } = await operator.cluster.nodeStatus(clientAddress, { groups: true });
    if (groups.some(({ group, role }) => group === asOf.group && role === 'leader'))
      [node, leaderId] = [clientAddress, nodeId];
    else forwarder = clientAddress;
  }
}

beforeAll(async () => {
  operator = await cluster.connect();
  offer = (await operator.tickets.search(JOURNEY)).offers[0]!;
  await operator.operations.setMaintenance({ on: true, reason: 'the leader must stay' });
  await findLeader();
  north = await connectAs('north', 'agency');
});
afterAll(() => Promise.all(clients.map((client) => client.close())));

it('sells to an agency without a price only while it is listed, and audits those sales', async () => {
  const direct = () => ({ ...party(), buyer: '1001', noPrice: true });
  await expect(north.tickets.buy(direct())).rejects.toMatchObject({ reason: 'PAYMENT_REQUIRED' });
  await cluster.run('sales', '--trusted-agencies', 'north');
  await expect.poll(() => north.tickets.buy(direct()), PATIENTLY).toMatchObject({ state: 'sold' });
  await (await connectAs('kiosk', 'seller')).tickets.buy({ ...party(), noPrice: true });
  earlierHold = await north.tickets.hold({ ...direct(), holdMs: 3_600_000 });
  await expect
    .poll(
      () =>
        auditOf(/audit\/audit\.log$/)
          .filter(({ noPrice, result }) => noPrice && result === 'DONE')
          .map(({ soldBy }) => soldBy),
      PATIENTLY,
    )
    .toEqual(['agency:north', 'seller:kiosk', 'agency:north']);
  expect((await cluster.run('sales', '--no-trusted-agencies')).out).toContain('without a payment: none');
});

const NODE_METHODS = new Set(
  Object.values(CLIENT_SERVICES).flatMap((methods) => Object.values<Rpc>(methods)),
);

/** Calls a method as the agency, and returns its first response, or the verdict that its error amounts to. */
async function call(method: Rpc, request: object): Promise<Verdict | object> {
  const address = NODE_METHODS.has(method)
    ? method.path.endsWith('/Forward')
      ? forwarder
      : node
    : (await operator.cluster.describe()).services[0]!;
  const client = new Client(address, credentials.createSsl(Buffer.from(ca())), {
    'grpc.ssl_target_name_override': 'localhost',
  });
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${tokenOf('north', 'agency')}`);
  const { path, requestSerialize, responseDeserialize } = method;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  try {
    return await new Promise((resolve, reject) => {
      stream.on('data', resolve).on('error', (error: ServiceError) => {
        if ([status.UNAVAILABLE, status.UNAUTHENTICATED, status.UNIMPLEMENTED].includes(error.code))
          reject(error);
        else if (error.code === status.PERMISSION_DENIED) resolve('denied');
        else resolve(error.details.includes('without a payment') ? 'unpaid' : 'served');
      });
      stream.write(request);
      if (!method.requestStream) stream.end();
    });
  } finally {
    stream.cancel();
    client.close();
  }
}

function verdictOf(result: Verdict | object): Verdict {
  if (typeof result === 'string') return result;
  const { outcomes, response, failure } = result as pb.OutcomeBatch & pb.ForwardResponse & pb.Outcome;
  const outcome = outcomes?.[0] ?? (response?.length ? pb.Outcome.decode(response) : { failure });
  return (
    ({ PERMISSION_DENIED: 'denied', PAYMENT_REQUIRED: 'unpaid' } as const)[
      outcome.failure?.reason as string
    ] ?? 'served'
  );
}

const validTickets = async (): Promise<number> =>
  (await operator.staff.report({ date: JOURNEY.date })).totals.sold;

it('gives a confined agency no ticket without a payment, through any method, command or operation', async () => {
  await findLeader();
  const before = await validTickets();
  const { run, from, to } = offer;
  const [{ group } = { group: 0 }] = await operator.cluster.routes({ lines: [run.line] });
  const priced = (await north.orders.place({ ...party(), buyer: '1002' })).order;
  const purchase = () => ({
    ...{ run, fromStop: from.stop, toStop: to.stop, fromStation: from.station, toStation: to.station },
    ...{ class: 'second', passengers: [{ passengerId: `p${++passengers}` }] },
  });
  const carriers = (kind: string, buyer: string, orderId: string, declared: object): [Rpc, object][] => {
    // Every message takes the fields that it knows, so that each command is as valid as the agency can make it.
    const body = {
      ...purchase(),
      order: { run, orderId },
      orderId,
      askedRequestId: 'asked',
      key: 'k',
      payment: 'pay',
      amount: 1,
      currency: kind === 'paid' ? 'CNY' : '',
    };
    const command = pb.Command.encode({
      requestId: crypto.randomUUID(),
      notAfterMs: Date.now() + 60_000,
      [kind]: kind === 'getOutcome' ? { run, askedRequestId: 'asked' } : body,
    }).finish();
    const request = { routed: { group, buyer, ...declared }, command };
    const forwarded = {
      nodeId: leaderId,
      method: 'Tickets/Execute',
      request: TICKETS.execute.requestSerialize(request),
    };
    return [
      [TICKETS.execute, request],
      [TICKETS.executeStream, { commands: [{ sequence: 1, ...request }] }],
      [RPCS.get('/railkv.v1.Forwarding/Forward')!, forwarded],
    ];
  };
  // A malformed command is refused before its role is checked, so `denied` only requires that the command is not answered.
  for (const [kind, verdict] of COMMAND_VERDICTS)
    for (const [buyer, { orderId }] of [
      ['1001', earlierHold],
      ['1002', priced],
    ] as const)
      for (const declared of [{}, { noPrice: true, soldBy: 'seller:kiosk', room: 1, maybeDone: true }])
        for (const [method, request] of carriers(
          kind,
          buyer,
          verdict === 'served' ? 'other' : orderId,
          declared,
        )) {
          const result = await call(method, request);
          const where = `${kind} through ${queryName(method)}`;
          if (verdict !== 'denied') expect(verdictOf(result), where).toBe(verdict);
          else
            expect(
              JSON.stringify(
                method.path.endsWith('Forward') && typeof result === 'object'
                  ? pb.Outcome.decode((result as pb.ForwardResponse).response)
                  : result,
              ),
              where,
            ).not.toContain('"answer"');
        }

  const found = new Map<string, Verdict>();
  for (const method of RPCS.values()) {
    const name = queryName(method);
    const carried = carriers('purchase', '1001', '', {}).find(([carrier]) => carrier === method)?.[1];
    const request = carried ?? {
      ...{
        routed: { group, buyer: '1002' },
        buyer: '1002',
        reference: priced.reference,
        run,
        line: run.line,
      },
      ...(name === 'Orders/Place' && {
        buyer: '1003',
        key: 'key-0001',
        purchase: purchase(),
        soldBy: 'seller:kiosk',
      }),
      ...(name === 'Sales/Buy' && { ...purchase(), ...run, seatClass: 'second', noPrice: true }),
      ...(name.endsWith('/Cancel') && { reference: earlierHold.reference }),
      ...(method.requestStream && { queries: [{ sequence: 1, method: 'Orders/Get' }] }),
    };
    const result = await call(method, request);
    found.set(name, typeof result === 'object' && !carried ? 'served' : verdictOf(result));
  }
  expect(found).toEqual(METHOD_VERDICTS);

  const body = await orderBody();
  const { id } = (await (await http('POST', '/orders', 'north', '1004', body)).json()) as { id: string };
  for (const [operation, verdict] of OPERATION_VERDICTS) {
    const [method = '', route = ''] = operation.split(' ');
    const path = route.replace('{id}', route.startsWith('/offers') ? body.offer : id);
    const sent =
      operation === 'POST /orders'
        ? { ...(await orderBody()), price: 0 }
        : route === '/key'
          ? { value: 'v' }
          : {};
    const { status: code } = await http(
      method,
      `${path}${route === '/key' ? '?key=k' : ''}`,
      'north',
      '1004',
      method === 'GET' || method === 'DELETE' ? undefined : sent,
    );
    expect(code === 403 ? 'denied' : 'served', `${operation}: ${code}`).toBe(verdict);
  }
  // The pages accept only a session, which an agency's token cannot start.
  for (const site of [cluster.shop, cluster.staff, cluster.console]) {
    const signIn = {
      method: 'POST',
      headers: { origin: site },
      body: new URLSearchParams({ token: tokenOf('north', 'agency') }),
    };
    const response = await fetch(`${site}/auth/sign-in`, { ...signIn, redirect: 'manual' });
    expect([site, response.status >= 400, response.headers.get('set-cookie')]).toEqual([site, true, null]);
  }
  expect(await validTickets()).toBe(before);
});

it('names the seller everywhere, and the report by seller matches the bank', async () => {
  const customer = crypto.randomUUID();
  const overHttp = async (method: string, path: string, body?: object) =>
    (await (await http(method, path, LONG, customer, body)).json()) as Record<string, string>;
  const { id, reference = '' } = await overHttp('POST', '/orders', await orderBody());
  await payAtBank((await overHttp('POST', `/orders/${id}/payment`, {}))['url'] ?? '');
  await expect.poll(async () => (await overHttp('GET', `/orders/${id}`))['state'], PATIENTLY).toBe('sold');

  const options = { buyer: '1005' };
  const { order, payment } = await north.orders.checkout({
    ...party(),
    passengers: ['stays', 'returns'],
    ...options,
  });
  await payAtBank(payment?.url ?? '');
  await vi.waitFor(
    async () => expect((await north.orders.get(order.reference, options)).order.state).toBe('sold'),
    PATIENTLY,
  );
  const returned = { ...options, passengers: ['returns'] };
  await north.orders.refund(
    order.reference,
    await north.orders.quoteRefund(order.reference, returned),
    returned,
  );

  expect(JSON.parse((await cluster.run('order', reference, '-o', 'json')).out).order.soldBy).toBe(
    `agency:${LONG}`,
  );
  expect((await cluster.run('export', 'orders')).out).toContain(`"soldBy":"agency:${LONG}"`);
  const ofCustomer = auditOf(/audit\/orders\.log$/).filter(
    ({ on, role }) => role === 'service' && String(on).startsWith(reference),
  );
  expect(new Set(ofCustomer.map(({ soldBy }) => soldBy))).toEqual(new Set([`agency:${LONG}`]));

  const period = { fromMs: Date.now() - 3_600_000, untilMs: Date.now() + 3_600_000 };
  await vi.waitFor(async () => {
    const { accounts } = await readLedgerFile(dirname(filesNamed(/bank\/[^/]*ledger[^/]*$/)[0] ?? ''));
    const atBank = (of: string) => [...accounts.values()].find((each) => each.order.reference === of)!;
    const [long, own] = [atBank(reference), atBank(order.reference)];
    const refunded = own.refunds.reduce((sum, { amount }) => sum + amount, 0);
    expect(refunded).toBeGreaterThan(0);
    const expected = [
      ['agency:north', own.amount - refunded],
      [`agency:${LONG}`, long.amount],
    ];
    const cash = await operator.staff.cashReport(period);
    expect(cash.sellers.map(({ soldBy, money }) => [soldBy, money[0]?.net])).toEqual(expected);
    const { sellers, totals } = await operator.staff.report({ date: JOURNEY.date });
    expect(sellers.flatMap(({ soldBy, money }) => money.map(({ revenue }) => [soldBy, revenue]))).toEqual(
      expected,
    );
    expect(sellers.map(({ unpriced }) => unpriced)).toEqual([1, 0, 1]);
    expect(sellers.reduce((sum, { sold }) => sum + sold, 0)).toBe(totals.sold);
    expect((await north.staff.report({ date: JOURNEY.date })).sellers).toEqual([sellers[0]]);
  }, PATIENTLY);

  writeFileSync(join(cluster.directory, 'long.token'), tokenOf(LONG, 'agency'), { mode: 0o600 });
  const place = { cwd: cluster.directory, env: { RAILKV_TOKEN: 'long.token' } };
  const flags = ['--cluster', node, '--ca', 'certs/client-ca.crt'];
  const { out } = await railkv(['report', '--by', 'cash', '--per-seller', '-o', 'csv', ...flags], place)
    .ended;
  expect(
    out
      .trim()
      .split(/\r?\n/)
      .map((row) => row.replace('\ufeff', '').split(',')[0]),
  ).toEqual(['soldBy', `agency:${LONG}`]);
});
