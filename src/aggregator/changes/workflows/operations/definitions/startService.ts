import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { osdIdOf } from '../../../../../contract/operate/startableServices.ts';
import { nodePath } from '../../../../../pve/api/paths.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation } from '../operation.ts';
import { operationStepMessages as messages } from '../operationStepMessages.ts';
import type { OperationCall } from '../sendOperationCall.ts';
import { offlineBlocker } from './nodePower.ts';

/** `missing`: the node has no such service or OSD. `disabled`: an administrator has turned the service off. */
type ServiceState = 'running' | 'stopped' | 'disabled' | 'missing';

/** Proxmox runs `systemctl` for each of about 20 services. */
const listTimeoutMs = 15_000;

async function readState(api: ClusterApi, node: string, service: string): Promise<ServiceState> {
  const id = osdIdOf(service);
  if (id !== null) {
    const osds = await pveApi.cephOsds.read(api.getWithoutFailover ?? api, { node });
    const osd = osds.find(
      (row) => row.id === id && row.buckets.some(({ type, name }) => type === 'host' && name === node),
    );
    return osd === undefined ? 'missing' : osd.isUp ? 'running' : 'stopped';
  }
  const row = (await pveApi.services.readAll(api, { node }, listTimeoutMs)).find(
    ({ name }) => name === service,
  );
  if (row === undefined || row['unit-state'] === 'not-found') return 'missing';
  if (row['active-state'] === 'active') return 'running';
  return row['unit-state'] === 'disabled' || row['unit-state'] === 'masked' ? 'disabled' : 'stopped';
}

/** The operation that starts a stopped service or OSD. It succeeds once the service runs, or Ceph reports the OSD as up. */
export const startService: Operation<NodeSubject, OperationOptions<'start_service'>> = {
  subjectKind: nodes,
  taskTypes: ['srvstart'],
  taskId: ({ service }) => service,
  isIdempotent: true,
  successMessage: ({ service }) => messages.serviceStarted({ service }),
  noOpMessage: ({ service }) => messages.serviceAlreadyRunning({ service }),
  isInDesiredState: async ({ node, isOnline }, { service }, api) =>
    isOnline === true && (await readState(api, node, service)) === 'running',
  async blocker(subject, { service }, api) {
    const { node, isOnline } = subject;
    if (isOnline !== true) return offlineBlocker(subject);
    const state = await readState(api, node, service);
    if (state === 'missing')
      return { code: 'service_unknown', message: messages.serviceMissing({ node, service }) };
    return state === 'disabled'
      ? { code: 'service_disabled', message: messages.serviceDisabled({ node, service }) }
      : null;
  },
  findings: async (_node, _api, options) =>
    options?.service === 'pve-firewall'
      ? [messages.firewallNote.finding()]
      : options?.service === 'lxcfs'
        ? [messages.lxcfsNote.finding()]
        : [],
  // After repeated crashes, systemd refuses to start an OSD. The API cannot reset that.
  rootCommands: async (own, _node, { service }) =>
    osdIdOf(service) === null ? [own] : [`systemctl reset-failed ceph-osd@${osdIdOf(service)}`, own],
  // Without `service`, the second call would start every Ceph daemon of the node.
  call: ({ node }, { service }): OperationCall =>
    osdIdOf(service) === null
      ? { path: `${nodePath(node)}/services/${service}/start`, params: {} }
      : { path: `${nodePath(node)}/ceph/start`, params: { service } },
};
