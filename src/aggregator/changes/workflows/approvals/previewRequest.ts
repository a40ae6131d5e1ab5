import { guestLabel } from '../../../../contract/guestName.ts';
import type { RequestPreview } from '../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { describeAction } from './actionEffects.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { toWireTarget } from './approvalRequestView.ts';
import { checkNewRequest } from './createRequest.ts';
import { guestUnreadable } from './liveGuests.ts';
import { readLastBackup } from './readLastBackup.ts';
import { requestFindings } from './volumeGuard.ts';

/** Runs the checks of a new request and lists what it would destroy. It stores nothing and does not tag the guest. */
export async function previewRequest(
  ...[options, cluster, actor, request]: Parameters<typeof checkNewRequest>
): Promise<RequestPreview> {
  const { action, live, target, volumeUse } = await checkNewRequest(options, cluster, actor, request);
  const guest = { cluster: cluster.key, vmid: request.vmid, kind: request.kind };
  const subject = { ...guest, node: live.node, target };
  const [effects, lastBackup, blocker] = await Promise.all([
    options.guests.sideEffects(action, subject, live, cluster),
    readLastBackup(new ClusterProbe(cluster.api), subject, live.snapshot.config),
    live.lock === null
      ? action.blocker(subject, live, cluster)
      : {
          code: 'guest_locked',
          message: approvalRequestMessages.guestLocked({
            cluster: cluster.key,
            guest: guestLabel(guest),
            lock: live.lock,
          }),
        },
  ]).catch((error: unknown) => {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, guest, error) : error;
  });
  const findings = requestFindings(volumeUse, cluster);
  const obstacle = firstBlocker(findings) ?? blocker;
  const described = describeAction(action, subject, live, { volumes: findings, effects, lastBackup });
  return {
    ...guest,
    ...toWireTarget(target),
    action: action.name,
    name: live.snapshot.name,
    metadata_snapshot: live.snapshot,
    side_effects: described.sideEffects,
    ranked_findings: described.findings,
    last_backup: lastBackup,
    blocker: obstacle && { code: obstacle.code, message: obstacle.message },
  };
}
