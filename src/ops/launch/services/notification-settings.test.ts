import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectRoot } from '../../../../test/cluster/project-root.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { parseClusterConfig } from '../../config/cluster-config.js';
import { type ServicesValues, settingsOf } from './settings.js';

const folder = temporaryFolder();
writeFileSync(join(folder, 'mail.password'), '\ufeffs3/cr#t\r\n');
writeFileSync(join(folder, 'empty'), '\n');

function settings(values: ServicesValues, lines = '') {
  const path = join(folder, 'cluster.yaml');
  const text = `cluster: { name: main, replicas: 1 }
insecure: true
dataDirectory: data
nodes:
  - { id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }
services:
  clusterId: main-1
${lines}`;
  const { services } = parseClusterConfig(text, path);
  const shipped = join(projectRoot, 'examples', 'messages');
  return settingsOf({ only: 'notifications', ...values }, services, path, shipped, { QUEUE_TOKEN: '50%off' })
    .notifications;
}

const mail = (more: string): string => `  mail: { from: t@a.example, ${more} }\n`;
const WITH_FILE = mail('server: smtps://shop@mail.example, passwordFrom: mail.password, connections: 3');

describe('the passwords of the mail server and the queue', () => {
  it('come from a file beside the cluster file, or from the environment', () => {
    const queue = "  queue: nats://127.0.0.1:4222\n  queuePasswordFrom: 'env:QUEUE_TOKEN'";
    expect(settings({}, WITH_FILE + queue)).toMatchObject({
      mail: { url: 'smtps://shop@mail.example', password: 's3/cr#t', connections: 3 },
      queuePassword: '50%off',
    });
  });

  it('are not sent to another server that the command line names', () => {
    expect(settings({ smtp: 'smtps://shop@other.example' }, WITH_FILE).mail?.password).toBeUndefined();
  });

  const from = { mailFrom: 't@a.example' };
  it.each<[ServicesValues, string, string]>([
    [{ ...from, smtp: 'smtps://shop:12/Hidden@mail.example' }, '', '--smtp must be the address'],
    [{ ...from, smtp: 'smtps://shop:Hidden#1@mail.example' }, '', 'percent-encode'],
    [{ ...from, smtp: 'smtps://shop:12?Hidden@mail.example' }, '', 'percent-encode'],
    [{ ...from, smtp: 'mail.example:587' }, '', '--smtp must be the address'],
    [{ queue: 'nats://shop:12#Hidden@queue.example' }, '', '--queue must be the address'],
    [{}, mail("server: 'smtp://shop:a/Hidden@mail.example'"), 'services.mail.server: must be the address'],
    [{}, mail('server: smtp://shop:a,Hidden,Hidden2@mail.example'), 'put the value in quotes'],
    [{}, mail('server: smtp://mail.example, connections: 0'), 'from 1 to 100'],
    [{}, mail('server: smtp://shop@mail.example, passwordFrom: Hidden'), 'a file that does not exist'],
    [{}, mail('server: smtp://shop@mail.example, passwordFrom: empty'), 'an empty file'],
    [{}, mail('server: smtp://mail.example, passwordFrom: mail.password'), 'no user name'],
    [{}, mail('server: smtp://a:Hidden@mail.example, passwordFrom: mail.password'), 'has a password too'],
    [{ smtpPasswordFrom: 'env:Hidden' }, WITH_FILE, '--smtp-password-from names an environment variable'],
    [{ queuePasswordFrom: 'env:QUEUE_TOKEN' }, '', 'the server that it applies to is missing'],
  ])('are not printed when %j %s is refused', (values, lines, cause) => {
    expect(() => settings(values, lines)).toThrow(cause);
    expect(() => settings(values, lines)).not.toThrow('Hidden');
  });
});
