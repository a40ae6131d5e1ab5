import { plainText } from '../../base/text.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/** "prod/vm 105 db-01". */
export function guestLabel(request: DeletionRequest): string {
  const name = plainText(request.name ?? '', 60);
  const kind = request.kind === 'lxc' ? 'ct' : 'vm';
  return `${plainText(request.cluster ?? '', 60)}/${kind} ${request.vmid}${name === '' ? '' : ` ${name}`}`;
}

/** A request whose cluster is named as everywhere on screen. For words only: no server knows the cluster by that name. */
export function asShown(model: FleetModel, connectionId: string, request: DeletionRequest): DeletionRequest {
  const { cluster } = request;
  return cluster === null ? request : { ...request, cluster: clusterNameByKey(model, connectionId, cluster) };
}
