/** Renders a run's results as one self-contained HTML page with plots. */
import { spreadOf } from '../statistics.js';
import type { Figures, WorkFigures } from './run.js';
import { ratioTo, shownSpread } from './table.js';

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  /** The machine's load average at the end of the run. */
  readonly load: number;
}

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

const ROW = 30;
const LEFT = 250;
const WIDTH = 420;
const RIGHT = 280;

/** Plots one bar for each way of running the workload. The bar is the median, and a line spans the lowest to the highest round. */
function plot(figures: WorkFigures): string {
  const { work, ways } = figures;
  const spreads = ways.map(({ turns }) => spreadOf(turns.map((turn) => turn[work.by])));
  const most = Math.max(...spreads.map(({ highest }) => highest));
  const at = (value: number): string => (LEFT + (value / most) * WIDTH).toFixed(1);
  const show = (value: number): string =>
    work.by === 'p50Ms' ? `${value.toFixed(2)} ms` : Math.round(value).toLocaleString('en-US');
  const rows = ways.map((way, i) => {
    const { median, lowest, highest } = spreads[i]!;
    const middle = i * ROW + ROW / 2;
    const ratio = ratioTo(figures, way);
    const beside =
      ratio === undefined ? '' : `, railkv x${shownSpread(ratio, (number) => number.toFixed(2))}`;
    return `<text x="${LEFT - 8}" y="${middle + 4}" text-anchor="end">${escaped(way.name)}</text>
<rect x="${LEFT}" y="${middle - 9}" width="${((median / most) * WIDTH).toFixed(1)}" height="18" class="${i === 0 ? 'own' : 'other'}"/>
<path d="M${at(lowest)} ${middle}H${at(highest)}"/>
<text x="${Number(at(highest)) + 8}" y="${middle + 4}">${show(median)}${beside}</text>`;
  });
  const unit = work.by === 'p50Ms' ? 'half of all wait no longer than this' : 'a second';
  return `<h2>${escaped(work.title)}</h2><p>${unit}</p>
<svg viewBox="0 0 ${LEFT + WIDTH + RIGHT} ${ways.length * ROW}" role="img" aria-label="${escaped(work.title)}">
${rows.join('\n')}
</svg>`;
}

export function page(figures: Figures, { cpu, cores, load }: Machine): string {
  const systems = figures.systems.map(
    ({ name, version, memoryMb }) =>
      `<tr><td>${escaped(name)}<td>${escaped(version)}<td>${memoryMb.map((mb) => Math.round(mb)).join(', ')}`,
  );
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>railkv beside other systems</title>
<style>
:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif }
body { max-width: 56rem; margin: 2rem auto; padding: 0 1rem }
h2 { margin: 2rem 0 0; font-size: 1.1rem }
p { margin: 0 0 .5rem; opacity: .75 }
svg { width: 100%; font-size: 13px; fill: currentColor }
.own { fill: #1a7f5a } .other { fill: #8a93a3 }
path { stroke: currentColor; stroke-width: 1.5 }
td, th { padding: .2rem 1rem .2rem 0; text-align: left }
</style>
<h1>railkv beside other systems</h1>
<p>Three nodes each, a sale on the disks of a quorum before it is answered. All servers and those who make the load share ${cores} cores (${escaped(cpu)}), load ${load.toFixed(1)} in the end. Bars are medians, lines go from the lowest to the highest turn.</p>
${figures.works
  .filter(({ ways }) => ways.length > 0)
  .map(plot)
  .join('\n')}
<h2>Systems</h2>
<table><tr><th>system<th>version<th>memory of each node in the end, MB${systems.join('')}</table>
${figures.skipped.map((each) => `<p>Left out: ${escaped(each)}</p>`).join('\n')}
</html>
`;
}
