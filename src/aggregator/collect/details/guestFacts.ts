import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { GuestFacts, GuestReplication } from '../../../contract/model/guests/guestFacts.ts';
import { replicationOf } from '../../../contract/model/replicationOf.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import { orNull } from '../../../http/orNull.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import { allInterfaces, readGuestRuntimeInfo, readHostName } from './guestRuntimeInfo.ts';

/** Reads the runtime details of one guest on demand: addresses, guest agent data and replication state. */

type RuntimeInfo = Pick<GuestFacts, 'nics' | 'agent' | 'hostName' | 'osName' | 'guestInfoError'>;
type ReplicationInfo = Pick<GuestFacts, 'replications' | 'lastKnownReplications' | 'replicationError'>;

/** Reads the IP addresses, guest agent data and replication state of one guest. Each part can fail independently. */
export async function readGuestFacts(
  { key, get }: ClusterApiClient,
  records: FleetRecords,
  vmid: number,
  clock: Clock,
): Promise<GuestFacts> {
  const guest = records.guests.find((candidate) => candidate.vmid === vmid);
  const node = records.nodes.find(({ name }) => name === guest?.node);
  const unavailable =
    node?.online === false
      ? fleetError('nodeUnreachable', collectMessages.nodeOffline({ node: node.name }), {
          sinceMs: node.offlineSinceMs,
        })
      : (guest?.node ?? null) === null
        ? fleetError('nodeUnreachable', detailReadMessages.guestNodeUnknown())
        : null;
  const address: GuestAddress = {
    node: guest?.node ?? '',
    kind: guest?.kind === 'lxc' ? 'lxc' : 'qemu',
    vmid,
  };
  const runtime =
    unavailable === null
      ? await readRuntime(address, guest?.status === 'running', get, clock)
      : { ...emptyRuntimeInfo, guestInfoError: unavailable };
  const replication = describeReplication(records, vmid, unavailable);
  return { serverTimeMs: clock.now(), cluster: key, vmid, ...runtime, ...replication };
}

const emptyRuntimeInfo: RuntimeInfo = {
  nics: [],
  agent: null,
  hostName: null,
  osName: null,
  guestInfoError: null,
};

async function readRuntime(
  guest: GuestAddress,
  isRunning: boolean,
  get: ClusterApiClient['get'],
  clock: Clock,
): Promise<RuntimeInfo> {
  try {
    const hardware = parseGuestHardware(
      guest.kind,
      await pveApi.guestConfig.read(get, { ...guest, current: 1 }),
    );
    if (hardware === null) return { ...emptyRuntimeInfo, guestInfoError: malformedResponse };
    const runtime = await readGuestRuntimeInfo(guest, hardware, isRunning, get);
    const { agent } = runtime;
    const [hostName, osName] = await Promise.all([
      readHostName(guest, hardware, runtime, get),
      agent === 'responding' ? orNull(pveApi.agentOsInfo.read(get, guest).then(({ name }) => name)) : null,
    ]);
    return {
      nics: allInterfaces(runtime),
      agent,
      hostName,
      osName,
      guestInfoError: null,
    };
  } catch (error) {
    return { ...emptyRuntimeInfo, guestInfoError: toFleetError(error, clock.now(), null) };
  }
}

const malformedResponse: FleetError = fleetError('unexpectedShape', detailReadMessages.malformedResponse());

function describeReplication(
  { clusters: [cluster] }: FleetRecords,
  vmid: number,
  unavailable: FleetError | null,
): ReplicationInfo {
  const jobs = replicationOf(cluster)?.jobs.filter((job) => job.vmid === vmid);
  const reason = jobs === undefined ? cluster?.replicationError : jobs[0]?.readError;
  const error =
    unavailable ?? cluster?.freshness.error ?? (reason == null ? null : fleetError('httpError', reason));
  const synced = jobs?.filter(({ lastSyncMs }) => lastSyncMs !== null) ?? [];
  return {
    replications: error === null ? (jobs?.map(toReplication) ?? null) : null,
    ...(error !== null && synced.length > 0 && { lastKnownReplications: synced.map(toReplication) }),
    replicationError: error,
  };
}

function toReplication(job: ReplicationJob): GuestReplication {
  const {
    jobId,
    target,
    schedule,
    isEnabled,
    lastSyncMs,
    nextSyncMs,
    failCount,
    delay,
    error,
    cause,
    missingVolumes,
  } = job;
  return {
    id: jobId,
    target,
    schedule,
    isDisabled: !isEnabled,
    lastSyncSeconds: lastSyncMs && lastSyncMs / 1000,
    nextSyncSeconds: nextSyncMs && nextSyncMs / 1000,
    failures: failCount,
    problem: delay,
    error: error ?? null,
    cause,
    missingVolumes,
  };
}
