/** Runs promtool, and reads the alert rules and the dashboard of deploy/. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { projectRoot } from '../cluster/project-root.js';
import { lacksProgram } from '../prerequisites.js';

/** True if the tests that need promtool are to be skipped. It is never true in CI, where they fail instead. */
export const lacksPromtool = lacksProgram('promtool --version');

/** @throws Error with promtool's output, if it exits with a status other than 0. */
export function promtool(args: readonly string[], input?: string): string {
  return execFileSync('promtool', args, { cwd: projectRoot, encoding: 'utf8', stdio: 'pipe', input });
}

export const readDeployed = (name: string): string => readFileSync(join(projectRoot, 'deploy', name), 'utf8');

export interface Alert {
  readonly alert: string;
  readonly expr: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string; readonly remedy: string };
}

export interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly gridPos: Readonly<Record<'x' | 'y' | 'w' | 'h', number>>;
  readonly targets?: readonly {
    readonly expr: string;
    readonly legendFormat: string;
    readonly instant?: boolean;
  }[];
}

export const ALERTS = (parse(readDeployed('alerts.yaml')) as { groups: { rules: Alert[] }[] }).groups.flatMap(
  ({ rules }) => rules,
);
export const PANELS = (JSON.parse(readDeployed('grafana.json')) as { panels: Panel[] }).panels;

/** The dashboard's queries as Grafana sends them to Prometheus. */
export const QUERIES = PANELS.flatMap(({ targets = [] }) => targets).map((target) => ({
  ...target,
  expr: target.expr.replaceAll('$__rate_interval', '4m'),
}));

/** Returns the metrics that a PromQL expression selects, and the labels by which it matches or groups them. */
export function namesIn(expr: string): { readonly metrics: string[]; readonly labels: string[] } {
  const withoutValues = expr.replace(/"[^"]*"|\[\w+\]/g, '');
  const lists = /\{[^}]*\}|\b(?:by|without|on|ignoring) \([^)]*\)/g;
  const words = (text: string): string[] => text.match(/\b[a-z_]\w*\b(?! *\()/gi) ?? [];
  return {
    metrics: words(withoutValues.replace(lists, ' ').replace(/\b(and|or|unless)\b/g, '')),
    labels: (withoutValues.match(lists) ?? []).flatMap(words),
  };
}
