import type { FastifyRequest } from 'fastify';
import type {
  ApprovalRequest,
  ConfirmedTarget,
  RequestExecution,
} from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { pluginRoutes } from '../../../contract/plugin/pluginRoutes.ts';
import { listReclaimable } from '../../changes/checks/space/listReclaimable.ts';
import type { IntentActor } from '../../changes/facts/intentActor.ts';
import { toWireApprovalRequest } from '../../changes/workflows/approvals/approvalRequestView.ts';
import type { AnyRequestRecord } from '../../store/repositories/approvalRequestRepository.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import {
  type ChangeRoutesOptions,
  createClusterResolver,
  isFromPlugin,
  translateErrors,
} from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Handles the deletions that users requested in NetBox. */
interface NetBoxDeletions {
  execute(netboxId: number, target: ConfirmedTarget, actor: IntentActor): Promise<RequestExecution>;
  markPending(target: ConfirmedTarget, actor: IntentActor): Promise<number>;
  withdraw(target: ConfirmedTarget, actor: IntentActor): Promise<number | null>;
}

export interface ApprovalRoutesOptions extends ChangeRoutesOptions {
  /** Handles the deletions that were requested in NetBox, which have NetBox's request IDs. */
  readonly pluginDeletions?: NetBoxDeletions | undefined;
}

/** Registers the routes for approval requests. The services check the permissions for writes. */
export function registerApprovalRoutes(registrar: RouteRegistrar, options: ApprovalRoutesOptions): void {
  const { intent, actorOf } = options;
  const { clusterOf, clusterAndActor } = createClusterResolver(options);
  const findRequest = (id: number, request: FastifyRequest): Promise<AnyRequestRecord> =>
    intent.approvals.find(id, identityOf(request));
  const toWire = async (record: AnyRequestRecord, request: FastifyRequest): Promise<ApprovalRequest> =>
    toWireApprovalRequest(record, await intent.store.approvalRequests.history(record.id), {
      actor: actorOf(request, record.cluster),
      settings: await intent.settings(),
      cluster: intent.clusterOf(record.cluster),
      nowMs: intent.clock.now(),
    });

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
        keepsReplicas: body.keep_replicas === true,
        ...(body.target === undefined ? {} : { target: body.target }),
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
      intent.approvals.preview(...clusterAndActor(body, request), {
        ...body,
        keepsReplicas: body.keep_replicas === true,
      }),
    ),
  );

  registrar.route(
    intentRoutes.reclaimableSpace,
    translateErrors(async ({ params, query }, request) => {
      const cluster = clusterOf(params, request);
      const { canView } = actorOf(request, cluster.key);
      const mayViewAll = intent.clusters.every(({ key }) => canView?.(key));
      const list = await listReclaimable(cluster, { ...params, ...query }, intent.clock.now(), mayViewAll);
      if (query.backup === undefined)
        options.attempts?.recordSpace(cluster.key, list, query.thin !== undefined);
      return list;
    }),
  );

  registrar.route(
    intentRoutes.createVolumeRequest,
    translateErrors(async ({ body }, request) =>
      toWire(await intent.approvals.requestVolumes(...clusterAndActor(body, request), body), request),
    ),
  );

  registrar.route(
    intentRoutes.previewRetention,
    translateErrors(async ({ body }, request) => {
      const cluster = clusterOf(body, request);
      const { preview } = await intent.approvals.jobs.plan(cluster, body.change);
      // The obstacle of a change that also adds guests may be one of those.
      if (body.change.create === undefined && body.change.vmids === undefined)
        options.attempts?.recordRetention(cluster.key, preview);
      return preview;
    }),
  );

  registrar.route(
    intentRoutes.createRetentionRequest,
    translateErrors(async ({ body }, request) =>
      toWire(await intent.approvals.jobs.create(...clusterAndActor(body, request), body), request),
    ),
  );

  registrar.route(
    intentRoutes.previewGuestConfirmation,
    translateErrors(
      async ({ body }, request) =>
        (await intent.approvals.confirmations.plan(clusterOf(body, request), body)).preview,
    ),
  );

  registrar.route(
    intentRoutes.confirmGuest,
    translateErrors(async ({ body }, request) =>
      intent.approvals.confirmations.confirm(...clusterAndActor(body, request), body),
    ),
  );

  registrar.route(
    intentRoutes.createConfirmationRequest,
    translateErrors(async ({ body }, request) =>
      toWire(await intent.approvals.confirmations.create(...clusterAndActor(body, request), body), request),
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
      if (options.pluginDeletions !== undefined && isFromPlugin(request) && 'vmid' in body)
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
}
