/** Exports the problems that the console's poll finds as Prometheus metrics, so that one alert rule covers all that `railkv status` checks. */
import { Gauge, type Registry } from 'prom-client';
import { PROBLEM_KINDS } from '../../../health/problem.js';
import { needsAttention } from '../../../health/problems.js';
import type { ClusterPoller } from './poller.js';

export function registerProblemMetrics(poller: ClusterPoller, registry: Registry): void {
  const registers = [registry];
  const countByKind = (name: string, help: string, counts: (problem: { readonly kind: string }) => boolean) =>
    new Gauge({
      name,
      help,
      labelNames: ['kind'],
      registers,
      collect() {
        this.reset();
        // Before the first poll succeeds there is no series, because a count of 0 would claim that the cluster is healthy.
        const problems = poller.status.value?.problems;
        if (problems === undefined) return;
        for (const kind of PROBLEM_KINDS) if (counts({ kind })) this.set({ kind }, 0);
        for (const { kind } of problems.filter(counts)) this.inc({ kind });
      },
    });
  countByKind(
    'railkv_problems',
    'Problems that need attention, by kind, as railkv status reports them',
    needsAttention,
  );
  countByKind(
    'railkv_notes',
    'Notes of railkv status, which do not need attention, by kind',
    (each) => !needsAttention(each),
  );
  new Gauge({
    name: 'railkv_status_age_seconds',
    help: 'Time since the last successful poll of the cluster, which is the age of railkv_problems and railkv_notes',
    registers,
    collect() {
      this.set(poller.status.ageMs / 1_000);
    },
  });
}
