import { HttpFailure } from '../../../http/httpFailure.ts';
import { ChangeRejectedError } from './changeRejectedError.ts';
import { changeServiceMessages } from './changeServiceMessages.ts';

/** Says what to do about a failed read. Waiting does not help if the token was refused. */
export function adviceForFailedRead(error: unknown): string {
  const isDenied = error instanceof HttpFailure && ['forbidden', 'unauthorized'].includes(error.code);
  return isDenied ? changeServiceMessages.checkToken() : changeServiceMessages.retryWhenReachable();
}

/** Returns the rejection of a request that needed to read a cluster. */
export function clusterUnreadable(cluster: string, error: HttpFailure): ChangeRejectedError {
  const cause = changeServiceMessages.clusterUnreadable({ cluster, error: error.message });
  return new ChangeRejectedError(502, 'cluster_unreachable', `${cause} ${adviceForFailedRead(error)}`);
}
