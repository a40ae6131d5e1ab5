import type { FastifyRequest } from 'fastify';
import type { RemedyAttempts } from '../../alarms/engine/remedyAttempts.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { IntentActor } from '../../changes/facts/intentActor.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { isPluginKey } from '../../identity/apiKeys.ts';
import { requireRouteScope } from '../access/clusterScope.ts';
import type { ActorOf } from '../access/requestActor.ts';
import { whileCallerWaits } from '../callerSignal.ts';
import { ReplyError } from '../replyError.ts';
import { identityOf } from './identityRoutes.ts';

/** What the routes of the write API share: the cluster and the caller of a request, and the response to a rejection. */

export interface ChangeRoutesOptions {
  readonly intent: IntentService;
  readonly actorOf: ActorOf;
  /** Learns which remedies change nothing. */
  readonly attempts?: RemedyAttempts | undefined;
}

export type ClusterSelector = Parameters<IntentService['resolveCluster']>[0];

/** Finds the cluster of a request. For a costly route, its API stops reading when the caller disconnects. */
export function resolveCluster(
  intent: Pick<IntentService, 'resolveCluster'>,
  selector: ClusterSelector,
  request: FastifyRequest,
): IntentCluster {
  const cluster = intent.resolveCluster(selector, identityOf(request));
  if (request.callerSignal === null) return cluster;
  return { ...cluster, api: { ...cluster.api, get: whileCallerWaits(request, cluster.api.get) } };
}

/** Returns functions that find the cluster of a request among those that its caller can access. */
export function createClusterResolver({ intent, actorOf }: ChangeRoutesOptions) {
  const clusterOf = (selector: ClusterSelector, request: FastifyRequest): IntentCluster =>
    resolveCluster(intent, selector, request);
  const clusterAndActor = (
    selector: ClusterSelector,
    request: FastifyRequest,
  ): [IntentCluster, IntentActor] => {
    const cluster = clusterOf(selector, request);
    return [cluster, actorOf(request, cluster.key)];
  };
  return { clusterOf, clusterAndActor };
}

/** Wraps a handler, so that a rejected change becomes its response. */
export function translateErrors<Input, Result>(
  handler: (input: Input, request: FastifyRequest) => Promise<Result>,
): (input: Input, request: FastifyRequest) => Promise<Result> {
  return async (input, request) => {
    try {
      return await handler(input, request);
    } catch (error) {
      throw error instanceof ChangeRejectedError ? toReplyError(error) : error;
    }
  };
}

/** Whether the NetBox plugin sent a request. Rejects a cluster-limited key, because a change may affect any cluster. */
export function isFromPlugin(request: FastifyRequest): boolean {
  const identity = identityOf(request);
  if (!isPluginKey(identity)) return false;
  requireRouteScope(identity, 'fleet');
  return true;
}

/** Converts a rejected write to its response: `{reason, detail}` and any extra fields. */
export function toReplyError(rejection: ChangeRejectedError): ReplyError {
  return ReplyError.rejection(rejection.status, rejection.reason, rejection.detail, rejection.extra);
}
