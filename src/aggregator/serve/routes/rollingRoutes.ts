import type { FastifyRequest } from 'fastify';
import { rollingRoutes } from '../../../contract/rolling/rollingRoutes.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import type { RollingControl } from '../../changes/workflows/rolling/rollingControl.ts';
import { RollingExecutors } from '../../changes/workflows/rolling/rollingExecutors.ts';
import type { RollingService } from '../../changes/workflows/rolling/rollingService.ts';
import { toWireRollingUpdate } from '../../changes/workflows/rolling/rollingView.ts';
import type { LeaseRepository } from '../../store/repositories/leaseRepository.ts';
import type { ActorOf } from '../access/requestActor.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** The HTTP handlers that preview, start and control rolling updates. */

export interface RollingRoutesOptions {
  readonly rolling: RollingService;
  readonly leases: LeaseRepository;
  readonly intent: Pick<IntentService, 'resolveCluster'>;
  readonly actorOf: ActorOf;
}

/** Registers the routes for rolling updates. The service checks the permissions for writes. */
export function registerRollingRoutes(
  registrar: RouteRegistrar,
  { rolling, leases, intent, actorOf }: RollingRoutesOptions,
): void {
  const control = async (uuid: string, request: FastifyRequest, change: RollingControl) => {
    const record = await rolling.find(uuid, identityOf(request));
    return toWireRollingUpdate(await rolling.control(record, actorOf(request, record.cluster), change));
  };

  registrar.route(
    rollingRoutes.preview,
    translateErrors(async ({ body }, request) => {
      intent.resolveCluster(body, identityOf(request));
      return rolling.preview(actorOf(request, body.cluster), body);
    }),
  );

  registrar.route(rollingRoutes.start, ({ body }, request, reply) =>
    translateErrors(async () => {
      intent.resolveCluster(body, identityOf(request));
      const record = await rolling.start(actorOf(request, body.cluster), body);
      if (record.ended_at_ms === null) reply.code(202);
      return toWireRollingUpdate(record);
    })(body, request),
  );

  registrar.route(
    rollingRoutes.get,
    translateErrors(async ({ params }, request) =>
      toWireRollingUpdate(await rolling.find(params.run_uuid, identityOf(request))),
    ),
  );

  for (const action of ['pause', 'resume', 'cancel'] as const)
    registrar.route(
      rollingRoutes[action],
      translateErrors(({ params }, request) => control(params.run_uuid, request, { action })),
    );

  for (const action of ['confirm', 'skip'] as const)
    registrar.route(
      rollingRoutes[action],
      translateErrors(({ params, body }, request) => control(params.run_uuid, request, { action, ...body })),
    );

  const executors = new RollingExecutors(rolling, leases);
  registrar.route(
    rollingRoutes.claim,
    translateErrors(async ({ params, body }, request) => {
      const record = await rolling.find(params.run_uuid, identityOf(request));
      return toWireRollingUpdate(await executors.claim(record, actorOf(request, record.cluster), body));
    }),
  );

  registrar.route(
    rollingRoutes.release,
    translateErrors(async ({ params, body }, request) => {
      const record = await rolling.find(params.run_uuid, identityOf(request));
      await executors.release(record, actorOf(request, record.cluster), body.executor_id);
      return toWireRollingUpdate(record);
    }),
  );
}
