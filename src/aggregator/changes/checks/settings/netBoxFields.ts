import { redactFreeText } from '../../../../base/redactFreeText.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { guestNameSchema } from '../../../../contract/intent/options/valueSchemas.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import {
  hasOmissionMark,
  isPlaceholderDescription,
  isTitleLossy,
  notesOf,
} from '../../../../netbox/desired/notes.ts';
import { isSyncTag } from '../../../../netbox/desired/sharedObjects.ts';
import {
  defaultGuestName,
  isEditOfTruncatedName,
  matchesGuestName,
} from '../../../../netbox/nameResolver.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import { parseTags } from '../../execution/guestCalls/tags.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';

/** Converts the NetBox values in a requested guest change (name, vCPUs, notes and tags) to Proxmox settings. */

/** A diff with its NetBox fields resolved, and findings for those that could not be. */
export interface ResolvedDiff {
  readonly diff: ParsedDiff;
  readonly findings: readonly CheckResult[];
}

/**
 * Converts values from NetBox's representation to the guest's. NetBox stores "web (2)" for the second `web`, the
 * total vCPU count instead of cores per socket, only the first line of the notes, and the sync's own tags along with
 * the guest's.
 *
 * @param live the configuration of the guest
 * @param reportedCpus the CPU count that Proxmox reports, which is the node's for a container without a limit
 */
export function resolveNetBoxFields(
  diff: ParsedDiff,
  live: Readonly<Record<string, string>>,
  reportedCpus: number | null,
): ResolvedDiff {
  const { netbox_name: netBoxName, cpu_total: cpus, notes_title: title, ...rest } = diff.payload;
  const { netbox_tags: tags, ...payload } = rest;
  const findings: CheckResult[] = [];
  const currentName = live.name ?? live.hostname ?? defaultGuestName(payload.vmid);
  if (netBoxName !== undefined && !matchesGuestName(netBoxName, currentName)) {
    if (isEditOfTruncatedName(netBoxName, currentName))
      findings.push(blocked(shortened, guestSettingMessages.nameShortened({ name: currentName }), 'name'));
    else if (guestNameSchema.safeParse(netBoxName).success) payload.name = netBoxName;
    else {
      const guest = guestLabel({ kind: diff.kind, vmid: payload.vmid });
      const finding = guestSettingMessages.nameKept.finding({ guest, name: currentName, netBoxName });
      findings.push(warning(reasonCodes.nameUnchanged, finding, 'name'));
    }
  }
  const sockets = Number(live.sockets ?? 1);
  const currentCpus = configuredCpus(diff.kind, live) ?? reportedCpus;
  if (cpus !== undefined && cpus !== currentCpus) {
    if (live.vcpus !== undefined) {
      // The VM starts with `vcpus`. Its cores are only the upper limit.
      payload.vcpus = cpus;
      if (cpus > sockets * Number(live.cores ?? 1)) payload.cores = Math.ceil(cpus / sockets);
    } else if (cpus % sockets === 0) payload.cores = cpus / sockets;
    else
      findings.push({
        code: reasonCodes.coresAmbiguous,
        verdict: 'blocked',
        message: guestSettingMessages.cpusNotDivisible({
          cpus,
          sockets,
          guest: guestLabel({ kind: diff.kind, vmid: payload.vmid }),
        }),
        field: 'cores',
      });
  }
  const notes = live.description ?? null;
  // The title in NetBox is redacted, unless an earlier release synced it. Accept both forms as unchanged.
  const titles = [notes, redactFreeText(notes ?? '')].map((text) => notesOf(text).title);
  if (title !== undefined && !isPlaceholderDescription(title) && !titles.includes(title)) {
    const isLossy = isTitleLossy(notes ?? '');
    const lines = (notes ?? '').trim().split('\n');
    payload.description = [title, ...lines.slice(isLossy ? 0 : 1)].join('\n');
    if (isLossy)
      findings.push(
        hasOmissionMark(title)
          ? blocked(shortened, guestSettingMessages.notesShortened(), 'description')
          : warning(shortened, guestSettingMessages.firstLineKept.finding(), 'description'),
      );
  }
  if (tags !== undefined) {
    const actual = parseTags((live.tags ?? '').toLowerCase());
    payload.tags = tags.filter((tag) => !isSyncTag(tag) || actual.includes(tag.toLowerCase()));
  }
  return { diff: { ...diff, payload }, findings };
}

const shortened = 'text_shortened';

/** Returns a guest's total vCPU count, or `null` for a container without a limit. */
export function configuredCpus(
  kind: ParsedDiff['kind'],
  live: Readonly<Record<string, string>>,
): number | null {
  if (kind === 'lxc') return live.cores === undefined ? null : Number(live.cores);
  return Number(live.vcpus ?? Number(live.sockets ?? 1) * Number(live.cores ?? 1));
}
