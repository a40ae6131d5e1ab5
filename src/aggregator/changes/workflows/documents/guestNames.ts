import { createHash } from 'node:crypto';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { hasCopySettings } from '../../../collect/testCopies/copyMark.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { maxConcurrentEntries } from '../../checks/documentEntries/resolveEntry.ts';
import { setupMessages } from '../../checks/documentEntries/setupMessages.ts';
import { desiredName } from '../../checks/settings/optionChanges.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { isBeingBuilt } from '../../facts/cluster/guestState.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';

/** The guests with one name. */
export interface NameMatches {
  readonly matches: readonly { readonly vmid: number; readonly isTemplate: boolean }[];
  /** A guest whose name is not known, so that it may be one of them. */
  readonly unknownVmid: number | undefined;
}

/**
 * Finds guests by name. The resource list has the name of a new guest only after several seconds, and none for an offline
 * node, so the configurations decide. Rejects with `HttpFailure`.
 */
export async function findGuestsByName(
  probe: ClusterProbe,
  kind: GuestKind,
  name: string,
  onlyNode?: unknown,
): Promise<NameMatches> {
  const { guests, nodes } = await probe.facts();
  const matches: NameMatches['matches'][number][] = [];
  let unknownVmid: number | undefined;
  const candidates = [...guests.values()].filter(
    (guest) =>
      guest.kind === kind &&
      (onlyNode ?? guest.node) === guest.node &&
      (!guest.name ||
        guest.name === name ||
        /^(?:VM|CT) ?\d+$/.test(guest.name) ||
        isBeingBuilt({ lock: guest.lock ?? '' })),
  );
  await forEachBounded(candidates, maxConcurrentEntries, async ({ vmid, node, name: listed, template }) => {
    const isOffline = node === null || nodes.some((other) => other.name === node && other.online === false);
    const state = isOffline ? null : await orNull(probe.followedGuestState(node, kind, vmid));
    if (state !== null && hasCopySettings(vmid, state.next)) return;
    const actual = state === null ? listed : state.next[kind === 'lxc' ? 'hostname' : 'name'];
    if (actual === name)
      matches.push({ vmid, isTemplate: state === null ? template : state.next.template === '1' });
    else if (state === null || (actual === undefined && isBeingBuilt(state.live))) unknownVmid = vmid;
  });
  return { matches: matches.sort((a, b) => a.vmid - b.vmid), unknownVmid };
}

/** Returns the node to which an entry's name is limited. Each node can have its own template of one name. */
export function nameScope(payload: { readonly make_template?: unknown; readonly node?: unknown }): unknown {
  return payload.make_template === true ? payload.node : undefined;
}

/** Covers the time until Proxmox lists the new guest, even if the response to its creation is lost. */
const claimMs = 4 * 60_000;

/**
 * Ties a name to one VMID right before its guest is created, and returns why it must not be created, or `null`. Applies that chose
 * the same VMID share the claim, because Proxmox accepts only one of them.
 */
export async function claimName(
  diff: ParsedDiff,
  cluster: IntentCluster,
  { leases }: IntentStore,
): Promise<string | null> {
  const name = desiredName(diff) ?? '';
  const digest = createHash('sha256')
    .update(`${cluster.key}/${diff.kind}/${name}/${nameScope(diff.payload) ?? ''}`)
    .digest('hex')
    .slice(0, 32);
  const claim = (): Promise<boolean> =>
    leases.claim(`guest-name/${digest}`, String(diff.payload.vmid), claimMs);
  if (!(await claim())) return setupMessages.nameClaimed({ name });
  try {
    const { matches, unknownVmid: vmid } = await findGuestsByName(
      new ClusterProbe(cluster.api),
      diff.kind,
      name,
      nameScope(diff.payload),
    );
    // The reads may have used up much of the claim.
    if (matches.length > 0 || !(await claim())) return setupMessages.nameClaimed({ name });
    return vmid === undefined
      ? null
      : setupMessages.nameUnknown({ name, guest: guestLabel({ kind: diff.kind, vmid }) });
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return planFindingMessages.dependencyUnreadable({ error: error.message });
  }
}
