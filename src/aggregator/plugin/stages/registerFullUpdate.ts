import { randomUUID } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type FullUpdateQuery, fullUpdateRoutes } from '../../../contract/plugin/stageRoutes.ts';
import type { Change, OrphanedVm } from '../../../netbox/reconcile/plan.ts';
import { netboxSyncMessages } from '../../netbox/netboxSyncMessages.ts';
import { ReplyError } from '../../serve/replyError.ts';
import type { RouteRegistrar } from '../../serve/routeRegistrar.ts';
import { auditActorOf, identityOf } from '../../serve/routes/identityRoutes.ts';
import { type StageResult, StageStream } from '../../serve/stream/stageStream.ts';
import type { StageRoutesOptions } from './registerStageRoutes.ts';
import { ClusterUnavailableError, type StageRequest } from './stageRequest.ts';
import { formatPlanWarnings, mergeResults } from './stageResult.ts';
import { stageOrder } from './stageScope.ts';
import { resolveStageTargets } from './stageTargets.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Registers the NetBox plugin's _Full Update_ routes, which sync all clusters in one request. */

/** The result of a full update, with one error for each cluster or object that could not be written. */
interface FullUpdateResult extends StageResult {
  readonly errors: readonly string[];
  /** Only in a dry run: the VMs whose guests no longer exist. */
  readonly orphans?: readonly OrphanedVm[];
}

/**
 * Registers the routes that run all stages of all clusters in one request, which the plugin's standalone scheduler
 * calls.
 */
export function registerFullUpdate(registrar: RouteRegistrar, options: StageRoutesOptions): void {
  registrar.route(fullUpdateRoutes.fullUpdate, async ({ query }, request, reply) => {
    const requests = await buildStageRequests(options, query, request);
    const { created, updated, deleted, warnings, errors, orphans } = await (isDryRun(query)
      ? previewAll
      : runAll)(options, requests, reply, () => undefined);
    if (errors.length > 0)
      throw ReplyError.application(502, syncStageMessages.incomplete(), summarizeErrors(errors));
    return {
      status: 'completed' as const,
      created,
      updated,
      deleted,
      warnings,
      ...(orphans === undefined ? {} : { dry_run: true as const, orphans: orphans.map(orphanRow) }),
    };
  });

  registrar.route(fullUpdateRoutes.fullUpdateStream, async ({ query }, request, reply) => {
    const requests = await buildStageRequests(options, query, request);
    reply.hijack();
    // The key was revoked or the client has disconnected, so nothing would abort the sync.
    if (reply.raw.destroyed) return;
    // The scheduler treats the first `error` event as a failure and closes the connection, which would abort the
    // sync.
    const stream = new StageStream(reply.raw, 'full-update', options.clock, 'step');
    stream.step('started', syncStageMessages.comparingAll());
    const result = await (isDryRun(query) ? previewAll : runAll)(
      options,
      requests,
      reply,
      ({ cluster, stage }) => stream.step('progress', `${cluster}: ${stage}`),
    );
    for (const orphan of result.orphans ?? [])
      stream.reportOrphan(
        orphanRow(orphan),
        syncStageMessages.orphan({ label: orphan.label, cluster: orphan.cluster, vmid: orphan.vmid }),
      );
    if (result.errors.length > 0) stream.fail(summarizeErrors(result.errors));
    else stream.complete(result, []);
  });
}

/** Returns the requests that a job of the plugin would send, cluster by cluster. @throws ReplyError */
async function buildStageRequests(
  { plugin }: StageRoutesOptions,
  query: FullUpdateQuery,
  request: FastifyRequest,
): Promise<StageRequest[]> {
  if (!isDryRun(query)) await plugin.endpoints.disableBlocked(auditActorOf(request));
  const targets = await resolveStageTargets(plugin, query);
  const scope = { clusters: targets.map(({ cluster }) => cluster), stages: stageOrder };
  const common = { scope, selection: null, job: randomUUID(), startedBy: identityOf(request).actor };
  return targets.flatMap((target) =>
    stageOrder.map((stage) => ({
      ...target,
      ...common,
      stage,
      netbox: { ...target.netbox, followsPlugin: true },
    })),
  );
}

async function runAll(
  { runner, logger }: StageRoutesOptions,
  requests: readonly StageRequest[],
  reply: FastifyReply,
  onStage: (request: StageRequest) => void,
): Promise<FullUpdateResult> {
  const abortController = new AbortController();
  reply.raw.once('close', () => abortController.abort());
  const results: StageResult[] = [];
  const failures = new Map<string, string>();
  runner.startNewJob();
  for (const request of requests) {
    if (failures.has(request.cluster)) continue;
    onStage(request);
    try {
      abortController.signal.throwIfAborted();
      results.push(await runner.run(request, () => undefined, abortController.signal));
    } catch (error) {
      failures.set(
        request.cluster,
        error instanceof Error ? error.message : netboxSyncMessages.unexpectedError(),
      );
      if (!(error instanceof ClusterUnavailableError)) break;
    }
  }
  const total = mergeResults(results);
  const warnings = [...new Set(total.warnings)];
  const errors = [...failures.values(), ...total.failed];
  // The scheduler records only success or failure, so the details go to the log.
  for (const message of [...errors, ...warnings].slice(0, 100))
    logger.warn('warning or error in a full NetBox update', { message });
  return { ...total, warnings, errors };
}

/** Counts the changes that a full update would write, and lists the orphaned VMs. */
async function previewAll(
  { runner }: StageRoutesOptions,
  requests: readonly StageRequest[],
  reply: FastifyReply,
  onStage: (request: StageRequest) => void,
): Promise<FullUpdateResult> {
  const abort = new AbortController();
  reply.raw.once('close', () => abort.abort());
  // Deduplicated by key, because the plans of several clusters can create the same tag or platform.
  const actions = new Map<string, Change['action']>();
  const warnings = new Set([syncStageMessages.dryRun()]);
  const orphans: OrphanedVm[] = [];
  const errors: string[] = [];
  runner.startNewJob();
  for (const request of requests.filter(({ stage }) => stage === stageOrder[0])) {
    onStage(request);
    try {
      abort.signal.throwIfAborted();
      const preview = await runner.preview(request, abort.signal);
      for (const { key, action } of preview.plan.changes) actions.set(key, action);
      for (const warning of formatPlanWarnings(preview.plan)) warnings.add(warning);
      orphans.push(...preview.orphans);
    } catch (error) {
      errors.push(error instanceof Error ? error.message : netboxSyncMessages.unexpectedError());
      if (!(error instanceof ClusterUnavailableError)) break;
    }
  }
  const count = (action: Change['action']): number =>
    [...actions.values()].filter((other) => other === action).length;
  return {
    ...mergeResults([]),
    created: count('create'),
    updated: count('update'),
    deleted: count('remove'),
    warnings: [...warnings],
    errors,
    orphans,
  };
}

function isDryRun({ dry_run: value }: FullUpdateQuery): boolean {
  return value !== undefined && !/^(false|f|0|no|n|off)$/i.test(value);
}

function orphanRow({ id, label, cluster, vmid }: OrphanedVm) {
  return { netbox_id: id, name: label, cluster, vmid };
}

function summarizeErrors(errors: readonly string[]): string {
  return [
    ...errors.slice(0, 5),
    ...(errors.length > 5 ? [syncStageMessages.more({ count: errors.length - 5 })] : []),
  ].join('; ');
}
