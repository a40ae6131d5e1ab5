import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { orNull } from '../../../http/orNull.ts';
import type { ParsedGuestConfig } from '../../../pve/guestConfig.ts';
import { compareIdentities, type GuestIdentity, toGuestIdentity } from '../../../pve/guestIdentity.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { GuestFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { haStateOf } from '../restore/restoreFindings.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import type { RecoverySources } from './recoverySources.ts';

/** Reads whether a particular guest, an original or a copy, exists and runs. */

/** How long to wait for a cluster whose last poll failed. */
const lostClusterTimeoutMs = 2_000;

export interface CopyAddress {
  readonly cluster: string;
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly identity: GuestIdentity;
}

export interface FoundCopy extends Pick<GuestFacts, 'vmid' | 'kind' | 'name' | 'pool'> {
  readonly node: string;
  readonly config: ParsedGuestConfig;
  readonly isInHa: boolean;
}

export interface CopyState {
  /** `haStarts`: HA will start or recover it. `isolated`: its node responds, but has left the cluster. */
  readonly state: 'gone' | 'unknown' | 'stopped' | 'running' | 'haStarts' | 'isolated';
  /** Set if it was read, and has exactly the expected identity. */
  readonly found?: FoundCopy;
}

/** Returns why no other copy of a guest in this state may start, or `null`. */
export function describeConflict({ state }: CopyState, address: CopyAddress): string | null {
  if (state !== 'running' && state !== 'haStarts' && state !== 'isolated') return null;
  return messages[state]({ guest: guestLabel(address), cluster: address.cluster });
}

export function originalOf({ recovery, vmid, kind, originalIdentity }: RecoveredGuest): CopyAddress {
  return { cluster: recovery.source, vmid, kind, identity: originalIdentity };
}

export function copyOf({ recovery, newVmid, kind, identity }: RecoveredGuest): CopyAddress {
  return { cluster: recovery.target, vmid: newVmid, kind, identity };
}

interface Clusters {
  readonly clock: Clock;
  clusterOf(key: string): IntentCluster | null;
}

/** Caches its reads, so it must not outlive one plan or check. */
export class CopyReader {
  readonly #intent: Clusters;
  readonly #sources: RecoverySources;
  readonly #probes = new Map<string, Promise<ClusterProbe | null>>();

  constructor(intent: Clusters, sources: RecoverySources) {
    this.#intent = intent;
    this.#sources = sources;
  }

  /** Returns `null` if the cluster cannot be read. */
  probeOf(cluster: string): Promise<ClusterProbe | null> {
    const probe = this.#probes.get(cluster) ?? this.#connect(cluster);
    this.#probes.set(cluster, probe);
    return probe;
  }

  async read(address: CopyAddress): Promise<CopyState> {
    const probe = await this.probeOf(address.cluster);
    if (probe === null) return { state: 'unknown' };
    const guest = (await probe.facts()).guests.get(address.vmid);
    if (guest === undefined)
      return { state: (await orNull(probe.isVmidFree(address.vmid))) ? 'gone' : 'unknown' };
    if (guest.kind !== address.kind) return { state: 'gone' };
    return (
      (await orNull(this.#readListed(probe, guest, address))) ?? {
        state: guest.status === 'running' ? 'running' : 'unknown',
      }
    );
  }

  async #readListed(
    probe: ClusterProbe,
    guest: GuestFacts,
    { cluster, identity }: CopyAddress,
  ): Promise<CopyState> {
    const facts = await probe.facts();
    const { vmid, kind } = guest;
    const node = guest.node ?? '';
    const requested = haStateOf(facts, vmid);
    const mayBeRequested =
      requested === undefined ? guest.haState != null : /^(?:started|enabled)$/.test(requested ?? '');
    const willStart = mayBeRequested && guest.haState !== 'error';
    if (!facts.nodes.some(({ name, online }) => name === node && online === true)) {
      if (willStart) return { state: 'haStarts' };
      return { state: this.#sources.isIsolated(cluster, node) ? 'isolated' : 'unknown' };
    }
    const [config, { status }] = await Promise.all([
      probe.guestConfig(node, kind, vmid),
      probe.guestStatus(node, kind, vmid),
    ]);
    const match = compareIdentities(identity, toGuestIdentity(config));
    // A failed restore leaves an empty VM, which contradicts no identity.
    if (match === 'different' || config.disks.length + config.nics.length === 0) return { state: 'gone' };
    const idleState = willStart ? 'haStarts' : 'stopped';
    return {
      state: status === 'stopped' ? idleState : 'running',
      ...(match !== 'similar' && { found: { ...guest, node, config, isInHa: requested !== null } }),
    };
  }

  async #connect(cluster: string): Promise<ClusterProbe | null> {
    const api = this.#intent.clusterOf(cluster)?.api;
    if (api === undefined) return null;
    const probe = new ClusterProbe(api);
    const reading = orNull(probe.facts().then(() => probe));
    if (this.#sources.errorOf(cluster) === null) return reading;
    await waitWithTimeout(reading, this.#intent.clock, lostClusterTimeoutMs);
    return Promise.race([reading, null]);
  }
}
