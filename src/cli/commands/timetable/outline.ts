/** Summarises what an import would publish. The summary is the output of --dry-run, and is also printed before a real import. */

import { formatFinding, sampleOf } from '../../../railway/timetable/finding.js';
import { groupBy } from '../../../railway/timetable/group-by.js';
import { layoutAdvice } from '../../../railway/timetable/layout/layout-file.js';
import type { TimetablePlan } from '../../../railway/timetable/timetable-plan.js';
import { escapeControls } from '../../../text/escape.js';
import { plural } from '../../../text/format.js';
import type { Result } from '../../invocation.js';
import type { Json } from '../../output/json.js';

const FINDINGS_SHOWN = 10;
const CITIES_SHOWN = 20;

export function renderOutline(plan: TimetablePlan): string {
  const first = plan.dates[0];
  const last = plan.dates.at(-1);
  const span = first === undefined || last === undefined ? 'no dates' : `${first.date} to ${last.date}`;
  const origin =
    first === undefined || first.feedDate === first.date ? '' : ` (the feed's ${first.feedDate} and on)`;
  const refusals = plan.refused.map(({ reason, count, examples }) => {
    const [example] = examples;
    const where =
      example === undefined
        ? ''
        : `, for example ${example.line} ${example.train} ${example.date} (${example.file}:${example.fileLine}): ${example.message}`;
    return `  left out ${count}: ${escapeControls(`${reason}${where}`)}\n`;
  });
  const findings = sampleOf(plan.findings, FINDINGS_SHOWN).map(
    (finding) => `  ${finding.severity}: ${formatFinding(finding)}\n`,
  );
  const more = countFindings(plan) - findings.length;
  return [
    `${plural(plan.runCount, 'run')} on ${plural(plan.lines.length, 'line')}, ${span}${origin}, times in ${plan.timezone}\n`,
    ...refusals,
    plan.runCount > 0 && plan.refused.some(({ reason }) => reason === 'NO_LAYOUT')
      ? `  ${layoutAdvice()}\n`
      : '',
    ...findings,
    more > 0
      ? `  and ${more} more findings (in all: ${[...plan.findingCounts].map(([code, count]) => `${count} ${code}`).join(', ')}): -o json lists them\n`
      : '',
    plan.ignoredFiles.length > 0 ? `  ignored files: ${plan.ignoredFiles.join(', ')}\n` : '',
    plan.transfers ? `  ${plural(plan.transfers.length, 'transfer')} read from transfers.txt\n` : '',
    renderCities(plan),
  ].join('');
}

/** Returns the error and the next step for a GTFS feed whose runs (trains on a date) were all rejected. */
export function nothingToPublish(plan: TimetablePlan): Pick<Result, 'aside' | 'next'> {
  const [most] = plan.refused;
  const next =
    most?.reason === 'NO_LAYOUT' ? layoutAdvice() : 'correct the problems listed above, and import again';
  const aside = `error: nothing to publish: ${plural(plan.refusedCount, 'run')} left out${most === undefined ? '' : `, ${most.count} for ${most.reason}`}\n`;
  return { aside, next };
}

export function outlineJson(plan: TimetablePlan) {
  return {
    timezone: plan.timezone,
    lines: plan.lines.length,
    runs: plan.runCount,
    dates: plan.dates.map((date) => ({ ...date })),
    leftOut: plan.refusedCount,
    leftOutBy: plan.refused.map(({ reason, count, examples }) => ({
      reason,
      count,
      examples: examples.map((example) => ({ ...example })),
    })),
    findings: Object.fromEntries(plan.findingCounts),
    warnings: plan.findings.map(({ code, file, line, message }) => ({ code, file, line, message })),
    ignoredFiles: [...plan.ignoredFiles],
    transfers: plan.transfers?.length ?? 0,
    cities: citiesOf(plan),
  } satisfies Json;
}

function countFindings(plan: TimetablePlan): number {
  return plan.findingCounts.values().reduce((sum, count) => sum + count, 0);
}

/** Returns the cities in which the plan's trains call at several stations, the largest first. */
function citiesOf({ lines }: TimetablePlan): { name: string; listed: boolean; stations: string[] }[] {
  const served = new Map(lines.flatMap(({ stations }) => stations.map((each) => [each.code, each] as const)));
  return [...groupBy(served.values(), ({ city }) => (city === undefined ? [] : [city])).values()]
    .filter(({ length }) => length > 1)
    .sort((a, b) => b.length - a.length)
    .map((stations) => ({
      name: stations[0]?.cityNames?.[0] ?? '',
      listed: stations[0]?.cityListed === true,
      stations: stations.map(({ name }) => name),
    }));
}

function renderCities(plan: TimetablePlan): string {
  const cities = citiesOf(plan);
  const shown = cities
    .slice(0, CITIES_SHOWN)
    .map(
      ({ name, listed, stations }) =>
        `  ${listed ? 'listed' : 'guessed'} city ${name}: ${stations.join(', ')}\n`,
    );
  const more = cities.length - shown.length;
  return shown.join('') + (more > 0 ? `  and ${more} more: -o json lists all cities\n` : '');
}
