import type { FastifyRequest } from 'fastify';
import { systemClock } from '../../../base/clock.ts';
import { DisposableStore } from '../../../base/lifecycle.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import {
  compatOperationRoutes,
  type DispatchedOperation,
} from '../../../contract/operate/compatOperationRoutes.ts';
import { type GuestOperation, guestOperations } from '../../../contract/operate/guest/guestOperations.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { readGuestSubject } from '../../changes/workflows/operations/guestSubject.ts';
import { requireRunPermissions } from '../../changes/workflows/runPermissions.ts';
import type { RunItemRecord, RunWithItems } from '../../store/repositories/runRepository.ts';
import type { ActorOf } from '../access/requestActor.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { idempotentRunId } from '../routes/idempotentRunId.ts';
import { identityOf } from '../routes/identityRoutes.ts';
import type { RunEventStreams } from '../stream/runEventStreams.ts';
import { watchRun } from '../stream/watchRun.ts';

/** The guest operation routes of proxbox-api, which the NetBox plugin calls. */

export interface CompatOperationsOptions {
  readonly intent: IntentService;
  readonly streams: RunEventStreams;
  readonly actorOf: ActorOf;
  /** Resolves the cluster of a request from the IDs that its sender uses. */
  readonly chooseCluster: (
    selector: { readonly cluster?: string | undefined; readonly endpoint_id?: number | undefined },
    vmid: number,
    request: FastifyRequest,
  ) => Promise<IntentCluster>;
  /** Wraps a handler so that rejections become error responses. */
  readonly translateErrors: <Input, Result>(
    handler: (input: Input, request: FastifyRequest) => Promise<Result>,
  ) => (input: Input, request: FastifyRequest) => Promise<Result>;
}

/** How long Proxmox may take to return a task ID. Clients time out after 30s. */
const dispatchTimeoutMs = 25_000;

/** The proxbox-api result for a guest that is already in the requested state, by operation. */
const noOpResults: Readonly<Partial<Record<GuestOperation, string>>> = {
  start: 'already_running',
  resume: 'already_running',
  shutdown: 'already_stopped',
  stop: 'already_stopped',
  migrate: 'already_on_target_node',
};

/** The rejection reasons that proxbox-api names differently. */
const compatReasons: Readonly<Record<string, string>> = {
  guest_gone: 'vm_not_found_in_cluster',
  permission_missing: 'permission_denied',
  key_revoked: 'permission_denied',
  writes_disabled: 'endpoint_writes_disabled',
};

/** Rejections that come from Proxmox's migration precondition check, which is returned as `preflight`. */
const migrationReasons: ReadonlySet<string | null> = new Set([
  'target_not_allowed',
  'local_disks_block_online_migrate',
  'local_resources_block_online_migrate',
]);

/** Registers the operation routes for VMs and containers. Each request starts a run with one step. */
export function registerCompatOperationRoutes(
  registrar: RouteRegistrar,
  options: CompatOperationsOptions,
): void {
  for (const kind of ['qemu', 'lxc'] as const) registerRoutesFor(kind, registrar, options);
}

function registerRoutesFor(
  kind: 'qemu' | 'lxc',
  registrar: RouteRegistrar,
  options: CompatOperationsOptions,
): void {
  const routes = compatOperationRoutes[kind];
  const { intent, streams, actorOf, chooseCluster, translateErrors } = options;
  const { runs } = intent.store;

  registrar.route(routes.operation, async (input, request, reply) =>
    translateErrors(async ({ params, query, body }: typeof input): Promise<DispatchedOperation> => {
      const { verb: operation, vmid } = params;
      const cluster = await chooseCluster(query, vmid, request);
      const actor = actorOf(request, cluster.key);
      // If the guest cannot be read, the step reports that.
      const guest = await readGuestSubject(cluster.api, vmid).catch(() => null);
      if (guest !== null && guest.kind !== kind)
        throw new ChangeRejectedError(
          404,
          'vm_not_found_in_cluster',
          apiErrorMessages.wrongGuestType({ vmid, cluster: cluster.key, type: kind }),
        );
      const key = request.headers['idempotency-key'];
      const uuid = await idempotentRunId(
        runs,
        intent.clock,
        typeof key === 'string' && key !== ''
          ? [key, actor.actor, cluster.key, operation, vmid].join('\n')
          : null,
      );
      // A repeated idempotency key returns the first run, even if its snapshot name was derived from the time.
      if ((await runs.find(uuid)) === null)
        await intent.operate
          .start(cluster, actor, {
            runUuid: uuid,
            steps: [{ operation, vmid, options: toOperationOptions(operation, body ?? {}) }],
            concurrency: 1,
          })
          .catch((error: unknown) => {
            throw error instanceof ChangeRejectedError ? toCompatError(error) : error;
          });
      const item = await waitForDispatch(intent, uuid);
      const preflight =
        guest !== null && migrationReasons.has(item.reason)
          ? await cluster.api
              .get(pveApi.migrationCheck.path({ node: guest.node, kind, vmid }))
              .catch(() => null)
          : null;
      requireDispatched(item, preflight === null ? {} : { preflight });
      const upid = item.upid;
      if (operation === 'migrate' && item.status !== 'skipped') reply.code(202);
      return {
        verb: operation,
        vmid,
        vm_type: kind,
        endpoint_id: query.endpoint_id ?? cluster.endpointIds[0] ?? null,
        result: item.status === 'skipped' ? (noOpResults[operation] ?? reasonCodes.alreadyInState) : 'ok',
        proxmox_task_upid: upid,
        journal_entry_url: `/intent/runs/${encodeURIComponent(uuid)}`,
        dispatched_at: new Date(item.started_at_ms ?? 0).toISOString(),
        task_upid: operation === 'migrate' ? upid : null,
        sse_url:
          operation === 'migrate' && upid !== null
            ? `/proxmox/${kind}/${vmid}/migrate/${encodeURIComponent(upid)}/stream`
            : null,
        target: operation === 'migrate' && typeof body?.target === 'string' ? body.target : null,
      };
    })(input, request),
  );

  /** Returns the newest run that started this task. */
  const findRunByTask = async (upid: string, request: FastifyRequest): Promise<RunWithItems> => {
    const page = await runs.list({ limit: 200, clusters: identityOf(request).clusters });
    const found = page.runs.find(({ items }) => items.some((item) => item.upid === upid));
    if (found !== undefined) return found;
    throw new ChangeRejectedError(404, 'task_unknown', apiErrorMessages.migrationNotFound({ upid }));
  };

  registrar.route(
    routes.cancelMigration,
    translateErrors(async ({ params }, request) => {
      const found = await findRunByTask(params.upid, request);
      const actor = actorOf(request, found.run.cluster);
      requireRunPermissions(actor, found);
      await intent.runs.cancel(found.run.run_uuid, actor);
      return { cancelled: true };
    }),
  );

  registrar.route(routes.migrationStream, async (input, request, reply) => {
    const { params } = input;
    const { run_uuid: uuid } = (
      await translateErrors(() => findRunByTask(params.upid, request))(input, request)
    ).run;
    reply.hijack();
    streams.openMigration(reply.raw, identityOf(request).id, { uuid, vmid: params.vmid, upid: params.upid });
  });
}

/** Maps a proxbox-api request body to operation options. Options that the operation does not accept are dropped. */
function toOperationOptions(
  operation: GuestOperation,
  body: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  const { snapname, vmstate, ...rest } = body;
  const provided: Record<string, unknown> = {
    ...(snapname === undefined ? {} : { name: snapname }),
    ...(vmstate === undefined ? {} : { with_memory: vmstate === true || vmstate === 1 }),
    ...rest,
  };
  if (operation === 'snapshot')
    provided.name ??= `netbox-${new Date().toISOString().slice(0, 19).replaceAll(/[:T]/g, '-')}`;
  const { options: accepted } = guestOperations[operation];
  return Object.fromEntries(Object.entries(provided).filter(([name]) => Object.hasOwn(accepted, name)));
}

/** Resolves with the step once it has a Proxmox task ID or has ended without one. */
async function waitForDispatch(intent: IntentService, uuid: string): Promise<RunItemRecord> {
  const read = async (): Promise<RunItemRecord | undefined> => (await intent.store.runs.find(uuid))?.items[0];
  const isDispatched = (item: RunItemRecord | undefined): item is RunItemRecord =>
    item !== undefined && (item.upid !== null || item.ended_at_ms !== null);
  const disposables = new DisposableStore();
  const item = new Promise<RunItemRecord>((resolve, reject) => {
    const check = async (): Promise<void> => {
      const current = await read();
      if (isDispatched(current)) resolve(current);
    };
    disposables.add(watchRun(intent, uuid, () => void check().catch(reject)));
    const onTimeout = (): void =>
      reject(
        new ChangeRejectedError(504, 'proxmox_timeout', apiErrorMessages.dispatchTimedOut({ run: uuid })),
      );
    disposables.add(systemClock.setTimeout(onTimeout, dispatchTimeoutMs));
  });
  return item.finally(() => disposables.dispose());
}

function toCompatError({ status, reason, detail, extra }: ChangeRejectedError): ChangeRejectedError {
  return new ChangeRejectedError(status, compatReasons[reason] ?? reason, detail, extra);
}

/** Throws a proxbox-api error if the step was not sent to Proxmox or failed there. */
function requireDispatched(
  { status, reason, message }: RunItemRecord,
  extra: Readonly<Record<string, unknown>>,
): void {
  if (status !== 'failed' && status !== 'outcome_unknown') return;
  const compatReason = compatReasons[reason ?? ''] ?? reason ?? 'proxmox_error';
  const code =
    compatReason === 'vm_not_found_in_cluster'
      ? 404
      : ['proxmox_error', 'outcome_unknown', 'cluster_unreachable'].includes(compatReason)
        ? 502
        : ['permission_denied', 'endpoint_writes_disabled'].includes(compatReason)
          ? 403
          : 400;
  throw new ChangeRejectedError(code, compatReason, message ?? apiErrorMessages.operationFailed(), extra);
}
