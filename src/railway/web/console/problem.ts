/** Maps a failed read to what the console shows for it: its cause, its HTTP status and the operator's next step. */
import type { RailkvError } from '../../../client/index.js';
import { startStep } from '../../../health/processes/jobs.js';
import type { ClusterStatus } from '../../../health/status.js';
import { describeStep, NO_NODE_RESPONDS } from '../../../health/step.js';
import { outageOf } from '../http/outages.js';

export interface Problem {
  readonly cause: string;
  readonly status: 400 | 404 | 503;
  /** Its clauses are separated by semicolons, like those of every remedy. */
  readonly next: string;
}

export function problemOf(error: RailkvError): Problem {
  const { reason, message } = error;
  const problem = (cause: string, next: string, status: Problem['status'] = 503): Problem => ({
    cause: `${cause}: ${message}`,
    status,
    next,
  });
  switch (outageOf(error)) {
    case 'service':
      return problem('A service is unavailable', 'find out which one: railkv status');
    case 'cluster':
      return problem('The cluster is unavailable', 'find out why: railkv status');
    case 'busy':
    case 'rate':
      return problem('The cluster is busy', 'wait a few seconds, and watch its load: railkv top');
    case undefined:
      if (reason === 'INVALID_REQUEST') return problem('The request is invalid', 'check the address', 400);
      if (reason.endsWith('_NOT_FOUND')) return problem('This does not exist', 'check the address', 404);
      return problem(
        'The cluster has refused the console',
        'check the certificate in web.consoleCert, and the log of railkv web',
      );
  }
}

/** The problem of a failed poll of the status, which any one node can answer. The last status names the nodes to start. */
export function pollProblemOf(error: RailkvError, last: ClusterStatus | undefined): Problem {
  if (outageOf(error) !== 'cluster') return problemOf(error);
  const nodes = last?.view.nodes ?? [];
  const step =
    nodes.length > 0
      ? startStep(
          nodes.map(({ node }) => node.nodeId),
          nodes,
        )
      : NO_NODE_RESPONDS;
  return { ...problemOf(error), next: describeStep(step) };
}
