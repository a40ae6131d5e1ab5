import type { Finding } from '../../ha/checks/finding.ts';
import type { ClusterContext, LastKnownReason } from '../model/clusterContext.ts';
import type { JoinedRecords } from '../model/joinedRecords.ts';
import type { Judgement } from '../model/judgement.ts';
import type { NodeLoss } from '../model/nodeLosses.ts';
import type { Survival } from '../states/survival.ts';

/** As much of the fleet model as alarms are made from. */
export interface AlarmSource extends JoinedRecords {
  clusterIdOf(id: string): string | undefined;
  context(clusterId: string, nowMs?: number): ClusterContext | undefined;
  lastKnown(clusterId: string): LastKnownReason;
  findings(clusterId: string): readonly Finding[] | undefined;
  survival(clusterId: string): Survival | undefined;
  judgement(id: string): Judgement | undefined;
  lossOf(nodeId: string): NodeLoss | undefined;
  /** Names of the nodes that are lost. */
  lostNodes(clusterId: string): string[];
}
