import type { FastifyRequest } from 'fastify';
import { canAccessCluster } from '../../../contract/clusterLimit.ts';
import type {
  ApprovalRequest,
  ConfirmedTarget,
  RequestExecution,
} from '../../../contract/intent/approvalRequest.ts';
import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { ApplyRequest, IntentRun } from '../../../contract/intent/run.ts';
import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import { pluginRoutes } from '../../../contract/plugin/pluginRoutes.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import { toWireApprovalRequest } from '../../changes/approvals/approvalRequestView.ts';
import { ChangeRejectedError } from '../../changes/changeRejectedError.ts';
import type { IntentCluster } from '../../changes/clusterAccess.ts';
import type { IntentActor } from '../../changes/intentActor.ts';
import type { IntentService } from '../../changes/intentService.ts';
import { normalizeNetBoxDiff } from '../../changes/normalizeNetBoxDiff.ts';
import { defaultConcurrency } from '../../changes/operations/concurrency.ts';
import { diffsHash } from '../../changes/plan/planHash.ts';
import { requireRunPermissions } from '../../changes/runPermissions.ts';
import { toWireRun } from '../../changes/runs/runView.ts';
import { isPluginKey } from '../../identity/apiKeys.ts';
import type { ApprovalRequestRecord } from '../../store/repositories/approvalRequestRepository.ts';
import { requireRouteScope } from '../access/clusterScope.ts';
import type { ActorOf } from '../access/requestActor.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { registerCompatOperationRoutes } from '../compat/compatOperationRoutes.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import type { RunEventStreams } from '../stream/runEventStreams.ts';
import { identityOf } from './identityRoutes.ts';

/** The HTTP handlers of the write API: plans, runs, operations and approval requests. */

/** Handles requests from the NetBox plugin, which identify guests by their NetBox IDs. */
interface PluginChanges {
  plan(diffs: readonly IntentDiff[], branchId: number | null, actor: IntentActor): Promise<PlanReply>;
  apply(request: ApplyRequest, shouldWait: boolean, actor: IntentActor): Promise<IntentRun>;
  clusterOfOperation(endpointId: number, vmid: number): Promise<IntentCluster>;
}

/** Handles the deletions that users requested in NetBox. */
interface NetBoxDeletions {
  execute(netboxId: number, target: ConfirmedTarget, actor: IntentActor): Promise<RequestExecution>;
  markPending(target: ConfirmedTarget, actor: IntentActor): Promise<number>;
  withdraw(target: ConfirmedTarget, actor: IntentActor): Promise<number | null>;
}

export interface IntentRoutesOptions {
  readonly intent: IntentService;
  readonly streams: RunEventStreams;
  /** Returns the current records of a cluster, or `null` if it has none. */
  readonly readSnapshot: (clusterKey: string, node: string) => Promise<ClusterSnapshot | null>;
  readonly actorOf: ActorOf;
  /** Handles the changes that the NetBox plugin sends. Omit it if there is no plugin support. */
  readonly pluginChanges?: PluginChanges | undefined;
  /** Handles the deletions that were requested in NetBox, which have NetBox's request IDs. */
  readonly pluginDeletions?: NetBoxDeletions | undefined;
}

type ClusterSelector = Parameters<IntentService['resolveCluster']>[0];

const defaultLimit = 50;

/** The maximum time that a synchronous apply waits. A Proxmox task can take hours. */
const maxApplyWaitMs = 120_000;

/**
 * Registers the routes for plans, runs, operations and approval requests. The services check the permissions for
 * writes.
 */
export function registerIntentRoutes(registrar: RouteRegistrar, options: IntentRoutesOptions): void {
  const { intent, streams, actorOf } = options;
  const clusterOf = (selector: ClusterSelector, request: FastifyRequest): IntentCluster =>
    intent.resolveCluster(selector, identityOf(request));
  const clusterAndActor = (
    selector: ClusterSelector,
    request: FastifyRequest,
  ): [IntentCluster, IntentActor] => {
    const cluster = clusterOf(selector, request);
    return [cluster, actorOf(request, cluster.key)];
  };
  /** Returns the plugin's handler for a request from the NetBox plugin, unless the request selects its cluster by key. */
  const findPluginHandler = (
    selector: ClusterSelector,
    request: FastifyRequest,
  ): PluginChanges | undefined =>
    (selector.endpoint_id !== undefined || selector.cluster === undefined) && isFromPlugin(request)
      ? options.pluginChanges
      : undefined;
  const findRequest = (id: number, request: FastifyRequest): Promise<ApprovalRequestRecord> =>
    intent.approvals.find(id, identityOf(request));
  const normalizedDiffs = ({ diffs }: { readonly diffs: readonly IntentDiff[] }, request: FastifyRequest) =>
    isPluginKey(identityOf(request)) ? diffs.map(normalizeNetBoxDiff) : diffs;
  const toWire = async (record: ApprovalRequestRecord, request: FastifyRequest): Promise<ApprovalRequest> =>
    toWireApprovalRequest(record, await intent.store.approvalRequests.history(record.id), {
      actor: actorOf(request, record.cluster),
      settings: await intent.settings(),
      cluster: intent.clusterOf(record.cluster),
    });

  registrar.route(
    intentRoutes.plan,
    translateErrors(
      async ({ body }, request) =>
        findPluginHandler(body, request)?.plan(body.diffs, body.branch_id ?? null, actorOf(request, null)) ??
        intent.plan(...clusterAndActor(body, request), normalizedDiffs(body, request)),
    ),
  );

  registrar.route(intentRoutes.apply, async (input, request, reply) => {
    const { body, query } = input;
    const diffs = normalizedDiffs(body, request);
    // The NetBox plugin sends the changes of a branch one at a time, all with the ID of its job.
    const runUuid = isPluginKey(identityOf(request))
      ? `${body.run_uuid}.${diffsHash('', diffs).slice(0, 12)}`
      : body.run_uuid;
    return translateErrors(async () => {
      const plugin = findPluginHandler(query, request);
      if (plugin !== undefined) {
        const run = await plugin.apply(body, query.wait !== 'false', actorOf(request, null));
        if (run.state === 'running') reply.code(202);
        return run;
      }
      const started = await intent.apply.start(...clusterAndActor(query, request), {
        runUuid,
        diffs,
        planHash: body.plan_hash ?? null,
      });
      if (query.wait === 'false') {
        if (started.run.state === 'running') reply.code(202);
        return toWireRun(started);
      }
      await intent.runs.waitUntilSettled(runUuid, maxApplyWaitMs);
      const current = (await intent.store.runs.find(runUuid)) ?? started;
      // A longer run continues in the background, and the client can poll or stream it.
      if (current.run.state === 'running') reply.code(202);
      return toWireRun(current);
    })(input, request);
  });

  registrar.route(operationRoutes.operate, async ({ body }, request, reply) =>
    translateErrors(async () => {
      const started = await intent.operate.start(...clusterAndActor(body, request), {
        runUuid: body.run_uuid,
        steps: body.steps,
        concurrency: body.at_once ?? defaultConcurrency(body.steps),
        drainNode: body.drain_node ?? null,
      });
      if (started.run.state === 'running') reply.code(202);
      return toWireRun(started);
    })(body, request),
  );

  registerCompatOperationRoutes(registrar, {
    intent,
    streams,
    actorOf,
    translateErrors,
    chooseCluster: async (selector, vmid, request) => {
      const plugin = findPluginHandler(selector, request);
      return plugin === undefined || selector.endpoint_id === undefined
        ? clusterOf(selector, request)
        : plugin.clusterOfOperation(selector.endpoint_id, vmid);
    },
  });

  registrar.route(
    operationRoutes.check,
    translateErrors(async ({ body }, request) => ({
      results: await intent.operate.check(...clusterAndActor(body, request), body.steps),
    })),
  );

  registrar.route(
    operationRoutes.optionChoices,
    translateErrors(async ({ params, query }, request) =>
      intent.operate.choices(clusterOf(params, request), {
        ...params,
        operation: params.verb,
        chosen: query,
      }),
    ),
  );

  registrar.route(
    operationRoutes.backups,
    translateErrors(async ({ params, query }, request) =>
      intent.operate.backups(clusterOf(params, request), query),
    ),
  );

  registrar.route(
    operationRoutes.restorePreview,
    translateErrors(async ({ body }, request) =>
      intent.operate.restorePreview(clusterOf(body, request), body),
    ),
  );

  registrar.route(
    operationRoutes.drainPlan,
    translateErrors(async ({ params }, request) => {
      const cluster = clusterOf(params, request);
      return intent.operate.drainPlan(
        cluster,
        params.node,
        await options.readSnapshot(cluster.key, params.node),
      );
    }),
  );

  registrar.route(
    intentRoutes.runs,
    translateErrors(async ({ query }, request) => {
      const { runs, nextBefore } = await intent.store.runs.list({
        limit: query.limit ?? defaultLimit,
        clusters: identityOf(request).clusters,
        ...(query.cluster === undefined ? {} : { cluster: query.cluster }),
        ...(query.before === undefined ? {} : { before: query.before }),
      });
      return { runs: runs.map(toWireRun), next_before: nextBefore };
    }),
  );

  const findRun = async (uuid: string, request: FastifyRequest) => {
    const found = await intent.store.runs.find(uuid);
    if (found === null || !canAccessCluster(identityOf(request), found.run.cluster))
      throw new ChangeRejectedError(404, 'run_unknown', apiErrorMessages.runNotFound({ run: uuid }));
    return found;
  };

  registrar.route(
    intentRoutes.run,
    translateErrors(async ({ params }, request) => toWireRun(await findRun(params.run_uuid, request))),
  );

  registrar.route(intentRoutes.runEvents, async (input, request, reply) => {
    const { params } = input;
    await translateErrors(async () => findRun(params.run_uuid, request))(input, request);
    if (streams.isFull)
      throw ReplyError.application(
        503,
        apiErrorMessages.tooManyStreams(),
        apiErrorMessages.tooManyRunStreamsHint(),
      );
    const lastEventId = Number(request.headers['last-event-id'] ?? 0);
    reply.hijack();
    streams.open(
      reply.raw,
      identityOf(request).id,
      params.run_uuid,
      Number.isSafeInteger(lastEventId) && lastEventId > 0 ? lastEventId : 0,
    );
  });

  const runChanges = [
    [intentRoutes.cancelRun, 'cancel'],
    [intentRoutes.pauseRun, 'pause'],
    [intentRoutes.resumeRun, 'resume'],
  ] as const;
  for (const [route, change] of runChanges)
    registrar.route(
      route,
      translateErrors(async ({ params }, request) => {
        const found = await findRun(params.run_uuid, request);
        const actor = actorOf(request, found.run.cluster);
        requireRunPermissions(actor, found);
        return toWireRun(await intent.runs[change](params.run_uuid, actor));
      }),
    );

  registrar.route(
    intentRoutes.approvalRequests,
    translateErrors(async ({ query }, request) => {
      const limit = query.limit ?? defaultLimit;
      const records = await intent.store.approvalRequests.list({
        limit,
        clusters: identityOf(request).clusters,
        ...(query.action === 'any' ? {} : { action: query.action ?? 'destroy' }),
        ...(query.state === undefined ? {} : { states: query.state }),
        ...(query.cluster === undefined ? {} : { cluster: query.cluster }),
        ...(query.vmid === undefined ? {} : { vmid: query.vmid }),
        ...(query.before === undefined ? {} : { beforeId: query.before }),
      });
      return {
        requests: await Promise.all(records.map((record) => toWire(record, request))),
        next_before: records.length < limit ? null : (records.at(-1)?.id ?? null),
      };
    }),
  );

  registrar.route(
    intentRoutes.createApprovalRequest,
    translateErrors(async ({ body }, request) => {
      const record = await intent.approvals.request(...clusterAndActor(body, request), {
        vmid: body.vmid,
        node: body.node,
        kind: body.kind,
        reason: body.reason ?? null,
        runUuid: null,
        action: body.action ?? 'destroy',
        ...(body.snapshot === undefined ? {} : { snapshot: body.snapshot }),
        ...(body.backup === undefined ? {} : { backup: body.backup }),
        ...(body.storage === undefined ? {} : { storage: body.storage }),
      });
      return toWire(record, request);
    }),
  );

  registrar.route(
    intentRoutes.previewApprovalRequest,
    translateErrors(async ({ body }, request) =>
      intent.approvals.preview(...clusterAndActor(body, request), body),
    ),
  );

  registrar.route(
    intentRoutes.approvalRequest,
    translateErrors(async ({ params }, request) => {
      return toWire(await findRequest(params.id, request), request);
    }),
  );

  registrar.route(
    intentRoutes.compareRequest,
    translateErrors(async ({ params }, request) =>
      intent.approvals.compare((await findRequest(params.id, request)).id),
    ),
  );

  registrar.route(
    intentRoutes.approveRequest,
    translateErrors(async ({ params, body }, request) => {
      const { id, cluster } = await findRequest(params.id, request);
      return toWire(await intent.approvals.approve(id, actorOf(request, cluster), body), request);
    }),
  );

  registrar.route(
    intentRoutes.rejectRequest,
    translateErrors(async ({ params, body }, request) => {
      const { id, cluster } = await findRequest(params.id, request);
      return toWire(await intent.approvals.reject(id, actorOf(request, cluster), body.reason), request);
    }),
  );

  registrar.route(
    intentRoutes.executeRequest,
    translateErrors(async ({ params, body }, request) => {
      if (options.pluginDeletions !== undefined && isFromPlugin(request))
        return options.pluginDeletions.execute(params.id, body, actorOf(request, null));
      const { id, cluster } = await findRequest(params.id, request);
      const record = await intent.executor.execute(id, actorOf(request, cluster), body);
      return { upid: record.upid, run_uuid: record.executor_run_uuid ?? '' };
    }),
  );

  const { pluginDeletions } = options;
  if (pluginDeletions !== undefined)
    for (const [route, step] of [
      [pluginRoutes.tagPendingDeletion, 'markPending'],
      [pluginRoutes.untagPendingDeletion, 'withdraw'],
    ] as const)
      registrar.route(
        route,
        translateErrors(async ({ body: { vmid, node, kind } }, request) => ({
          ok: true,
          deletion_request_id: await pluginDeletions[step]({ vmid, node, kind }, actorOf(request, null)),
        })),
      );

  registrar.route(
    intentRoutes.taskLog,
    translateErrors(async ({ params }, request) => intent.taskLog(clusterOf(params, request), params.upid)),
  );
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
function isFromPlugin(request: FastifyRequest): boolean {
  const identity = identityOf(request);
  if (!isPluginKey(identity)) return false;
  requireRouteScope(identity, 'fleet');
  return true;
}

/** Converts a rejected write to its response: `{reason, detail}` and any extra fields. */
export function toReplyError(rejection: ChangeRejectedError): ReplyError {
  return ReplyError.rejection(rejection.status, rejection.reason, rejection.detail, rejection.extra);
}
