import type { ClusterList } from '../collector.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { type ClusterAnswer, failureOf } from './askClusters.ts';
import { ReplyError } from './replyError.ts';

type QueriedCluster = Pick<ClusterAnswer<ClusterList>, 'reader' | 'clusterName'>;

/** Returns a 502 that names the unreachable clusters and their errors. */
export function outage(silent: readonly { readonly from: QueriedCluster; readonly why: string }[]): ReplyError {
  const reported = silent.map(({ from, why }) => ({ name: nameOf(from), why }));
  return ReplyError.application(
    502,
    apiErrorMessages.clustersUnreachable({ clusters: reported.map(({ name }) => name).join(', ') }),
    reported.map(({ name, why }) => `${name}: ${why}`).join('; '),
  );
}

/**
 * Rejects a request if no cluster could be read, as proxbox-api does. The NetBox plugin queries one endpoint at a
 * time and deletes every node that a successful response lacks.
 */
export function rejectIfAllFailed<List extends ClusterList>(
  answers: readonly ClusterAnswer<List>[],
  list: NoInfer<List>,
): void {
  const silent = answers.flatMap((from) => {
    const failure = failureOf(from.results[list]);
    return failure === null ? [] : [{ from, why: failure.message }];
  });
  if (silent.length > 0 && silent.length === answers.length) throw outage(silent);
}

/** Returns the configured name, followed by the Proxmox name if that differs. */
function nameOf({ reader, clusterName }: QueriedCluster): string {
  return reader.key === clusterName ? reader.key : `${reader.key} (${clusterName})`;
}
