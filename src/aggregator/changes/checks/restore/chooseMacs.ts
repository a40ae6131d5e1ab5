import { KeyedQueue } from '../../../../base/keyedQueue.ts';
import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { isVacant } from '../../../../pve/api/readVmidState.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { MacOwner } from '../../facts/clusterAccess.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { macsIn } from './fleetMacs.ts';
import { restoreMessages as messages } from './restoreMessages.ts';

/** Decides whether a restored guest keeps the MAC addresses and the UUID in its backup. */

export interface MacChoice {
  readonly shouldKeep: boolean;
  /** Explains the choice in a preview; empty if it needs no explanation. */
  readonly findings: readonly CheckResult[];
  /** Why the guest does not keep its addresses, although it replaces its original. */
  readonly reason?: string;
}

/** A restore as a new guest. */
export interface MacRequest {
  readonly backup: InspectedBackup;
  readonly vmid: number;
  /** The option `keep_mac_addresses`. */
  readonly requested: boolean | undefined;
}

/** Lets the first of two simultaneous restores keep its addresses. In two processes, both may get new ones. */
const claimQueue = new KeyedQueue();

/**
 * By default, a new guest keeps its addresses only if it replaces its original, and if no other guest has one of them.
 *
 * @param planned the guests that the earlier steps of a preview create
 */
export async function chooseMacs(
  request: MacRequest,
  probe: ClusterProbe,
  planned: readonly MacOwner[] = [],
): Promise<MacChoice> {
  const claims = request.requested === undefined ? await probe.api.readClaimedMacs?.() : [];
  return chooseAmong(request, probe, [...planned, ...(claims ?? [])]);
}

/**
 * Like {@link chooseMacs}, for a restore that is about to be sent. It stores its own claim, then reads the other claims,
 * and then the guests. So one of two restores always sees the other.
 */
export async function claimMacs(
  request: MacRequest,
  probe: ClusterProbe,
  saveClaim: (macs: readonly string[]) => Promise<void>,
): Promise<MacChoice> {
  if (!(await mayKeep(request, probe))) return { shouldKeep: false, findings: [] };
  const macs = macsIn(request.backup.config.values);
  const claims = await claimQueue.run(macs.join(), async () => {
    await saveClaim(macs);
    return (await probe.api.readClaimedMacs?.()) ?? [];
  });
  const choice = await chooseAmong(request, probe, claims);
  if (!choice.shouldKeep) await saveClaim([]);
  return choice;
}

/** An overwritten guest gets new addresses only if the backup would add one that another guest is known to have. */
export async function chooseOverwriteMacs(
  backup: InspectedBackup,
  vmid: number,
  config: Readonly<Record<string, string>>,
  probe: ClusterProbe,
): Promise<MacChoice> {
  const current = macsIn(config);
  const added = macsIn(backup.config.values).filter((mac) => !current.includes(mac));
  if (added.length === 0) return { shouldKeep: true, findings: [] };
  const claims = (await probe.api.readClaimedMacs?.()) ?? [];
  const { owners, unknownVmids } = await probe.fleetMacs();
  return (
    findConflict(added, vmid, [...claims, ...owners]) ?? {
      shouldKeep: true,
      findings: unknownVmids.every((other) => other === vmid)
        ? []
        : [warning('macs_unchecked', messages.overwriteMacsUnchecked.finding())],
    }
  );
}

/** Returns whether the guest of a backup is gone, and the datacenter does not let it have its VMID back. */
export async function needsOtherVmid({ listEntry }: InspectedBackup, probe: ClusterProbe): Promise<boolean> {
  if (listEntry.vmid === null || listEntry.vmid < 100 || (await probe.facts()).guests.has(listEntry.vmid))
    return false;
  const state = await probe.vmidState(listEntry.vmid);
  return state !== 'available' && isVacant(state);
}

async function replacesOriginal({ backup, vmid }: MacRequest, probe: ClusterProbe): Promise<boolean> {
  return vmid === backup.listEntry.vmid || needsOtherVmid(backup, probe);
}

async function mayKeep(request: MacRequest, probe: ClusterProbe): Promise<boolean> {
  return request.requested ?? replacesOriginal(request, probe);
}

async function chooseAmong(
  request: MacRequest,
  probe: ClusterProbe,
  claims: readonly MacOwner[],
): Promise<MacChoice> {
  const { backup, vmid, requested } = request;
  if (!(await mayKeep(request, probe))) return { shouldKeep: false, findings: [] };
  const macs = macsIn(backup.config.values);
  if (requested === undefined && macs.length > 0) {
    const { owners, unknownVmids } = await probe.fleetMacs();
    const claimed = claims.map((claim) =>
      claim.backup === backup.listEntry.volume ? { ...claim, macs } : claim,
    );
    const conflict = findConflict(macs, vmid, [...claimed, ...owners]);
    if (conflict !== null) return conflict;
    if (unknownVmids.some((other) => other !== vmid)) return renewed(messages.macsUnchecked());
  }
  return {
    shouldKeep: true,
    findings: (await replacesOriginal(request, probe))
      ? [note('identity_kept', messages.identityKept.finding())]
      : [],
  };
}

function findConflict(macs: readonly string[], vmid: number, owners: readonly MacOwner[]): MacChoice | null {
  const others = owners.filter(
    (owner) => owner.vmid !== vmid && owner.macs.some((mac) => macs.includes(mac)),
  );
  if (others.length === 0) return null;
  const [local] = others.flatMap((owner) => owner.vmid ?? []);
  return renewed(
    local === undefined
      ? messages.macTakenElsewhere()
      : messages.macTaken({ guest: guestLabel({ vmid: local }) }),
  );
}

function renewed(reason: string): MacChoice {
  return {
    shouldKeep: false,
    reason,
    findings: [
      warning(
        'identity_renewed',
        explain(messages.identityRenewed.finding(), joinSentences(messages.identityRenewed(), reason)),
      ),
    ],
  };
}
