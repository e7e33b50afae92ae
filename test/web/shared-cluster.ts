/**
 * Gives several suites one cluster, because its start takes longer than most of their tests. A test file calls `shareCluster`, and
 * then loads each `*.suite.ts` file inside a `describe`. Select one suite with vitest's `-t`.
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { SMTPServer } from 'smtp-server';
import { afterAll, beforeAll } from 'vitest';
import { makeToken } from '../../src/ops/deploy/pki/authority.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { freePorts } from '../cluster/node-processes.js';
import { startWebCluster, type WebCluster, type WebClusterOptions } from './web-cluster.js';

interface SharedCluster extends WebCluster {
  /** The e-mails that the services have sent, without soft line breaks. */
  readonly mails: readonly string[];
  /** The URL of the services' metrics. */
  readonly servicesMetrics: string;
}

/** The cluster of the running test file. */
export let cluster: SharedCluster;

/** Issues a token of a secure cluster. */
export const tokenOf = (caller: string, role: CallerRole): string =>
  makeToken(join(cluster.directory, 'certs'), caller, role, { nowMs: Date.now(), lengthMs: 3_600_000 });

/** Starts a cluster and its mail server before the tests of the calling file, and stops them afterwards. */
export function shareCluster(choose: () => WebClusterOptions | Promise<WebClusterOptions>): void {
  const mails: string[] = [];
  const mailServer = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    onData: (stream, _, done) =>
      void text(stream).then((mail) => mails.push(mail.replaceAll('=\r\n', '')) && done()),
  }).on('error', () => {});
  let started: WebCluster | undefined;
  beforeAll(async () => {
    const options = await choose();
    const [smtp, client, http] = await freePorts(3);
    await once(mailServer.listen(smtp, '127.0.0.1'), 'listening');
    const mail = { server: `smtp://127.0.0.1:${smtp}`, from: 'tickets@railway.example' };
    const services = { client: `127.0.0.1:${client}`, http: `127.0.0.1:${http}`, mail };
    const yaml = `services: ${JSON.stringify(services)}\n${options.yaml ?? ''}`;
    started = await startWebCluster({ ...options, yaml });
    cluster = { ...started, mails, servicesMetrics: `http://${services.http}/metrics` };
  });
  afterAll(async () => {
    await started?.stop();
    mailServer.close();
  });
}
