import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../../../test/until.js';
import { testEnv } from '../../../edge/grpc/testing.js';
import { senderProblem } from '../../../text/mail-sender.js';
import { readTemplates } from '../main/template-files.js';
import { Delivery } from '../notifications/delivery.js';
import { MailChannel } from '../notifications/mail-channel.js';
import { Notifier } from '../notifications/notifier.js';
import { FakeLedger, orderOf } from '../notifications/testing/fake-ledger.js';
import { MAIL_TIMES, MailClient, type MailServer, smtpOptionsOf } from './mail-client.js';

interface Script {
  /** Replies that replace the usual ones, by command. `.` is the end of the data. */
  replies?: Record<string, string>;
  readonly connectionsMax?: number;
  /** The delay of the reply to the end of the data. */
  readonly scanMs?: number;
}

const USUAL: Record<string, string> = {
  EHLO: '250-mail.example\r\n250 AUTH PLAIN',
  STARTTLS: '502 5.5.1 not implemented',
  AUTH: '235 2.7.0 welcome',
  DATA: '354 go on',
};

/** A mail server on this machine that follows a script, and records the commands and the e-mails that it receives. */
async function mailServer(script: Script = {}) {
  const commands: string[] = [];
  const mails: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    socket.on('error', () => {});
    if (sockets.size >= (script.connectionsMax ?? 100))
      return void socket.end('421 4.7.0 too many connections\r\n');
    sockets.add(socket.on('close', () => sockets.delete(socket)));
    const reply = (verb: string) => socket.write(`${script.replies?.[verb] ?? USUAL[verb] ?? '250 ok'}\r\n`);
    let data: string | undefined;
    const lines = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    lines.on('error', () => {});
    lines.on('line', (line) => {
      if (data === undefined) {
        commands.push(line);
        if (line === 'DATA') data = '';
        reply(line.split(' ')[0] ?? '');
      } else if (line === '.') {
        mails.push(data);
        data = undefined;
        setTimeout(() => reply('.'), script.scanMs ?? 0);
      } else data += `${line}\n`;
    });
    socket.write('220 mail.example\r\n');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const at = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = (): void => {
    for (const socket of sockets) socket.destroy();
    server.close();
  };
  onTestFinished(stop);
  const clientWith = (more: Partial<MailServer> = {}, times = MAIL_TIMES): MailClient => {
    const client = new MailClient(
      { url: `smtp://${at}`, from: '车票 <tickets@railway.example>', ...more },
      times,
    );
    onTestFinished(() => client.close());
    return client;
  };
  return { commands, mails, at, stop, clientWith };
}

const MAIL = {
  to: 'alice@alice.example',
  subject: '购票成功：G105次',
  text: '您的车票已出票。\n',
  id: 'jinghu/G105/2026-12-22/o1#2',
};

describe('an e-mail', () => {
  it('arrives with its message id, and is marked as auto-generated', async () => {
    const { clientWith, mails } = await mailServer();
    expect(await clientWith().send(MAIL)).toBeUndefined();
    expect(mails[0]).toContain('Message-ID: <jinghu/G105/2026-12-22/o1#2@railway.example>\n');
    expect(mails[0]).toContain('To: alice@alice.example\n');
    expect(mails[0]).toContain('Auto-Submitted: auto-generated\n');
  });

  it('has a short ASCII Message-ID whatever the id and the sender are', async () => {
    const { clientWith, mails } = await mailServer();
    await clientWith({ from: 'tickets@铁路.example' }).send({ ...MAIL, id: '%E4%BA%AC'.repeat(128) });
    expect(mails[0]).toMatch(/^Message-ID:\s+<[0-9a-f]{64}@xn--[a-z0-9]+\.example>$/m);
  });

  it.each([
    ['RCPT', '550 5.1.1 <alice@alice.example>: unknown user', 'final'],
    ['RCPT', '556 5.1.10 the domain accepts no mail', 'final'],
    ['.', '550-5.2.1 the mailbox\r\n550 5.2.1 is disabled', 'final'],
    ['RCPT', '450 4.7.1 greylisted', 'retried'],
    ['RCPT', '552 5.2.2 the mailbox is full', 'retried'],
    ['RCPT', '554 5.7.1 <alice@alice.example>: Relay access denied', 'fault'],
    ['RCPT', '530 5.7.0 Must issue a STARTTLS command first', 'fault'],
    ['RCPT', '550 relay not permitted', 'fault'],
    ['MAIL', '550 5.1.1 unknown sender', 'fault'],
    ['.', '550 5.4.5 Daily sending limit exceeded', 'fault'],
  ])('whose %s gets %j is %s', async (command, reply, verdict) => {
    const { clientWith } = await mailServer({ replies: { [command]: reply } });
    expect(await clientWith().send(MAIL)).toEqual({
      why: expect.stringContaining(reply.slice(0, 9)),
      ...(verdict === 'final' && { final: true }),
      ...(verdict === 'fault' && { serverFault: expect.not.stringContaining('alice') }),
    });
  });

  it.each([
    ['550 5.1.1 <alice@alice.example>: unknown user', '550 5.1.1 <ADDRESS>: unknown user'],
    ['450 4.2.2 ALICE@mx.alice.example is over quota', '450 4.2.2 ADDRESS is over quota'],
    ['550 5.1.1 unknown user: "alice"', '550 5.1.1 unknown user: "ADDRESS"'],
  ])('that gets %j fails without its address', async (reply, masked) => {
    const { clientWith } = await mailServer({ replies: { RCPT: reply } });
    expect((await clientWith().send(MAIL))?.why).toBe(`the mail server replied to RCPT TO with ${masked}`);
  });

  it.each(['.alice@alice.example', 'alice\u200b@alice.example', 'alice\uff20x@alice.example'])(
    'to the malformed address %j is given up, and is no fault of the server',
    async (to) => {
      const { clientWith, mails } = await mailServer({
        replies: { EHLO: '250-mail.example\r\n250 SMTPUTF8' },
      });
      expect(await clientWith().send({ ...MAIL, to })).toEqual({
        why: 'the address is malformed',
        final: true,
      });
      expect(mails).toEqual([]);
    },
  );

  it('from a malformed sender is retried, because an operator can correct the sender', async () => {
    const { clientWith } = await mailServer();
    const why = expect.stringContaining('Invalid sender');
    expect(await clientWith({ from: 'Rail (tickets <t@railway.example>' }).send(MAIL)).toEqual({
      why,
      serverFault: why,
    });
  });

  it('is retried if the server is unreachable, or does not respond in time', async () => {
    const { clientWith, stop } = await mailServer({ scanMs: 2_000 });
    const late = await clientWith({}, { ...MAIL_TIMES, responseMs: 100 }).send(MAIL);
    expect(late).toEqual({ why: 'Timeout', serverFault: 'Timeout' });
    stop();
    const why = expect.stringContaining('ECONNREFUSED');
    expect(await clientWith().send(MAIL)).toEqual({ why, serverFault: why });
  });

  it('goes to a non-ASCII mailbox only if the server has SMTPUTF8', async () => {
    const without = await mailServer();
    const client = without.clientWith();
    expect(await client.send({ ...MAIL, to: '张三@例子.example' })).toEqual({
      why: expect.stringContaining('SMTPUTF8'),
      final: true,
    });
    expect(await client.send({ ...MAIL, to: 'a\u0001b@a.example' })).toMatchObject({ final: true });
    expect(await client.send({ ...MAIL, to: 'zhang@例子.example' })).toBeUndefined();
    expect(without.commands.filter((line) => line.startsWith('RCPT'))).toEqual([
      'RCPT TO:<zhang@xn--fsqu00a.example>',
    ]);

    const able = await mailServer({ replies: { EHLO: '250-mail.example\r\n250 SMTPUTF8' } });
    expect(await able.clientWith().send({ ...MAIL, to: '张三@例子.example' })).toBeUndefined();
    expect(able.commands).toContain('MAIL FROM:<tickets@railway.example> SMTPUTF8');
  });
});

describe('the password of a mail server', () => {
  const password = 's3/cr#t';
  const login = `AUTH PLAIN ${Buffer.from(`\0shop\0${password}`).toString('base64')}`;

  it('requires TLS, except on this machine or if the address waives it', () => {
    const urls = ['shop@mail.example', 'mail.example', 'shop@[::1]', 'shop@mail.example?requireTLS=false'];
    const required = urls.map(
      (url) => smtpOptionsOf({ url: `smtp://${url}`, from: '', password }).requireTLS,
    );
    expect(required).toEqual([true, false, false, false]);
  });

  it('is not sent if TLS is required and the server does not offer it', async () => {
    const { clientWith, commands, at } = await mailServer();
    const failure = await clientWith({ url: `smtp://shop@${at}?requireTLS=true`, password }).send(MAIL);
    expect(failure?.serverFault).toContain('did not start TLS');
    expect(commands.map((line) => line.split(' ')[0])).toEqual(['EHLO', 'STARTTLS']);
  });

  it('is removed from a reply that quotes it', async () => {
    const { clientWith, commands, at } = await mailServer({
      replies: { AUTH: `500 unknown: ${login} ${password}` },
    });
    const failure = await clientWith({ url: `smtp://shop@${at}`, password }).send(MAIL);
    expect(commands).toContain(login);
    expect(failure?.why).toMatch(/500 unknown: AUTH PLAIN \*\*\* \*\*\*$/);
  });
});

describe('a burst of e-mails', () => {
  const templates = readTemplates(fileURLToPath(new URL('../../../../examples/messages', import.meta.url)));

  function notifying(client: MailClient, orders: number, pauseMsMax?: number) {
    const { clock, log } = testEnv;
    const channel = new MailChannel(client, templates, clock);
    const ledger = new FakeLedger(clock);
    const contacts = { get: async () => ({ email: MAIL.to, language: 'en' as const }) };
    const delivery = new Delivery([channel], clock, log);
    const notifier = new Notifier({ ledger, contacts, delivery, pauseMsMax, env: testEnv });
    notifier.start();
    onTestFinished(() => notifier.stop());
    for (let at = 0; at < orders; at += 1)
      ledger.sell('alice', orderOf(`o${at}`, [{ kind: 'sold', atMs: clock.wallMs() - 3_600_000 }]));
    const allDelivered = () =>
      until(
        () => ledger.said.filter(([, { failure }]) => failure === undefined).length === orders,
        () => ledger.said,
      );
    return { channel, allDelivered };
  }

  it('arrives once each, without backoff, at a slow server that allows three connections', async () => {
    const { clientWith, mails } = await mailServer({ connectionsMax: 3, scanMs: 20 });
    const { channel, allDelivered } = notifying(clientWith(), 32);
    await allDelivered();
    expect([mails.length, channel.faults()]).toEqual([32, []]);
  });

  it('waits while the relay refuses it, which is a fault until the relay accepts it', async () => {
    const script: Script = { replies: { RCPT: '554 5.7.1 Relay access denied' } };
    const { clientWith, mails } = await mailServer(script);
    const { channel, allDelivered } = notifying(clientWith({ connections: 2 }), 4, 50);
    await until(() => channel.faults().length > 0, channel.faults.bind(channel));
    expect(channel.faults()).toMatchObject([
      { kind: 'mail-failing', cause: expect.stringContaining('Relay access') },
    ]);
    script.replies = {};
    await allDelivered();
    expect([mails.length, channel.faults()]).toEqual([4, []]);
  });
});

it.each([
  ['tickets@railway.example', true],
  ['Tickets <tickets@railway.example>', true],
  ['Railway, Tickets <tickets@railway.example>', true],
  ['"Tickets @ Railway" <tickets@railway.example>', true],
  ['Tickets @ Railway <tickets@railway.example>', false],
  ['help@railway.example <tickets@railway.example>', false],
  ['"tickets@railway.example"', false],
  ['Tickets', false],
])('the settings accept the sender %s only if it can send', async (from, isUsable) => {
  const client = (await mailServer()).clientWith({ from });
  const failure = await client.send({ id: 'm1', to: 'ann@example.com', subject: 'Ticket', text: 'Seat 1A' });
  expect([senderProblem(from) === undefined, failure === undefined]).toEqual([isUsable, isUsable]);
});
