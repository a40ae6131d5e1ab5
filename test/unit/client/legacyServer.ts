import { nullLogger } from '../../../src/base/logger.ts';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { createFleetConnection } from '../../../src/client/fleetConnection.ts';
import type { HttpClient } from '../../../src/client/httpClient.ts';
import { FakeClock } from '../../support/fakeClock.ts';

/** A fake proxbox-api server with sample responses, for client tests. */

export const quorumRow = {
  cluster_name: 'lab',
  id: 'quorum',
  type: 'quorum',
  node: 'pve1',
  status: 'OK',
  quorate: true,
};
export const lrmRow = {
  cluster_name: 'lab',
  id: 'lrm:pve1',
  type: 'lrm',
  node: 'pve1',
  status: 'pve1 (maintenance mode, watchdog standby, x)',
  timestamp: 1,
};
export const serviceRow = {
  cluster_name: 'lab',
  id: 'service:vm:100',
  type: 'service',
  sid: 'vm:100',
  node: 'pve1',
  state: 'started',
  crm_state: 'started',
  request_state: 'started',
  max_restart: 0,
};
export const clusterRow = {
  name: 'lab',
  mode: 'cluster',
  quorate: true,
  nodes: 1,
  version: 3,
  node_list: [{ name: 'pve1', online: true, local: true, nodeid: 1 }],
};
export const guestRow = {
  id: 'qemu/100',
  type: 'qemu',
  vmid: 100,
  name: 'db',
  node: 'pve1',
  status: 'running',
  hastate: 'started',
};

/** A response with an error status. */
export class ServerError extends Error {
  readonly status: number;
  readonly detail: unknown;

  constructor(status: number, detail: unknown) {
    super(typeof detail === 'string' ? detail : 'refused');
    this.status = status;
    this.detail = detail;
  }
}

/** Simulates a proxbox-api server, which has no fleet routes. */
export function legacyServer(responses: Record<string, unknown>) {
  const clock = new FakeClock();
  const requestedPaths: string[] = [];
  const client: HttpClient = {
    request({ path, query }) {
      requestedPaths.push(query === undefined ? path : `${path}?${new URLSearchParams(query)}`);
      const configured = responses[path];
      const body = typeof configured === 'function' ? configured(query?.proxmox_endpoint_ids) : configured;
      const failure = body instanceof ServerError ? body : null;
      return Promise.resolve({
        status: failure?.status ?? (body === undefined ? 404 : 200),
        headers: {},
        contentType: 'application/json',
        body:
          failure !== null || body === undefined
            ? JSON.stringify({ detail: failure?.detail ?? 'Not Found' })
            : JSON.stringify(body),
      });
    },
    stream(_path, _headers, handlers) {
      void Promise.resolve().then(() =>
        handlers.onEnd(new ClientError(fleetError('unsupported', 'Not Found'))),
      );
      return { dispose: () => undefined };
    },
    openSocket: () => Promise.reject(new Error('no websocket expected')),
    dispose: () => undefined,
  };
  const connection = createFleetConnection({
    client: () => Promise.resolve(client),
    clock,
    logger: nullLogger,
    random: () => 0,
    pollIntervalMs: () => 15_000,
  });
  return { clock, requestedPaths, connection, responses };
}

export const summaryPath = '/proxmox/cluster/ha/summary';
/** Returns the responses of a server with one healthy cluster. */
export const healthyResponses = () => ({
  '/version': { version: '0.0.11' },
  [summaryPath]: {
    status: [quorumRow, lrmRow, serviceRow],
    groups: [],
    resources: [{ cluster_name: 'lab', sid: 'vm:100', type: 'vm', max_restart: null }],
  },
  '/proxmox/cluster/status': [clusterRow],
  '/proxmox/cluster/resources': [{ lab: [guestRow] }],
});
