/** Puts the costs of the two sizes and of the peer into one row for each feature and interface, with the worst gaps first. */
import { markdown, whole } from '../markdown.js';
import type { Cost } from './meter.js';

/** The CPU of a process is counted in steps of 10 ms, so a smaller cost gives no ratio. */
const RESOLUTION_MS = 10;
const PEER_RATIO_MAX = 2;

export interface Row extends Pick<Cost, 'feature' | 'via'> {
  readonly small: Cost;
  readonly large: Cost;
  readonly peerMs: number | undefined;
  /** The large input's CPU divided by the small one's, and the servers' CPU divided by the peer's. */
  readonly growth: number;
  readonly peerRatio: number | undefined;
  /** Above 1, the row grows faster than its input, or costs more than twice as much as the peer. */
  readonly gap: number;
}

const totalOf = ({ serversMs, clientMs }: Cost): number => Math.max(RESOLUTION_MS, serversMs + clientMs);

/** @param factor The size of the large input. */
export function rowsOf(smalls: readonly Cost[], larges: readonly Cost[], factor: number): Row[] {
  const rows = larges.flatMap((large): Row[] => {
    const { feature, via } = large;
    const small = smalls.find((each) => each.feature === feature && each.via === via);
    if (small === undefined || via === 'etcd') return [];
    const peerMs = larges.find(
      (each) => each.feature === feature && each.via === 'etcd' && !each.error,
    )?.serversMs;
    const peerRatio = peerMs === undefined ? undefined : large.serversMs / Math.max(RESOLUTION_MS, peerMs);
    const growth = totalOf(large) / totalOf(small);
    const gap = Math.max(growth / factor, (peerRatio ?? 0) / PEER_RATIO_MAX);
    return [{ feature, via, small, large, peerMs, growth, peerRatio, gap }];
  });
  return rows.sort((a, b) => b.gap - a.gap);
}

export function tableOf(rows: readonly Row[]): string {
  const shown = ({ serversMs, clientMs, error }: Cost): string =>
    error === undefined ? `${whole(serversMs)} + ${whole(clientMs)}` : 'FAILED';
  return markdown([
    [
      'feature',
      'through',
      'small: servers + client, ms',
      'large',
      'growth',
      "etcd's servers",
      'ratio',
      'gap',
    ],
    ...rows.map(({ feature, via, small, large, peerMs, growth, peerRatio, gap }) => [
      ...[feature, via, shown(small), shown(large), growth.toFixed(1)],
      ...[peerMs === undefined ? '' : whole(peerMs), peerRatio?.toFixed(1) ?? '', gap > 1 ? 'yes' : ''],
    ]),
  ]);
}
