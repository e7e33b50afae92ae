import { SMTPServer } from 'smtp-server';
import { afterEach, describe, expect, it } from 'vitest';
import { MailClient } from './mail-client.js';

const open: { close(done?: () => void): void }[] = [];
afterEach(() => {
  for (const each of open.splice(0)) each.close();
});

/** A local mail server that rejects the recipient `nobody`. */
async function mailServer() {
  const mails: string[] = [];
  const server = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS', 'AUTH'],
    onRcptTo({ address }, _, done) {
      const refused = Object.assign(new Error('no such mailbox'), { responseCode: 550 });
      const later = Object.assign(new Error('come again later'), { responseCode: 450 });
      if (address.startsWith('nobody@')) return done(refused);
      done(address.startsWith('later@') ? later : null);
    },
    onData(stream, _, done) {
      const parts: Buffer[] = [];
      stream.on('data', (part: Buffer) => parts.push(part));
      stream.on('end', () => {
        mails.push(Buffer.concat(parts).toString());
        done();
      });
    },
  });
  const listening = server.listen(0, '127.0.0.1');
  await new Promise((resolve) => listening.once('listening', resolve));
  const bound = listening.address();
  const port = typeof bound === 'object' && bound !== null ? bound.port : 0;
  const client = new MailClient({ url: `smtp://127.0.0.1:${port}`, from: '车票 <tickets@railway.example>' });
  open.push(client, server);
  return { mails, client, server };
}

const MAIL = {
  to: 'alice@alice.example',
  subject: '购票成功：G105次',
  text: '您的车票已出票。\n',
  id: 'jinghu/G105/2026-12-22/o1#2',
};

describe('a mail', () => {
  it('arrives with its message id, and is marked as auto-generated', async () => {
    const { client, mails } = await mailServer();
    expect(await client.send(MAIL)).toBeUndefined();
    expect(await client.send(MAIL)).toBeUndefined();
    expect(mails).toHaveLength(2);
    for (const mail of mails) {
      expect(mail).toContain('Message-ID: <jinghu/G105/2026-12-22/o1#2@railway.example>\r\n');
      expect(mail).toContain('To: alice@alice.example\r\n');
      expect(mail).toContain('Auto-Submitted: auto-generated\r\n');
    }
  });

  it('to an unknown mailbox fails permanently, and to a busy one temporarily', async () => {
    const { client } = await mailServer();
    const nobody = await client.send({ ...MAIL, to: 'nobody@alice.example' });
    expect(nobody).toMatchObject({ final: true, why: expect.stringContaining('550 no such mailbox') });
    const later = await client.send({ ...MAIL, to: 'later@alice.example' });
    expect(later).toEqual({ why: expect.stringContaining('450 come again later') });
  });

  it('fails temporarily if the server is unreachable', async () => {
    const { client, server } = await mailServer();
    await new Promise<void>((resolve) => server.close(resolve));
    expect(await client.send(MAIL)).toEqual({ why: expect.stringContaining('ECONNREFUSED') });
  });
});
