import { plainText } from '../../base/text.ts';
import type { RequestSubject } from '../../contract/intent/approvalRequest.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { changeTextMessages } from './changeTextMessages.ts';
import { formatGuestLabel } from './planText.ts';

/** Formats the guest or storage of an approval request: "VM 105 (db-01) on prod". */
export function requestGuestLabel(request: RequestSubject): string {
  const guest = formatGuestLabel(request.confirmation ?? request);
  return request.cluster === null
    ? guest
    : changeTextMessages.guestOnCluster({ guest, cluster: plainText(request.cluster, 60) });
}

/**
 * Replaces the cluster key of a request with its display name. The result is for display only and must not be sent to
 * a server.
 */
export function withClusterDisplayName<Request extends RequestSubject>(
  model: FleetModel,
  connectionId: string,
  request: Request,
): Request {
  const { cluster } = request;
  return cluster === null ? request : { ...request, cluster: clusterNameByKey(model, connectionId, cluster) };
}
