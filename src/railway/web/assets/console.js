/**
 * Keeps a console page up to date, draws its charts with uPlot, and copies commands. Every page is complete without this script.
 * It fetches the page again and changes only the nodes that differ, so that the focus, a selection and the scroll position stay.
 */

const UPDATE_MS = 2_000;
const FETCH_TIMEOUT_MS = 8_000;

const main = document.querySelector('main');
const connection = document.querySelector('[data-connection]');
let isPaused = false;
let updatedAtMs = performance.now();

const keyOf = (node) => `${node.nodeName} ${node.dataset?.key ?? ''}`;

/** Makes `node` equal to `fresh`. An element with `data-keep` holds state of the browser, such as typed text, and is left alone. */
function patch(node, fresh) {
  if (node.nodeType !== Node.ELEMENT_NODE) {
    if (node.nodeValue !== fresh.nodeValue) node.nodeValue = fresh.nodeValue;
    return;
  }
  if (node.hasAttribute('data-keep') && fresh.hasAttribute('data-keep')) return;
  for (const name of node.getAttributeNames()) if (!fresh.hasAttribute(name)) node.removeAttribute(name);
  for (const { name, value } of fresh.attributes)
    if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  patchChildren(node, fresh);
}

/** Pairs the children by tag and `data-key`, in order. */
function patchChildren(parent, fresh) {
  const unpaired = new Map();
  for (const child of parent.childNodes) {
    if (!unpaired.has(keyOf(child))) unpaired.set(keyOf(child), []);
    unpaired.get(keyOf(child)).push(child);
  }
  const wanted = [...fresh.childNodes].map((next) => {
    const child = unpaired.get(keyOf(next))?.shift();
    if (child !== undefined) patch(child, next);
    return child ?? next;
  });
  for (const child of [...unpaired.values()].flat()) child.remove();
  let cursor = parent.firstChild;
  for (const child of wanted) {
    // An element loses the focus when it is moved, so its siblings are moved around it.
    if (child === cursor || child.contains(document.activeElement)) cursor = child.nextSibling;
    else parent.insertBefore(child, cursor);
  }
}

/** Returns why the page could not be updated, or an empty string. */
async function update() {
  let response;
  let page;
  try {
    response = await fetch(location.href, { signal: AbortSignal.timeout(FETCH_TIMEOUT_MS) });
    page = new DOMParser().parseFromString(await response.text(), 'text/html');
  } catch {
    return 'Not live: the console does not respond';
  }
  if (response.status === 401) return 'Not live: reload the page to sign in';
  if (!page.body.classList.contains('console')) return `Not live: HTTP status ${response.status}`;
  if (isPaused) return '';
  document.title = page.title;
  patch(document.body, page.body);
  updatedAtMs = performance.now();
  drawCharts();
  return '';
}

function showConnection(fault = '') {
  const isOutdated = document.body.classList.contains('outdated');
  const failure = fault || (isOutdated && 'Not live: the console cannot read the cluster');
  const text = isPaused ? 'Paused' : failure || 'Live';
  if (connection.textContent !== text) connection.textContent = text;
  connection.dataset.connection = isPaused ? 'paused' : failure ? 'lost' : 'live';
}

/** Advances the ages while the page is not updated. The format is that of `ago` in src/railway/web/console/parts/elements.ts. */
function showAges() {
  const since = Math.floor((performance.now() - updatedAtMs) / 1_000);
  for (const element of main.querySelectorAll('[data-ago]')) {
    const seconds = Number(element.dataset.ago) + since;
    const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
    const text = `${seconds < 120 ? `${seconds} s` : minutes < 120 ? `${minutes} min` : `${hours} h`} ago`;
    if (element.textContent !== text) element.firstChild.nodeValue = text;
  }
}

async function keepUpdating() {
  try {
    // A hidden tab makes no requests, so that the console polls the cluster less often.
    if (!isPaused && !document.hidden) showConnection(await update());
  } finally {
    setTimeout(keepUpdating, UPDATE_MS);
  }
}

/** The uPlot chart and the latest data of each element with `data-chart`. */
const charts = new Map();

const OUTAGE_LABEL = 'node down';
const { fontFamily } = getComputedStyle(main);
const colour = (name) => getComputedStyle(main).getPropertyValue(`--${name}`).trim();
const timeOfDay = (seconds) => new Date(seconds * 1_000).toLocaleTimeString('en-GB');
const shortNumber = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

function formatValue(value, unit) {
  if (value === null || value === undefined) return '-';
  if (unit !== 'ms') return shortNumber.format(value);
  return value >= 1_000 ? `${shortNumber.format(value / 1_000)} s` : `${shortNumber.format(value)} ms`;
}

function drawCharts() {
  for (const [element, { plot }] of charts) {
    if (element.isConnected) continue;
    plot.destroy();
    charts.delete(element);
  }
  for (const element of main.querySelectorAll('[data-chart]')) {
    const chart = charts.get(element) ?? {};
    charts.set(element, chart);
    chart.data = JSON.parse(element.dataset.chart);
    const points = [chart.data.times, ...chart.data.series.map(({ values }) => values)];
    const holder = element.querySelector('[data-keep]');
    const size = { width: holder.clientWidth, height: holder.clientHeight };
    if (chart.plot === undefined) {
      holder.replaceChildren();
      chart.plot = new uPlot({ ...size, ...plotOptions(chart) }, points, holder);
      continue;
    }
    if (chart.plot.width !== size.width) chart.plot.setSize(size);
    chart.plot.setData(points);
  }
}

function plotOptions(chart) {
  const { unit, series } = chart.data;
  const axis = {
    stroke: () => colour('muted'),
    font: `11px ${fontFamily}`,
    grid: { stroke: () => colour('grid'), width: 1 },
    ticks: { show: false },
  };
  const tooltip = Object.assign(document.createElement('div'), { className: 'tooltip', hidden: true });
  const showTooltip = ({ cursor: { idx, left }, data, over }) => {
    tooltip.hidden = idx === null || idx === undefined;
    if (tooltip.hidden) return;
    const values = series.map(({ label }, at) => `${formatValue(data[at + 1][idx], unit)} ${label}`);
    tooltip.textContent = [timeOfDay(data[0][idx]), ...values].join('\n');
    tooltip.classList.toggle('left', left > over.clientWidth / 2);
  };
  const shadeOutages = (plot) => {
    const { ctx, bbox } = plot;
    const margin = 4 * devicePixelRatio;
    ctx.save();
    Object.assign(ctx, {
      font: `${10 * devicePixelRatio}px ${fontFamily}`,
      textAlign: 'left',
      textBaseline: 'top',
    });
    for (const outage of chart.data.outages) {
      const [from, to] = outage.map((time) => Math.max(bbox.left, plot.valToPos(time, 'x', true)));
      ctx.fillStyle = colour('outage');
      ctx.fillRect(from, bbox.top, to - from, bbox.height);
      ctx.fillStyle = colour('bad');
      if (ctx.measureText(OUTAGE_LABEL).width + 2 * margin < to - from)
        ctx.fillText(OUTAGE_LABEL, from + margin, bbox.top + margin);
    }
    ctx.restore();
  };
  const timeLabels = (_plot, ticks, _axis, _space, step) =>
    ticks.map((time) => timeOfDay(time).slice(0, step < 60 ? 8 : 5));
  return {
    padding: [8, 8, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'traffic' } },
    scales: {
      x: { range: () => [chart.data.from, chart.data.to] },
      y: { range: (_plot, _least, most) => [0, most > 0 ? most * 1.25 : 1] },
    },
    axes: [
      { ...axis, size: 22, gap: 6, space: 70, values: timeLabels },
      {
        ...axis,
        size: unit === 'ms' ? 50 : 36,
        space: 24,
        values: (_plot, ticks) => ticks.map((value) => formatValue(value, unit)),
      },
    ],
    series: [
      {},
      ...series.map(({ name }) => ({
        width: 1.5,
        stroke: () => colour(name),
        fill: () => `${colour(name)}22`,
        // Only a value between two gaps gets a point, because no line would show it.
        points: {
          show: false,
          size: 4,
          fill: () => colour(name),
          filter: (plot, at) => loneValues(plot.data[at]),
        },
      })),
    ],
    hooks: {
      init: [(plot) => plot.over.append(tooltip)],
      setCursor: [showTooltip],
      drawClear: [shadeOutages],
    },
  };
}

const loneValues = (values) =>
  values.flatMap((value, at) =>
    value !== null && (values[at - 1] ?? values[at + 1] ?? null) === null ? at : [],
  );

async function copy(button) {
  const command = button.previousElementSibling;
  try {
    await navigator.clipboard.writeText(command.textContent);
    button.textContent = 'Copied';
  } catch {
    // The browser offers no clipboard, so select the command for Ctrl-C.
    getSelection().selectAllChildren(command);
  }
}

document.addEventListener('click', ({ target }) => {
  if (target.matches('[data-copy]')) void copy(target);
  if (!target.matches('[data-pause]')) return;
  isPaused = !isPaused;
  target.textContent = isPaused ? 'Resume' : 'Pause';
  showConnection();
});

document.documentElement.classList.add('live');
showConnection();
new ResizeObserver(drawCharts).observe(main);
setInterval(showAges, 1_000);
setTimeout(keepUpdating, UPDATE_MS);
