import { guestLabel } from '../../../../../contract/guestName.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { haStateOf } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { linkedClonesText } from '../../../facts/cluster/linkedClones.ts';
import { removalFindings } from '../../feasibility/diskAccessFindings.ts';
import { firstBlocker } from '../../feasibility/findings.ts';
import type { Rules } from '../rules.ts';
import { guestDataMessages as messages } from './guestDataMessages.ts';

/** The rules for removing a guest's disks. They reject with `HttpFailure`. */

export interface RemovalFacts extends GuestAddress {
  readonly probe: ClusterProbe;
  readonly cluster: string;
  readonly config: Readonly<Record<string, string>>;
  readonly status: string | null;
}

/** Why a guest's deletion cannot be requested. */
export const deletionRequestRules = {
  guestProtected: ({ config, cluster, ...guest }) =>
    config.protection === '1' && {
      code: 'guest_protected',
      message: messages.guestProtected({ guest: guestLabel(guest), cluster }),
    },
  async linkedClones(guest) {
    const clones = await guest.probe.linkedClones(guest);
    return clones.length > 0 && { code: 'template_in_use', message: linkedClonesText(guest, clones) };
  },
} satisfies Rules<RemovalFacts>;

/** Why a guest cannot be deleted now. */
export const deletionRules = {
  notStopped({ cluster, ...guest }) {
    const status = guest.status ?? changeServiceMessages.unknownState();
    const message = messages.guestNotStopped({ guest: guestLabel(guest), cluster, status });
    return status !== 'stopped' && { code: 'guest_not_stopped', message };
  },
  storageUnusable: async (guest) => firstBlocker(await removalFindings(guest.probe, guest, guest.config)),
} satisfies Rules<RemovalFacts>;

/** Why a guest cannot be overwritten now, with any backup. */
export const overwriteRules = {
  notStopped: deletionRules.notStopped,
  async haWouldStart({ probe, ...guest }) {
    const facts = await probe.facts();
    // A token for one pool cannot read the requested state, but sees the current one.
    const state = probe.api.onlyMyGuests
      ? (facts.guests.get(guest.vmid)?.haState ?? null)
      : haStateOf(facts, guest.vmid);
    const params = { guest: guestLabel(guest) };
    if (state === undefined) return { code: 'ha_unknown', message: messages.haUnknown(params) };
    const wouldStart = state === 'started' || state === 'enabled';
    return wouldStart && { code: 'ha_would_start', message: messages.haWouldStart(params) };
  },
} satisfies Rules<RemovalFacts>;

interface OverwriteFacts extends Pick<RemovalFacts, 'kind' | 'vmid' | 'config'> {
  readonly backup: { readonly volume: string; readonly vmid: number | null; readonly kind: string | null };
}

const labelOf = ({ kind, vmid, config }: OverwriteFacts) => ({
  guest: guestLabel({ kind, vmid, name: config.name ?? config.hostname }),
});

/** Why a backup cannot overwrite a guest, whatever its state. */
export const overwriteTargetRules = {
  otherVmid: ({ backup, vmid }) =>
    backup.vmid !== vmid && {
      code: 'backup_vmid_mismatch',
      message: messages.vmidMismatch({ volume: backup.volume, vmid }),
    },
  otherType: (facts) =>
    facts.backup.kind !== facts.kind && {
      code: 'backup_type_mismatch',
      message: messages.guestTypeMismatch(labelOf(facts)),
    },
  guestProtected: (facts) =>
    facts.config.protection === '1' && {
      code: 'guest_protected',
      message: messages.overwriteProtected(labelOf(facts)),
    },
  template: (facts) =>
    facts.config.template === '1' && {
      code: 'guest_is_template',
      message: messages.guestIsTemplate(labelOf(facts)),
    },
} satisfies Rules<OverwriteFacts>;
