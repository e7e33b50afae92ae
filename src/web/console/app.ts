/** The operator console: read-only pages about one cluster. The process that mounts it adds authentication and the security headers. */
import { Hono } from 'hono';
import { html } from 'hono/html';
import type { Gateway } from '../gateway.js';
import type { ClusterPoller } from './poller.js';

export function consoleApp(_gateway: Gateway, poller: ClusterPoller): Hono {
  return new Hono().get('/', async (context) => {
    await poller.watch();
    const problems = poller.status.value?.problems ?? [];
    return context.html(
      html`<!doctype html><html lang="en"><title>railkv console</title><h1>Problems</h1><ul>${problems.map(({ message, next }) => html`<li>${message}: ${next}</li>`)}</ul></html>`,
    );
  });
}
