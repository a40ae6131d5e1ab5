import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { createCa, createNodeCertificate } from '../certificate.ts';
import { PveError } from '../pveError.ts';
import { answerBackupServer } from './backupServerRoutes.ts';
import type { SimBackupServer } from './simBackupServer.ts';

/** A simulated backup server that is listening on loopback. */
export interface BackupServerListener {
  readonly server: SimBackupServer;
  readonly url: string;
  /** The paths and queries of the requests so far, up to a limit. */
  readonly requests: string[];
  close(): Promise<void>;
}

const maxLoggedRequests = 10_000;

/** Serves a backup server's API on a free port. With HTTPS, the server takes the fingerprint of its certificate. */
export async function listenAsBackupServer(
  server: SimBackupServer,
  usesHttps: boolean,
): Promise<BackupServerListener> {
  const requests: string[] = [];
  const handle: http.RequestListener = (request, response) => {
    const { pathname, searchParams, search } = new URL(request.url ?? '/', 'http://localhost');
    const path = pathname.replace(/^\/api2\/json/, '');
    if (requests.length < maxLoggedRequests) requests.push(path + search);
    if (server.fault === 'down') request.socket.destroy();
    if (server.fault !== 'none') return;
    response.setHeader('date', new Date(server.clock.now()).toUTCString());
    // Errors are plain text, although they have this type too.
    response.setHeader('content-type', 'application/json;charset=UTF-8');
    try {
      if (request.headers.authorization !== `PBSAPIToken=${server.token}`)
        throw new PveError(401, 'authentication failed');
      if (request.method !== 'GET') throw new PveError(403, 'permission check failed');
      server.beforeRequest();
      response.end(JSON.stringify({ data: answerBackupServer(server, path, searchParams) }));
    } catch (error) {
      response.statusCode = error instanceof PveError ? error.status : 500;
      response.end(error instanceof Error ? error.message : '');
    }
  };
  const certificate = usesHttps
    ? await createNodeCertificate(await createCa(server.name), server.name, [])
    : null;
  if (certificate !== null) server.fingerprint = certificate.fingerprint.toLowerCase();
  const listener = certificate === null ? http.createServer(handle) : https.createServer(certificate, handle);
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return {
    server,
    url: `${usesHttps ? 'https' : 'http'}://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    requests,
    async close() {
      const closed = once(listener.close(), 'close');
      listener.closeAllConnections();
      await closed;
    },
  };
}
