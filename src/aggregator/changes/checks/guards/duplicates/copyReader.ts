import { waitWithTimeout } from '../../../../../base/waitWithTimeout.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { isIsolated } from '../../../../../domain/states/nodeStates.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { ParsedGuestConfig } from '../../../../../pve/guestConfig.ts';
import {
  compareIdentities,
  type GuestIdentity,
  haveSameIds,
  toGuestIdentity,
} from '../../../../../pve/guestIdentity.ts';
import {
  areOfOtherGuests,
  isNewSince,
  periodAt,
  toNodeSeconds,
} from '../../../../collect/vmids/vmidTimeline.ts';
import type { RecoveredGuest } from '../../../../store/repositories/recoveryRepository.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import { haStateOf } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../../facts/cluster/taskHistory.ts';
import type { CopySources } from '../../../facts/clusterAccess.ts';
import { guardMessages as messages } from '../guardMessages.ts';

/** Reads whether a particular guest, an original or a copy, exists and runs. */

/** How long to wait for a cluster whose last poll failed. */
const lostClusterTimeoutMs = 2_000;

export interface CopyAddress {
  readonly cluster: string;
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly identity: GuestIdentity;
  /** Whether it is known to have left this VMID, so that only a restore can have brought it back. */
  readonly hasVanished?: boolean | undefined;
  /** When it is known to have existed. A guest that came after that is another one, unless it was restored. */
  readonly seenAtSeconds?: number | undefined;
  /** Whether the user has said that a guest that came without a task, and has this identity, is the one. */
  readonly acceptsUnproven?: boolean;
  /** The lost guest of the same cluster that it must be a copy of. */
  readonly lost?: { readonly vmid: number; readonly lastSeenMs: number };
}

export interface FoundCopy extends Pick<GuestFacts, 'vmid' | 'kind' | 'name' | 'pool'> {
  readonly node: string;
  readonly config: ParsedGuestConfig;
  readonly isInHa: boolean;
}

export interface CopyState {
  /** `haStarts`: HA will start or recover it. `isolated`: its node responds, but has left the cluster. */
  readonly state: 'gone' | 'unknown' | 'stopped' | 'running' | 'haStarts' | 'isolated';
  /** Whether a read failed or the token cannot see it, although its node is not down. */
  readonly isUnread?: boolean;
  /** Whether it is gone, and a new guest has its VMID and its name. */
  readonly hasNamesake?: boolean;
  /** Set if it is gone, and a new guest with this VMID has its MAC address. */
  readonly replacement?: 'running' | 'stopped';
  /** Whether such a new guest came without a task, so that it may be this one after all. */
  readonly isUnproven?: boolean;
  /** Set if it was read, and has exactly the expected identity. */
  readonly found?: FoundCopy;
}

/** Returns why no other copy of a guest in this state may start, or `null`. */
export function describeConflict({ state }: CopyState, address: CopyAddress): string | null {
  if (state !== 'running' && state !== 'haStarts' && state !== 'isolated') return null;
  return messages[state]({ guest: guestLabel(address), cluster: address.cluster });
}

/** Whether a guest may be the one with an identity, or a copy of it. A restore can give it new IDs. */
export function mayBeCopyOf(identity: GuestIdentity, config: ParsedGuestConfig): boolean {
  return compareIdentities(identity, toGuestIdentity(config)) !== 'different';
}

export function originalOf({
  recovery,
  vmid,
  kind,
  originalIdentity,
  hasVanished,
}: RecoveredGuest): CopyAddress {
  return { cluster: recovery.source, vmid, kind, identity: originalIdentity, hasVanished };
}

export function copyOf({ recovery, newVmid, kind, identity }: RecoveredGuest): CopyAddress {
  return { cluster: recovery.target, vmid: newVmid, kind, identity };
}

/** Whether a guest has got one of a lost guest's MAC addresses since that was last seen, as far as the history shows. */
async function wasGivenAddress(
  { api }: ClusterProbe,
  vmid: number,
  { identity, seenAtSeconds }: CopyAddress,
): Promise<boolean> {
  if (seenAtSeconds === undefined) return false;
  const macs = identity.macs.map((mac) => mac.toLowerCase());
  const hasMac = (ids: readonly string[]): boolean => macs.some((mac) => ids.includes(mac));
  // The entry without `after` has the last recorded addresses, so it stands for a change that is not recorded yet.
  return ((await api.storedEvidence?.idChanges(vmid)) ?? []).some(
    ({ before, after, atMs = Number.POSITIVE_INFINITY }) =>
      !hasMac(before) && (after === null || hasMac(after)) && atMs > seenAtSeconds * 1000,
  );
}

/** Caches its reads, so it must not outlive one plan or check. */
export class CopyReader {
  readonly #sources: CopySources | undefined;
  readonly #probes = new Map<string, Promise<ClusterProbe | null>>();
  readonly #failures = new Map<string, HttpFailure>();

  constructor(sources: CopySources | undefined) {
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
    if (probe === null) return { state: 'unknown', isUnread: this.#responds(address.cluster) };
    const guest = (await probe.facts()).guests.get(address.vmid);
    if (guest === undefined)
      return (await orNull(probe.isVmidFree(address.vmid)))
        ? { state: 'gone' }
        : { state: 'unknown', isUnread: true };
    const copy = await orNull(this.#readListed(probe, guest, address));
    // A guest of the other type is no copy, but it can have taken the MAC address.
    if (guest.kind !== address.kind) return copy?.replacement === undefined ? { state: 'gone' } : copy;
    return copy ?? { state: guest.status === 'running' ? 'running' : 'unknown', isUnread: true };
  }

  async #readListed(probe: ClusterProbe, guest: GuestFacts, address: CopyAddress): Promise<CopyState> {
    const { cluster, identity, hasVanished, seenAtSeconds, lost, acceptsUnproven } = address;
    const facts = await probe.facts();
    const { vmid, kind } = guest;
    const node = guest.node ?? '';
    const requested = haStateOf(facts, vmid);
    const mayBeRequested =
      requested === undefined ? guest.haState != null : /^(?:started|enabled)$/.test(requested ?? '');
    const willStart = mayBeRequested && guest.haState !== 'error';
    const member = facts.nodes.find(({ name }) => name === node);
    if (member?.online !== true) {
      if (willStart) return { state: 'haStarts' };
      if (isIsolated(this.#sources?.recordsOf(cluster)?.nodes.find(({ name }) => name === node)))
        return { state: 'isolated' };
      // A node that was removed from the cluster keeps its guests.
      return {
        state: 'unknown',
        isUnread:
          member === undefined ? guest.node === null || guest.status === 'running' : member.online === null,
      };
    }
    const [config, { status }] = await Promise.all([
      probe.guestConfig(node, kind, vmid),
      probe.guestStatus(node, kind, vmid),
    ]);
    const current = toGuestIdentity(config);
    const match = kind === address.kind ? compareIdentities(identity, current) : 'different';
    // A new VM has its own UUID, even if it is given the old MAC address.
    const usesAddress = config.nics.some(
      ({ mac, isConnected }) => isConnected && identity.macs.includes(mac ?? ''),
    );
    const isUnrelated = match === 'different' && !usesAddress;
    // A failed restore leaves an empty VM, which contradicts no identity.
    if (isUnrelated || config.disks.length + config.nics.length === 0) return { state: 'gone' };
    const sinceSeconds = match === 'similar' ? (hasVanished ? 0 : undefined) : seenAtSeconds;
    const tasks = sinceSeconds === undefined && lost === undefined ? null : await readTaskHistory(probe);
    const period = tasks?.currentPeriodOf(vmid);
    const lostPeriod =
      lost &&
      tasks &&
      periodAt(tasks.timelines.of(lost.vmid), toNodeSeconds(tasks.timelines.ledger, lost.lastSeenMs));
    const isNew = period !== undefined && sinceSeconds !== undefined && isNewSince(period, sinceSeconds);
    const isAnother =
      isNew || (period !== undefined && lostPeriod != null && areOfOtherGuests(period, lostPeriod));
    const isUnproven = period?.line.start === 'appeared' && (match === 'same' || match === 'plausible');
    // Guests that had one address before the loss were set up that way.
    const hasGainedAddress =
      usesAddress && match === 'different' && !isNew && (await wasGivenAddress(probe, vmid, address));
    const hasAddress =
      (match !== 'different' && haveSameIds(identity, current)) || (isNew && usesAddress) || hasGainedAddress;
    if (hasGainedAddress || (isAnother && !(isUnproven && acceptsUnproven)))
      return hasAddress
        ? {
            state: 'gone',
            isUnproven,
            replacement: status === 'stopped' && !willStart ? 'stopped' : 'running',
          }
        : { state: 'gone', isUnproven, hasNamesake: identity.name !== null && identity.name === config.name };
    if (match === 'different') return { state: 'gone' };
    const idleState = willStart ? 'haStarts' : 'stopped';
    return {
      state: status === 'stopped' ? idleState : 'running',
      ...(match !== 'similar' && { found: { ...guest, node, config, isInHa: requested !== null } }),
    };
  }

  /** A reinstalled host rejects the connection. A cluster that accepts the token and then fails is still there. */
  #responds(cluster: string): boolean {
    const failure = this.#failures.get(cluster);
    return failure?.code === 'unexpectedShape' || [403, 500].includes(failure?.httpStatus ?? 0);
  }

  async #connect(cluster: string): Promise<ClusterProbe | null> {
    const api = this.#sources?.apiOf(cluster);
    if (this.#sources === undefined || api === undefined) return null;
    const probe = new ClusterProbe(api);
    const reading = probe.facts().then(
      () => probe,
      (error: unknown) => {
        if (!(error instanceof HttpFailure)) throw error;
        this.#failures.set(cluster, error);
        return null;
      },
    );
    if (this.#sources.recordsOf(cluster)?.clusters[0]?.freshness.error == null) return reading;
    await waitWithTimeout(reading, this.#sources.clock, lostClusterTimeoutMs);
    return Promise.race([reading, null]);
  }
}
