import type { FastifyRequest } from 'fastify';
import { uploadRoutes } from '../../../contract/operate/uploads.ts';
import { ownerIdOf } from '../../identity/apiKeys.ts';
import { createBufferCollector } from '../bufferCollector.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { type ChangeRoutesOptions, createClusterResolver, translateErrors } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the routes of uploads. A file arrives in small requests, which pass the limits of reverse proxies. */
export function registerUploadRoutes(registrar: RouteRegistrar, options: ChangeRoutesOptions): void {
  const { uploads } = options.intent;
  const { clusterAndActor } = createClusterResolver(options);
  const collectBuffers = createBufferCollector();
  const find = (id: string, request: FastifyRequest) => uploads.find(id, ownerIdOf(identityOf(request)));

  registrar.route(
    uploadRoutes.start,
    translateErrors(async ({ body }, request) =>
      (await uploads.start(...clusterAndActor(body, request), body)).status(),
    ),
  );
  registrar.route(
    uploadRoutes.sendPart,
    translateErrors(async ({ params, query }, request) => {
      const upload = find(params.upload_id, request);
      const bytes = Buffer.isBuffer(request.body) ? request.body : new Uint8Array();
      await upload.receive(query.offset, bytes);
      collectBuffers(bytes.length);
      return upload.status();
    }),
  );
  registrar.route(
    uploadRoutes.read,
    translateErrors(async ({ params }, request) => find(params.upload_id, request).status()),
  );
  registrar.route(
    uploadRoutes.cancel,
    translateErrors(async ({ params }, request) => {
      const upload = find(params.upload_id, request);
      upload.cancel();
      return upload.status();
    }),
  );
}
