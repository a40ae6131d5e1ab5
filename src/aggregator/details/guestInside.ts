import type { GuestFacts, GuestNic } from '../../contract/model/guestFacts.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import {
  agentHostName,
  agentInterfaces,
  type ConfiguredNic,
  type ConfiguredParts,
  containerInterfaces,
  type ReportedInterface,
} from '../../pve/guestParts.ts';
import type { ClusterPaths } from '../clusterPaths.ts';

/** The network state that a running guest reports, merged with its configuration. */
export interface GuestInside {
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
export async function readGuestInside(
  kind: 'qemu' | 'lxc',
  path: string,
  configured: ConfiguredParts,
  isRunning: boolean,
  get: ClusterPaths['get'],
): Promise<GuestInside> {
  const inside = (
    agent: GuestInside['agent'],
    reported: readonly ReportedInterface[] | null,
  ): GuestInside => ({ agent, reported, nics: configured.nics.map((nic) => withAddresses(nic, reported)) });
  if (kind === 'lxc') {
    const answer = isRunning ? await get(`${path}/interfaces`).catch(() => null) : null;
    return inside(null, containerInterfaces(answer));
  }
  if (!configured.hasAgent) return inside('off', null);
  if (!isRunning) return inside('stopped', null);
  try {
    const reported = agentInterfaces(await get(`${path}/agent/network-get-interfaces`));
    return inside(reported === null ? 'unknown' : 'answering', reported);
  } catch (error) {
    return inside(agentThatFails(error), null);
  }
}

/** Proxmox returns a plain 500 when the agent does not respond. Other errors occur before the agent is reached. */
function agentThatFails(error: unknown): GuestInside['agent'] {
  if (!(error instanceof HttpFailure)) return 'unknown';
  if (error.code === 'forbidden') return 'forbidden';
  return error.code === 'httpError' && error.httpStatus === 500 ? 'silent' : 'unknown';
}

/** Returns the host name from the guest agent, or from a container's configuration. `null` if it is unknown. */
export async function readHostName(
  path: string,
  configured: ConfiguredParts,
  { agent }: GuestInside,
  get: ClusterPaths['get'],
): Promise<string | null> {
  if (agent !== 'answering') return configured.hostName;
  return agentHostName(await get(`${path}/agent/get-host-name`).catch(() => null));
}

/**
 * Matches the guest's interfaces by MAC address, which bridges and VLANs share with their network device. Interfaces
 * without a configured MAC address, such as tunnels, are ignored.
 */
function withAddresses(
  { fixedAddresses, ...nic }: ConfiguredNic,
  reported: readonly ReportedInterface[] | null,
): GuestInside['nics'][number] {
  const { mac } = nic;
  const live = mac === null ? [] : (reported ?? []).filter((card) => card.mac === mac);
  const found = [...new Set(live.flatMap((card) => card.addresses))];
  const addresses = live.length > 0 ? found : fixedAddresses.length > 0 ? [...fixedAddresses] : null;
  return { ...nic, addresses };
}
