import type { Finding, StaleReason } from '../../ha/checks/finding.ts';
import type { ClusterContext } from '../model/clusterContext.ts';
import type { EvaluationErrors } from '../model/evaluationErrors.ts';
import type { Health } from '../model/health.ts';
import type { TrackedDepartures } from '../model/nodeDepartures.ts';
import type { NodeOutage, NodeShutdown } from '../model/nodeOutages.ts';
import type { RelatedRecordLookup } from '../model/relatedRecordLookup.ts';
import type { FailureTolerance } from '../states/failureTolerance.ts';
import type { AdvisoryChecks } from './advisories/advisory.ts';

/** The part of the fleet model that the alarm rules read. */
export interface AlarmSource extends RelatedRecordLookup {
  readonly errors: EvaluationErrors;
  clusterIdOf(id: string): string | undefined;
  context(clusterId: string, nowMs?: number): ClusterContext | undefined;
  staleReason(clusterId: string): StaleReason | null;
  findings(clusterId: string): readonly Finding[] | undefined;
  failureTolerance(clusterId: string): FailureTolerance | undefined;
  advisoryChecks(clusterId: string): AdvisoryChecks | undefined;
  health(id: string): Health | undefined;
  outageOf(nodeId: string): NodeOutage | undefined;
  nodeShutdown(nodeId: string): NodeShutdown | undefined;
  departuresOf(nodeId: string): TrackedDepartures | undefined;
  /** Returns the names of the offline nodes. */
  offlineNodes(clusterId: string): string[];
}
