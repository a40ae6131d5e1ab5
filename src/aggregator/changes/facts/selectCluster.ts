import { type ClusterLimit, canAccessCluster } from '../../../contract/access/clusterLimit.ts';
import { ChangeRejectedError } from './changeRejectedError.ts';
import { changeServiceMessages } from './changeServiceMessages.ts';
import type { IntentCluster } from './clusterAccess.ts';

export interface ClusterSelector {
  readonly cluster?: string | undefined;
  readonly endpoint_id?: number | undefined;
}

/** Finds a cluster among those that a caller can access. Throws a 403 {@link ChangeRejectedError}. */
export function selectCluster(
  all: readonly IntentCluster[],
  selector: ClusterSelector,
  limit: ClusterLimit,
): IntentCluster {
  const clusters = all.filter(({ key }) => canAccessCluster(limit, key));
  if (selector.cluster === undefined && selector.endpoint_id === undefined)
    throw new ChangeRejectedError(403, 'endpoint_id_required', changeServiceMessages.clusterRequired());
  const found = clusters.find(
    ({ key, endpointIds }) =>
      (selector.cluster === undefined || key === selector.cluster) &&
      (selector.endpoint_id === undefined || endpointIds.includes(selector.endpoint_id)),
  );
  if (found !== undefined) return found;
  const available = clusters.map(({ key }) => key).join(', ');
  throw new ChangeRejectedError(
    403,
    'endpoint_not_found',
    selector.cluster === undefined
      ? changeServiceMessages.endpointUnknown({ id: String(selector.endpoint_id), available })
      : changeServiceMessages.clusterUnknown({ cluster: selector.cluster, available }),
  );
}
