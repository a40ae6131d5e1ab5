import type { ClusterList } from '../../collect/collector.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { type ClusterResponse, failureOf } from '../queryClusters.ts';
import { ReplyError } from '../replyError.ts';

/** Builds the 502 response for requests that fail because clusters are unreachable. */

type QueriedCluster = Pick<ClusterResponse<ClusterList>, 'reader' | 'clusterName'>;

/** Returns a 502 that names the unreachable clusters and their errors. */
export function unreachableError(
  failures: readonly { readonly response: QueriedCluster; readonly reason: string }[],
): ReplyError {
  const entries = failures.map(({ response, reason }) => ({ name: nameOf(response), reason }));
  return ReplyError.application(
    502,
    apiErrorMessages.clustersUnreachable({ clusters: entries.map(({ name }) => name).join(', ') }),
    entries.map(({ name, reason }) => `${name}: ${reason}`).join('; '),
  );
}

/**
 * Rejects a request if no cluster could be read, as proxbox-api does. The NetBox plugin queries one endpoint at a
 * time and deletes every node that a successful response lacks.
 */
export function rejectIfAllFailed<List extends ClusterList>(
  responses: readonly ClusterResponse<List>[],
  list: NoInfer<List>,
): void {
  const failures = responses.flatMap((response) => {
    const failure = failureOf(response.results[list]);
    return failure === null ? [] : [{ response, reason: failure.message }];
  });
  if (failures.length > 0 && failures.length === responses.length) throw unreachableError(failures);
}

/** Returns the configured name, followed by the Proxmox name if that differs. */
function nameOf({ reader, clusterName }: QueriedCluster): string {
  return reader.key === clusterName ? reader.key : `${reader.key} (${clusterName})`;
}
