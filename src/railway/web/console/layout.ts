/** The frame of every console page: the navigation, the title, and the warning that the cluster does not respond. */
import { html } from 'hono/html';
import { needsAttention } from '../../../health/problems.js';
import type { ClusterStatus } from '../../../health/status.js';
import { escapeControlsInLines } from '../../../text/escape.js';
import type { Content, Page, Screen } from './page.js';
import { ago } from './parts/elements.js';
import { remedy } from './parts/problem-list.js';
import { pollProblemOf } from './problem.js';
import type { Reading } from './shared-read.js';

/** The sections of the navigation, each with the path of its 16 by 16 icon. */
const SECTIONS = [
  ['/', 'Overview', 'M2 2h5v7H2zM9 2h5v4H9zM9 8h5v6H9zM2 11h5v3H2z'],
  ['/problems', 'Problems', 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1'],
  ['/traffic', 'Traffic', 'M1.5 9h2.5l2-6 3.5 10 2-6 1 2h2'],
  ['/groups', 'Groups', 'M2 2h12v12H2zM2 6h12M2 10h12M6 2v12M10 2v12'],
  ['/nodes', 'Nodes', 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1'],
  ['/moves', 'Moves', 'M2 5h11l-2.5-2.5M14 11H3l2.5 2.5'],
  ['/runs', 'Runs', 'M5 2h6q2 0 2 2v7H3V4q0-2 2-2zM3 7h10M5.5 11L4 14M10.5 11l1.5 3'],
  ['/rooms', 'Waiting rooms', 'M4 2h8M4 14h8M5 2v2.5L11 11.5V14M11 2v2.5L5 11.5V14'],
  ['/outbox', 'Outbox', 'M2 3.5h12v9H2zM2 4l6 5 6-5'],
  ['/doctor', 'Doctor', 'M6 2h4v4h4v4h-4v4H6v-4H2V6h4z'],
] as const;

const STYLES = ['uPlot.min.css', 'console.css', 'console-cards.css', 'console-tables.css'];

export interface Frame extends Pick<Page, 'link' | 'path' | 'query'> {
  readonly reading: Reading<ClusterStatus>;
  readonly signOutUrl: string | undefined;
}

export async function renderPage(frame: Frame, { title, lead, body }: Screen): Promise<string> {
  const { link, path, query, reading, signOutUrl } = frame;
  const cluster = reading.value?.view.cluster;
  const problems = reading.value?.problems.filter(needsAttention).length ?? 0;
  const section = `/${path.split('/')[1]}`;
  const links = SECTIONS.map(
    ([to, text, icon]) => html`<li><a href="${link(to)}" aria-current="${to === section ? 'page' : 'false'}">
      <svg viewBox="0 0 16 16" aria-hidden="true"><path d="${icon}"/></svg>${text}
      ${to === '/problems' && problems > 0 && html`<span class="badge">${problems}</span>`}
    </a></li>`,
  );
  const warning = reading.failure ? '(!) ' : problems > 0 && `(${problems}) `;
  const page = await html`<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${warning}${title} - ${cluster && `${cluster.clusterId} - `}railkv console</title>
  <link rel="icon" href="${link('/assets/icon.svg')}">
  ${STYLES.map((name) => html`<link rel="stylesheet" href="${link(`/assets/${name}`)}">`)}
  <script defer src="${link('/assets/uPlot.iife.min.js')}"></script>
  <script type="module" src="${link('/assets/console.js')}"></script>
</head>
<body class="console${reading.failure && ' outdated'}">
  <header class="side">
    <a class="skip" href="#main">Skip to the content</a>
    <a class="brand" href="${link('/')}"><img src="${link('/assets/icon.svg')}" alt="" width="28" height="28"><b>railkv</b> console</a>
    <nav aria-label="Console"><ul>${links}</ul></nav>
    <div class="cluster">
      <p>${cluster && html`Cluster <b>${cluster.clusterId}</b>`}</p>
      ${signOutUrl && html`<form method="post" action="${signOutUrl}"><button>Sign out</button></form>`}
    </div>
  </header>
  <main id="main">
    <div class="heading" data-key="heading">
      <h1>${title}</h1>
      <p>${lead}</p>
      <div class="updates" data-keep>
        <span role="status" data-connection></span>
        <button type="button" class="button" data-pause>Pause</button>
        <a class="button" data-reload href="${link(path, query)}">Refresh</a>
      </div>
    </div>
    ${silence(reading)}${body}
  </main>
</body>
</html>`;
  // Names and messages come from users and nodes. Escaping makes invisible characters visible, such as those that reverse text.
  return escapeControlsInLines(page.toString());
}

function silence({ value, ageMs, failure }: Reading<ClusterStatus>): Content {
  if (failure === undefined) return undefined;
  const { cause, next } = pollProblemOf(failure, value);
  return html`<div class="verdict bad" data-key="silence">
    <p role="alert"><b>The console cannot read the cluster</b></p>
    <p>${value && html`This page shows the last view, which was read ${ago(ageMs)}.`} ${cause}</p>
    ${remedy(next)}
  </div>`;
}
