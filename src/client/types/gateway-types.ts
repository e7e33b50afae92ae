/** Types of the reports that gateways send to the nodes. */
import type { CredentialReport } from '../../env/credential-report.js';
import type { WithdrawalSummary } from '../../proto/withdrawal-summary.js';

/** What a gateway reports about its credentials. */
export interface GatewayReport {
  /** The host name of its machine, a slash, and the address of its metrics. */
  readonly name: string;
  /** Its certificates, and the credential files that it could not use in full. */
  readonly credentials: CredentialReport;
  /** The list of withdrawn holders that it uses. Absent if the cluster does not use TLS. */
  readonly withdrawn?: WithdrawalSummary | undefined;
}

/** The latest report of a gateway at one node. */
export interface ReportedGateway extends GatewayReport {
  /** The caller that sent the report. */
  readonly caller: string;
  /** The time since the report arrived, in milliseconds. */
  readonly ageMs: number;
}
