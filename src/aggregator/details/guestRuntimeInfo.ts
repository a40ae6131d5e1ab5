import type { GuestFacts, GuestNic } from '../../contract/model/guestFacts.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import {
  agentHostName,
  agentInterfaces,
  type ConfiguredNic,
  containerInterfaces,
  type GuestHardware,
  type ReportedInterface,
} from '../../pve/guestHardware.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';

/** The network state that a running guest reports, merged with its configuration. */
export interface GuestRuntimeInfo {
  readonly nics: readonly (GuestNic & Omit<ConfiguredNic, 'fixedAddresses'>)[];
  readonly agent: GuestFacts['agent'];
  /** All interfaces under the guest's own names. `null` if they were not reported. */
  readonly reported: readonly ReportedInterface[] | null;
}

/**
 * Reads IP addresses from a VM's guest agent or a container's host. Never rejects, because a stopped agent or an
 * older Proxmox version is no reason to omit the guest.
 *
 * @param path `/nodes/{node}/{qemu|lxc}/{vmid}`
 */
export async function readGuestRuntimeInfo(
  kind: 'qemu' | 'lxc',
  path: string,
  hardware: GuestHardware,
  isRunning: boolean,
  get: ClusterApiClient['get'],
): Promise<GuestRuntimeInfo> {
  const toInfo = (
    agent: GuestRuntimeInfo['agent'],
    reported: readonly ReportedInterface[] | null,
  ): GuestRuntimeInfo => ({
    agent,
    reported,
    nics: hardware.nics.map((nic) => withAddresses(nic, reported)),
  });
  if (kind === 'lxc') {
    const response = isRunning ? await get(`${path}/interfaces`).catch(() => null) : null;
    return toInfo(null, containerInterfaces(response));
  }
  if (!hardware.hasAgent) return toInfo('off', null);
  if (!isRunning) return toInfo('stopped', null);
  try {
    const reported = agentInterfaces(await get(`${path}/agent/network-get-interfaces`));
    return toInfo(reported === null ? 'unknown' : 'answering', reported);
  } catch (error) {
    return toInfo(agentStateAfterError(error), null);
  }
}

/** Proxmox returns a plain 500 when the agent does not respond. Other errors occur before the agent is reached. */
function agentStateAfterError(error: unknown): GuestRuntimeInfo['agent'] {
  if (!(error instanceof HttpFailure)) return 'unknown';
  if (error.code === 'forbidden') return 'forbidden';
  return error.code === 'httpError' && error.httpStatus === 500 ? 'silent' : 'unknown';
}

/** Returns the host name from the guest agent, or from a container's configuration. `null` if it is unknown. */
export async function readHostName(
  path: string,
  hardware: GuestHardware,
  { agent }: GuestRuntimeInfo,
  get: ClusterApiClient['get'],
): Promise<string | null> {
  if (agent !== 'answering') return hardware.hostName;
  return agentHostName(await get(`${path}/agent/get-host-name`).catch(() => null));
}

/**
 * Matches the guest's interfaces by MAC address, which bridges and VLANs share with their network device. Interfaces
 * without a configured MAC address, such as tunnels, are ignored.
 */
function withAddresses(
  { fixedAddresses, ...nic }: ConfiguredNic,
  reported: readonly ReportedInterface[] | null,
): GuestRuntimeInfo['nics'][number] {
  const { mac } = nic;
  const live = mac === null ? [] : (reported ?? []).filter((iface) => iface.mac === mac);
  const found = [...new Set(live.flatMap((iface) => iface.addresses))];
  const addresses = live.length > 0 ? found : fixedAddresses.length > 0 ? [...fixedAddresses] : null;
  return { ...nic, addresses };
}
