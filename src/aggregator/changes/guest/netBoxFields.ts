import { redactFreeText } from '../../../base/freeText.ts';
import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { guestNameSchema } from '../../../contract/intent/guestPayload.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { isNameOfGuest, namelessGuest } from '../../../netbox/naming.ts';
import { notesOf, saysNoNotes } from '../../../netbox/notes.ts';
import { isOwnTag } from '../../../netbox/sharedObjects.ts';
import { tagsIn } from './tags.ts';

/** A change in the terms of its guest, and what of it has none. */
export interface GuestTerms {
  readonly diff: ReadDiff;
  readonly findings: readonly PlanFinding[];
}

/**
 * A change in which what NetBox keeps in a form of its own has that of the guest: "web (2)" for the second `web`, all processors instead of cores for each socket,
 * the first line of the notes instead of all of them, and tags with those of the sync.
 *
 * @param live the configuration of the guest
 * @param reportedCpus processors that Proxmox reports for it, which are those of its node where nothing limits a container
 */
export function inGuestTerms(
  diff: ReadDiff,
  live: Readonly<Record<string, string>>,
  reportedCpus: number | null,
): GuestTerms {
  const { netbox_name: called, cpu_total: cpus, notes_title: title, ...rest } = diff.payload;
  const { netbox_tags: tags, ...payload } = rest;
  const findings: PlanFinding[] = [];
  const nameNow = live.name ?? live.hostname ?? namelessGuest(payload.vmid);
  if (called !== undefined && !isNameOfGuest(called, nameNow)) {
    if (guestNameSchema.safeParse(called).success) payload.name = called;
    else
      findings.push({
        code: 'name_kept',
        verdict: 'warning',
        message: `Guest ${payload.vmid} stays ${nameNow}: Proxmox does not take "${called}", which it is called in NetBox, as a name.`,
        field: 'name',
      });
  }
  const sockets = Number(live.sockets ?? 1);
  const cpusNow =
    diff.kind === 'lxc'
      ? Number(live.cores ?? reportedCpus)
      : Number(live.vcpus ?? sockets * Number(live.cores ?? 1));
  if (cpus !== undefined && cpus !== cpusNow) {
    if (cpus % sockets === 0) payload.cores = cpus / sockets;
    else
      findings.push({
        code: 'cores_unclear',
        verdict: 'blocked',
        message: `${cpus} processors cannot be spread over the ${sockets} sockets of guest ${payload.vmid}. Choose a multiple of ${sockets}.`,
        field: 'cores',
      });
  }
  const notes = live.description ?? null;
  // NetBox has the redacted title, or the original one if an earlier release wrote it.
  const titles = [notes, redactFreeText(notes ?? '')].map((text) => notesOf(text).title);
  if (title !== undefined && !saysNoNotes(title) && !titles.includes(title)) {
    const [, ...others] = (notes ?? '').trim().split('\n');
    payload.description = [title, ...others].join('\n');
  }
  if (tags !== undefined) {
    const now = tagsIn((live.tags ?? '').toLowerCase());
    payload.tags = tags.filter((tag) => !isOwnTag(tag) || now.includes(tag.toLowerCase()));
  }
  return { diff: { ...diff, payload }, findings };
}
