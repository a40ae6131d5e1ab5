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

/** What a guest reports of itself, put to what its configuration says. */
export interface GuestInside {
  readonly nics: readonly (GuestNic & Omit<ConfiguredNic, 'fixedAddresses'>)[];
  readonly agent: GuestFacts['agent'];
  /** All interfaces that the guest has, under its own names; `null` when nobody reported. */
  readonly reported: readonly ReportedInterface[] | null;
}

/**
 * Asks the agent of a machine, or the host of a container, for addresses. Never rejects: an agent that does not run and a path
 * that this release has not are no reason to leave a guest out.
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

/** Proxmox answers with a plain error when the agent does not; anything else is between us and the node, and says nothing of it. */
function agentThatFails(error: unknown): GuestInside['agent'] {
  if (!(error instanceof HttpFailure)) return 'unknown';
  if (error.code === 'forbidden') return 'forbidden';
  return error.code === 'httpError' && error.httpStatus === 500 ? 'silent' : 'unknown';
}

/** Name that a guest gives itself; of a container its configuration has it. `null` when nobody reports. */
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
 * Interfaces in the guest are known by their MAC address, which bridges and VLANs on a card share with it; those that have none of
 * ours (tunnels, containers) count for nothing.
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
