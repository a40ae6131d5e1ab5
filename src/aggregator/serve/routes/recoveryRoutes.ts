import type { FastifyRequest } from 'fastify';
import type { RecoveryChoices } from '../../../contract/operate/recovery.ts';
import { recoveryRoutes } from '../../../contract/operate/recoveryRoutes.ts';
import { toWireRun } from '../../changes/execution/runs/runView.ts';
import type { RecoveryService } from '../../changes/workflows/recovery/recoveryService.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { type ChangeRoutesOptions, createClusterResolver, translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the routes that recover many guests. */
export function registerRecoveryRoutes(
  registrar: RouteRegistrar,
  recovery: RecoveryService,
  options: ChangeRoutesOptions,
): void {
  const { clusterOf, clusterAndActor } = createClusterResolver(options);
  /** The caller is limited to the clusters in which they have the route's permission, so this checks it on both. */
  const resolve = ({ source, target }: RecoveryChoices, request: FastifyRequest) => {
    clusterOf({ cluster: source }, request);
    return clusterAndActor({ cluster: target }, request);
  };
  registrar.route(
    recoveryRoutes.plan,
    translateErrors(async ({ body }, request) => {
      const [, sourceActor] = clusterAndActor({ cluster: body.choices.source }, request);
      const plan = await recovery.plan(...resolve(body.choices, request), body, sourceActor);
      if (body.drill !== true) options.attempts?.recordPlan(body.choices, plan);
      return plan;
    }),
  );
  registrar.route(
    recoveryRoutes.start,
    translateErrors(async ({ body }, request) => recovery.start(...resolve(body.choices, request), body)),
  );
  registrar.route(recoveryRoutes.list, async ({ query }, request) => ({
    recoveries: await recovery.list(query, identityOf(request)),
  }));
  registrar.route(
    recoveryRoutes.progress,
    translateErrors(({ params }, request) => recovery.progress(params.run_uuid, identityOf(request))),
  );
  registrar.route(
    recoveryRoutes.storageCommands,
    translateErrors(async ({ params }, request) => recovery.storageCommands(clusterOf(params, request))),
  );
  registrar.route(
    recoveryRoutes.originals,
    translateErrors(async ({ params }, request) => {
      const [cluster, actor] = clusterAndActor(params, request);
      return (await recovery.originals(cluster, identityOf(request))).preview(actor);
    }),
  );
  registrar.route(
    recoveryRoutes.retire,
    translateErrors(async ({ params, body }, request) =>
      toWireRun(await recovery.retire(...clusterAndActor(params, request), body.run_uuid, body.vmids)),
    ),
  );
}
