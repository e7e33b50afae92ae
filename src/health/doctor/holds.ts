/** Checks that holds (temporary seat reservations) expire at their deadline. Each group's leader expires them with a timer. */
import type { Examination } from './examination.js';
import type { Finding } from './finding.js';

/** The grace period after a deadline, because a busy node can be slow to apply and checkpoint the log entry that expires a hold. */
const LATE_MS = 30_000;

export function checkHolds({ view }: Examination): Finding[] {
  return view.groups.flatMap(({ group, holds, leader }) => {
    if (leader === undefined) return [];
    const clock = view.nodes.find(({ node }) => node.nodeId === leader.nodeId)?.status?.wallClockMs ?? 0;
    const deadline = leader.status.nextDeadlineMs;
    const lateMs = clock - deadline;
    if (deadline === 0 || lateMs <= LATE_MS) return [];
    return [
      {
        kind: 'holds-expired' as const,
        subject: `group ${group}`,
        message: `group ${group} (${holds}) has not released holds that expired ${Math.round(lateMs / 1_000)} s ago`,
        next: `transfer leadership to another node, which will release them: railkv group transfer-leader ${group}`,
      },
    ];
  });
}
