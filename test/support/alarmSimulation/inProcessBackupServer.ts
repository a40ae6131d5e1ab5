import type { BackupServerAccess } from '../../../src/aggregator/collect/backupServers/serverState.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { answerBackupServer } from '../../../src/simulator/backupServer/backupServerRoutes.ts';
import type { SimBackupServer } from '../../../src/simulator/backupServer/simBackupServer.ts';
import { PveError } from '../../../src/simulator/pveError.ts';

/** Returns the access to a simulated backup server without sockets. Each request is appended to `requests`. */
export function inProcessBackupServer(server: SimBackupServer, requests: string[] = []): BackupServerAccess {
  const get = async (pathAndQuery: string): Promise<unknown> => {
    const { pathname, searchParams } = new URL(pathAndQuery, 'http://localhost');
    requests.push(pathAndQuery);
    if (server.fault !== 'none') throw new HttpFailure('timeout', server.host, 'No response');
    try {
      return JSON.parse(JSON.stringify(answerBackupServer(server, pathname, searchParams)));
    } catch (error) {
      if (!(error instanceof PveError)) throw error;
      const code = error.status === 403 ? 'forbidden' : 'httpError';
      throw new HttpFailure(code, server.host, error.message, { httpStatus: error.status });
    }
  };
  const { name, host } = server;
  const connect = () => ({ get, clockOffsetMs: 0, dispose: () => undefined });
  return {
    name,
    host,
    port: 8007,
    url: `https://${host}:8007`,
    fingerprint: null,
    tokenId: server.tokenId,
    connect,
  };
}
