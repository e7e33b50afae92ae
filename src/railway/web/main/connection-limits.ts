/** Fits a gateway's sites into its file descriptors, so that browsers cannot take those that it needs to reach the cluster. */
import { fitConnections } from '../../../edge/grpc/descriptors.js';
import { HTTP_CONNECTIONS_MAX } from '../../../edge/http/http-server.js';
import { ACCEPTORS } from './acceptors.js';

/** The share for connections to nodes, services and the identity provider. */
const OUTGOING_SHARE = 1 / 8;
/** The share of the sites' descriptors for each site but the first, which is the shop if there is one. */
const OTHER_SITE_SHARE = 1 / 4;

/**
 * @param wanted The configured connections of each site.
 * @param limit The process's limit of file descriptors.
 */
export function siteConnections(
  wanted: number,
  sites: number,
  limit: number,
): { first: number; other: number } {
  const all = fitConnections(
    wanted * sites,
    limit,
    limit * OUTGOING_SHARE + HTTP_CONNECTIONS_MAX + ACCEPTORS,
  );
  if (all === wanted * sites) return { first: wanted, other: wanted };
  const other = Math.min(wanted, Math.ceil(all * OTHER_SITE_SHARE));
  return { first: Math.min(wanted, Math.max(1, all - other * (sites - 1))), other };
}
