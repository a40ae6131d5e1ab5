import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { type StageQuery, stageRoutes, vmStageRoutes } from '../../../contract/plugin/stageRoutes.ts';
import type { Change } from '../../../netbox/plan.ts';
import type { SyncProgress, SyncStep } from '../../netbox/compareWithNetBox.ts';
import { identityOf } from '../../serve/identityRoutes.ts';
import type { RouteRegistrar } from '../../serve/routeRegistrar.ts';
import { type StageResult, StageStream } from '../../serve/stream/stageStream.ts';
import type { Plugin } from '../plugin.ts';
import { ClusterFailure, type StageChoice, type StageRequest } from './stageRequest.ts';
import { sumOf } from './stageResult.ts';
import type { StageRunner } from './stageRunner.ts';
import { stageOf, stageOrder } from './stageScope.ts';
import { idsOf, stageTargets } from './stageTargets.ts';

export interface StageRoutesOptions {
  readonly plugin: Plugin;
  readonly runner: StageRunner;
  readonly clock: Clock;
  readonly logger: Logger;
}

const steps: Readonly<Record<SyncStep, string>> = {
  waiting: 'Waiting for another update of this NetBox',
  clusters: 'Reading the cluster',
  guests: 'Reading the configurations of its guests',
  netbox: 'Reading NetBox',
  writing: 'Writing to NetBox',
};

/** The stages of the plugin's jobs. Each request starts its work, and ends it when the plugin goes away. */
export function registerStageRoutes(registrar: RouteRegistrar, options: StageRoutesOptions): void {
  for (const stage of stageOrder)
    registrar.route(stageRoutes[stage], async ({ query }, request, reply) => {
      const ids = idsOf(query.netbox_vm_ids);
      const choice = ids === null ? null : machines(ids, (change) => stageOf(change) === stage);
      await answer(options, request, reply, query, { stage, choice });
    });
  for (const { stage, route } of vmStageRoutes)
    registrar.route(route, async ({ params, query }, request, reply) => {
      // The first stage writes all that belongs to the machine, so that the others find little left.
      const choice = machines(new Set([params.id]), () => true);
      await answer(options, request, reply, query, { stage, choice });
    });
}

/** What belongs to virtual machines, by their numbers in NetBox. */
function machines(wanted: ReadonlySet<number>, isPart: (change: Change) => boolean): StageChoice {
  return {
    name: `machines ${[...wanted].join()}`,
    object: null,
    isWanted: (change, ids) =>
      change.subject?.startsWith('vm:') === true &&
      wanted.has(ids.get(change.subject) ?? 0) &&
      isPart(change),
  };
}

async function answer(
  { plugin, runner, clock, logger }: StageRoutesOptions,
  request: FastifyRequest,
  reply: FastifyReply,
  query: StageQuery,
  what: Pick<StageRequest, 'stage' | 'choice'>,
): Promise<void> {
  const targets = await stageTargets(plugin, query);
  reply.hijack();
  const stream = new StageStream(reply.raw, what.stage, clock);
  const ending = new AbortController();
  reply.raw.once('close', () => ending.abort());
  const startedBy = identityOf(request).actor;
  const onProgress = ({ step, done, of }: SyncProgress): void =>
    stream.step(
      'progress',
      step === 'writing' && of !== null ? `${steps[step]}: ${done} of ${of}` : steps[step],
    );
  stream.step('started', `Comparing ${targets.map(({ cluster }) => cluster).join(', ')} with NetBox`);
  try {
    const results: StageResult[] = [];
    const leftOut: string[] = [];
    for (const target of targets)
      try {
        results.push(await runner.run({ ...what, ...target, startedBy }, onProgress, ending.signal));
      } catch (error) {
        if (!(error instanceof ClusterFailure)) throw error;
        leftOut.push(error.message);
      }
    if (results.length === 0) throw new Error(leftOut.join('; '));
    stream.complete(sumOf(results), leftOut);
  } catch (error) {
    const message = error instanceof Error ? error.message : 'it failed';
    logger.warn('a stage of an update of NetBox failed', { stage: what.stage, cause: message });
    stream.fail(message);
  }
}
