import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { GuestFacts, GuestReplication } from '../../../contract/model/guests/guestFacts.ts';
import { orNull } from '../../../http/orNull.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../pve/clusterRecords.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { detectReplicationDelay } from '../replication/replicationState.ts';
import { toFleetError } from '../toFleetError.ts';
import { allInterfaces, readGuestRuntimeInfo, readHostName } from './guestRuntimeInfo.ts';

/** Reads the runtime details of one guest on demand: addresses, guest agent data and replication state. */

type RuntimeInfo = Pick<GuestFacts, 'nics' | 'agent' | 'hostName' | 'osName' | 'guestInfoError'>;
type ReplicationInfo = Pick<GuestFacts, 'replications' | 'replicationError'>;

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
  const [runtime, replication] = await Promise.all([
    unavailable === null
      ? readRuntime(address, guest?.status === 'running', get, clock)
      : { ...emptyRuntimeInfo, guestInfoError: unavailable },
    unavailable === null
      ? readReplication(address, get, clock)
      : { replications: null, replicationError: unavailable },
  ]);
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

async function readReplication(
  { node, vmid }: GuestAddress,
  get: ClusterApiClient['get'],
  clock: Clock,
): Promise<ReplicationInfo> {
  try {
    const states = await pveApi.replicationStates.readAll(get, { node, guest: vmid });
    const jobs = states
      .filter(({ guest }) => guest === vmid)
      .map((state) => toReplication(state, clock.now()));
    return { replications: jobs, replicationError: null };
  } catch (error) {
    return { replications: null, replicationError: toFleetError(error, clock.now(), null) };
  }
}

function toReplication(state: ReplicationState, nowMs: number): GuestReplication {
  const { id, target, schedule, disable, last_sync, next_sync, fail_count, error } = state;
  return {
    id,
    target,
    schedule,
    isDisabled: disable === true,
    // Proxmox uses zero for "never".
    lastSyncSeconds: last_sync === 0 ? null : last_sync,
    nextSyncSeconds: next_sync === 0 ? null : next_sync,
    failures: fail_count,
    problem: detectReplicationDelay(state, nowMs)?.problem ?? null,
    error,
  };
}
