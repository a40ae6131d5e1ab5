import { deepEqual } from '../../../base/deepEqual.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { orNull } from '../../../http/orNull.ts';
import { pbsApi } from '../../../pbs/pbsApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { DatastoreBackend, ServerState } from './serverState.ts';

/** Reads which machine a backup server is, and where its datastores are. Both rarely change. */

export type ServerIdentity = Pick<
  ServerState,
  'version' | 'instanceId' | 'fingerprint' | 'addresses' | 'machine' | 'pastSyncs'
>;

/** A boot time is computed from the uptime, so it varies with the delay of the response. */
const bootToleranceMs = 5_000;
const defaultS3Region = 'us-west-1';

/** Reads a server's identity. Only the version is required; any other part that fails keeps its previous value. */
export async function readIdentity(
  get: PveGet,
  previous: ServerIdentity,
  now: () => number,
): Promise<ServerIdentity> {
  const { version, release } = await pbsApi.version.read(get);
  const identity = await orNull(pbsApi.identity.read(get));
  const network = await orNull(pbsApi.network.readAll(get));
  const status = await orNull(pbsApi.nodeStatus.read(get));
  const cidrs = network?.flatMap(({ cidr, cidr6 }) => [cidr, cidr6]).filter((cidr) => cidr !== null);
  const machine = status && {
    cpuModel: status.cpuinfo?.model ?? null,
    cpuCount: status.cpuinfo?.cpus ?? null,
    memoryBytes: status.memory?.total ?? null,
    kernel: status.kversion,
    bootedAtMs: status.uptime === null ? null : stabilize(now() - status.uptime * 1000, previous),
  };
  return {
    version: release === null ? version : `${version}.${release}`,
    instanceId: identity?.['pbs-instance-id'] ?? previous.instanceId,
    fingerprint: status?.info.fingerprint ?? previous.fingerprint,
    addresses: cidrs?.map((cidr) => cidr.replace(/\/\d+$/, '')) ?? previous.addresses,
    machine: machine ?? previous.machine,
    pastSyncs: await readPastSyncs(get, previous.pastSyncs),
  };
}

/** The worker ID is `remote:remoteStore:store:ns:job`. Earlier results are kept, because the server rotates its tasks. */
async function readPastSyncs(
  get: PveGet,
  known: ServerState['pastSyncs'],
): Promise<ServerState['pastSyncs']> {
  const tasks = await orNull(pbsApi.tasks.readAll(get, { typefilter: 'syncjob', limit: 1_000 }));
  const syncs = [...known];
  for (const id of new Set(tasks?.map((task) => task.worker_id))) {
    const [, remoteStore = '', store = '', ns = ''] = (id ?? '').split(':');
    const sync = { store, ns, remoteStore };
    if (!syncs.some((other) => deepEqual(other, sync))) syncs.push(sync);
  }
  return syncs;
}

function stabilize(bootedAtMs: number, { machine }: ServerIdentity): number {
  const knownMs = machine?.bootedAtMs ?? bootedAtMs;
  return Math.abs(bootedAtMs - knownMs) < bootToleranceMs ? knownMs : bootedAtMs;
}

/** Reads the backends by datastore. It omits those that cannot be read. */
export async function readBackends(get: PveGet): Promise<Map<string, DatastoreBackend>> {
  const rows = (await orNull(pbsApi.datastoreConfigs.readAll(get))) ?? [];
  const hasS3 = rows.some(({ backend }) => backend?.includes('s3'));
  const services = hasS3 ? await orNull(pbsApi.s3Endpoints.readAll(get)) : null;
  const backends = new Map<string, DatastoreBackend>();
  for (const { name, path, backend } of rows) {
    const { head, pairs } = parsePropertyString(backend ?? '');
    const service = services?.find(({ id }) => id === pairs.get('client'));
    const host = service?.endpoint
      .replace('{{bucket}}.', '')
      .replace('{{region}}', service.region ?? defaultS3Region);
    backends.set(name, {
      type: head || (pairs.get('type') ?? 'filesystem'),
      path,
      bucket: pairs.get('bucket') ?? null,
      endpointHost: host ?? null,
    });
  }
  return backends;
}
