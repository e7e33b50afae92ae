/**
 * A process with a mail server and a webhook that checks signatures. It fails occasionally, like a real receiver, and writes each
 * message to disk before accepting it. The demonstration starts it with its instructions as one JSON argument.
 */
import { createServer } from 'node:http';
import { SMTPServer } from 'smtp-server';
import { Webhook } from 'standardwebhooks';
import { onParentGone } from '../../../src/ops/local-cluster/parent-pipe.js';
import { noteReceived } from './received.js';

export interface ReceiverOrders {
  readonly ledger: string;
  readonly mailPort: number;
  readonly webhookPort: number;
  /** The signing secret of all webhooks. */
  readonly secret: string;
  /** Share of webhooks whose first try is refused. */
  readonly trouble: number;
}

interface Event {
  readonly type: string;
  readonly time: string;
  readonly data: { readonly amount?: number };
}

const { ledger, mailPort, webhookPort, secret, trouble } = JSON.parse(process.argv[2]!) as ReceiverOrders;
const seen = new Set<string>();

createServer((request, response) => {
  if (request.method !== 'POST') {
    response.end('it receives\n');
    return;
  }
  const parts: Buffer[] = [];
  request.on('data', (part: Buffer) => parts.push(part));
  request.on('end', () => {
    const id = String(request.headers['webhook-id'] ?? '');
    if (!seen.has(id) && Math.random() < trouble) {
      seen.add(id);
      response.writeHead(503).end();
      return;
    }
    const body = Buffer.concat(parts).toString();
    const by = 'webhook';
    try {
      const headers = request.headers as Record<string, string>;
      const { type, time, data } = new Webhook(secret).verify(body, headers) as Event;
      const kind = type.replace('railkv.order.', '').replaceAll('_', ' ');
      const amount = data.amount === undefined ? {} : { amount: data.amount };
      noteReceived(ledger, { by, id, atMs: Date.now(), kind, changedMs: Date.parse(time), ...amount });
      response.writeHead(204).end();
    } catch {
      noteReceived(ledger, { by, id, atMs: Date.now(), forged: true });
      response.writeHead(401).end();
    }
  });
}).listen(webhookPort, '127.0.0.1');

new SMTPServer({
  authOptional: true,
  disabledCommands: ['STARTTLS', 'AUTH'],
  onData(stream, _, done) {
    const parts: Buffer[] = [];
    stream.on('data', (part: Buffer) => parts.push(part));
    stream.on('end', () => {
      const header = Buffer.concat(parts)
        .toString()
        .split('\r\n\r\n', 1)[0]!
        .replaceAll(/\r\n[ \t]+/g, ' ');
      const id = /^Message-ID: *<(.+)@[^@]+>/im.exec(header)?.[1] ?? '';
      const subject = /^Subject: *(.*)$/im.exec(header)?.[1] ?? '';
      noteReceived(ledger, { by: 'e-mail', id, atMs: Date.now(), subject });
      done();
    });
  },
}).listen(mailPort, '127.0.0.1');

onParentGone(() => process.exit());
