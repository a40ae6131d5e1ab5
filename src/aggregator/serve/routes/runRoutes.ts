import type { FastifyRequest } from 'fastify';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { toWireRun } from '../../changes/execution/runs/runView.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { requireRunPermissions } from '../../changes/workflows/runPermissions.ts';
import { authorize } from '../../identity/authorize.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import type { RunEventStreams } from '../stream/runEventStreams.ts';
import { type ChangeRoutesOptions, createClusterResolver, translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

export interface RunRoutesOptions extends ChangeRoutesOptions {
  readonly streams: RunEventStreams;
}

/** Registers the routes that follow and control runs, and read the logs of their tasks. */
export function registerRunRoutes(registrar: RouteRegistrar, options: RunRoutesOptions): void {
  const { intent, streams, actorOf } = options;
  const { clusterOf } = createClusterResolver(options);

  const findRun = async (uuid: string, request: FastifyRequest) => {
    const found = await intent.store.runs.find(uuid);
    if (found === null || !authorize(identityOf(request), 'view', found.run))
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
    intentRoutes.taskLog,
    translateErrors(async ({ params }, request) => intent.taskLog(clusterOf(params, request), params.upid)),
  );
}
