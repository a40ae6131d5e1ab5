import { randomUUID } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type FullUpdateQuery, fullUpdateRoutes } from '../../../contract/plugin/stageRoutes.ts';
import { identityOf } from '../../serve/identityRoutes.ts';
import { ReplyError } from '../../serve/replyError.ts';
import type { RouteRegistrar } from '../../serve/routeRegistrar.ts';
import { type StageResult, StageStream } from '../../serve/stream/stageStream.ts';
import type { StageRoutesOptions } from './registerStageRoutes.ts';
import { ClusterFailure, type StageRequest } from './stageRequest.ts';
import { sumOf } from './stageResult.ts';
import { stageOrder } from './stageScope.ts';
import { stageTargets } from './stageTargets.ts';

/** What a full update wrote, and one sentence for each cluster or object that it could not write. */
interface FullUpdateResult extends StageResult {
  readonly errors: readonly string[];
}

/** All stages of all clusters in one request, as the plugin's standalone scheduler asks for them. */
export function registerFullUpdate(registrar: RouteRegistrar, options: StageRoutesOptions): void {
  registrar.route(fullUpdateRoutes.fullUpdate, async ({ query }, request, reply) => {
    const requests = await stageRequests(options, query, request);
    const { created, updated, deleted, warnings, errors } = await runAll(
      options,
      requests,
      reply,
      () => undefined,
    );
    if (errors.length > 0)
      throw ReplyError.application(502, 'The update of NetBox is incomplete', summaryOf(errors));
    return { status: 'completed', created, updated, deleted, warnings };
  });

  registrar.route(fullUpdateRoutes.fullUpdateStream, async ({ query }, request, reply) => {
    const requests = await stageRequests(options, query, request);
    reply.hijack();
    // The scheduler takes the first `error` event for a failure and closes the connection, which would end the update.
    const stream = new StageStream(reply.raw, 'full-update', options.clock, 'step');
    stream.step('started', 'Comparing all clusters with NetBox');
    const result = await runAll(options, requests, reply, ({ cluster, stage }) =>
      stream.step('progress', `${cluster}: ${stage}`),
    );
    if (result.errors.length > 0) stream.fail(summaryOf(result.errors));
    else stream.complete(result, []);
  });
}

/** Returns the requests that a job of the plugin would send, cluster by cluster. @throws ReplyError */
async function stageRequests(
  { plugin }: StageRoutesOptions,
  query: FullUpdateQuery,
  request: FastifyRequest,
): Promise<StageRequest[]> {
  if (query.dry_run !== undefined && !/^(false|0|no|off)$/i.test(query.dry_run))
    throw ReplyError.application(
      422,
      'dry_run is not supported here. Run: proxbox-aggregator sync --dry-run',
    );
  const targets = await stageTargets(plugin, query);
  // The scheduler sends no flags, and the plugin's settings apply then.
  const usesSettings = !Object.keys(query).some((name) => /^(overwrite|sync_mode)_/.test(name));
  const scope = usesSettings ? { clusters: targets.map(({ cluster }) => cluster), stages: stageOrder } : null;
  const common = { scope, choice: null, job: randomUUID(), startedBy: identityOf(request).actor };
  return targets.flatMap((target) =>
    stageOrder.map((stage) => ({
      ...target,
      ...common,
      stage,
      netbox: { ...target.netbox, readsPluginChoices: usesSettings },
    })),
  );
}

async function runAll(
  { runner, logger }: StageRoutesOptions,
  requests: readonly StageRequest[],
  reply: FastifyReply,
  onStage: (request: StageRequest) => void,
): Promise<FullUpdateResult> {
  const ending = new AbortController();
  reply.raw.once('close', () => ending.abort());
  const results: StageResult[] = [];
  const failures = new Map<string, string>();
  runner.noteNewJob();
  for (const request of requests) {
    if (failures.has(request.cluster)) continue;
    onStage(request);
    try {
      ending.signal.throwIfAborted();
      results.push(await runner.run(request, () => undefined, ending.signal));
    } catch (error) {
      failures.set(request.cluster, error instanceof Error ? error.message : 'unexpected failure');
      if (!(error instanceof ClusterFailure)) break;
    }
  }
  const total = sumOf(results);
  const warnings = [...new Set(total.warnings)];
  const errors = [...failures.values(), ...total.failed];
  // The scheduler keeps only whether the update failed.
  for (const message of [...errors, ...warnings].slice(0, 100))
    logger.warn('full update of NetBox', { message });
  return { ...total, warnings, errors };
}

function summaryOf(errors: readonly string[]): string {
  return [...errors.slice(0, 5), ...(errors.length > 5 ? [`and ${errors.length - 5} more`] : [])].join('; ');
}
