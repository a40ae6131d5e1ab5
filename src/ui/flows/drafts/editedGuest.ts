import { plainText } from '../../../base/text.ts';
import type { GuestSettings } from '../../../contract/intent/guidedChanges.ts';
import type { DocumentGuest } from '../../../contract/intent/intentDocument.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { formatGuestLabel, formatGuestTitle } from '../../changes/planText.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from '../intent/intentCommandMessages.ts';
import { type ClusterAccess, checkClusterAccess } from '../operations/clusterAccess.ts';
import { Draft, withDrafts } from './draft.ts';
import { fetchWithProgress } from './prompts.ts';
import { type ReviewOptions, type ReviewResult, reviewDrafts } from './reviewDrafts.ts';

/** The steps that all guest edit commands share: checking access, reading the settings and submitting the change. */

type Update = Extract<DocumentGuest, { op: 'update' }>;

/** The fields that an edit sets. All others stay unchanged. */
export type EditedFields = Omit<Update, 'op' | 'kind' | 'vmid'>;

/** A guest that the user may edit, with its settings when the edit began. */
export interface EditedGuest {
  readonly guest: Guest;
  readonly entry: ClusterEntry;
  readonly access: ClusterAccess;
  readonly settings: GuestSettings;
  /** The name of the edit, such as "Edit Memory". */
  readonly title: string;
  /** The title of its prompts. */
  readonly promptTitle: string;
}

/** Returns the entry of an intent document that updates a guest. */
export function updateEntry({ kind, vmid }: Guest, fields: EditedFields): Update {
  return { op: 'update', kind: kind === 'lxc' ? 'lxc' : 'qemu', vmid, ...fields };
}

/** Checks that the user may edit a guest. If not, shows the reason and resolves to `null`. */
export function checkEditAccess(
  context: FlowContext,
  guestId: string,
  title: string,
): Promise<ClusterAccess | null> {
  const { model } = context;
  const permission = model.guest(guestId)?.kind === 'lxc' ? 'intent_update_lxc' : 'intent_update_vm';
  return checkClusterAccess(context, model.clusterIdOf(guestId) ?? '', title, permission);
}

/** Reads a guest's settings for editing. If the user may not edit it, shows the reason and resolves to `null`. */
export async function beginEdit(
  context: FlowContext,
  guestId: string,
  title: string,
): Promise<EditedGuest | null> {
  const { model } = context;
  const guest = model.guest(guestId);
  const entry = model.entryOf(guestId);
  if (guest === undefined || entry === undefined) return null;
  const access = await checkEditAccess(context, guestId, title);
  if (access === null) return null;
  const promptTitle = editMessages.titleWithSubject({ title, subject: formatGuestTitle(guest) });
  return { guest, entry, access, title, promptTitle, settings: await readSettings(context, access, guest) };
}

/** Reads a guest's settings from its node. Rejects with a user-facing error. */
export function readSettings(
  context: FlowContext,
  access: ClusterAccess,
  guest: Guest,
): Promise<GuestSettings> {
  return fetchWithProgress(
    context,
    access,
    editMessages.loadingSettings({ guest: formatGuestLabel(guest) }),
    (client, cluster) => client.guestSettings(cluster, guest.vmid),
  );
}

/**
 * Plans an edit, and applies it once the user has confirmed the plan.
 *
 * @param optionsFor returns the dialog's texts, given the codes of the plan's findings
 */
export function finishEdit(
  context: FlowContext,
  { guest, entry, promptTitle }: EditedGuest,
  fields: EditedFields,
  optionsFor: (findingCodes: readonly string[]) => ReviewOptions,
): Promise<ReviewResult> {
  const draft = new Draft(context, entry, promptTitle);
  return withDrafts([draft], async () => {
    await context.host.progress(intentCommandMessages.planning(), () =>
      draft.plan([updateEntry(guest, fields)]),
    );
    const findings = draft.document.session.verdict(0)?.findings ?? [];
    return reviewDrafts(context, [draft], optionsFor(findings.map(({ code }) => code)));
  });
}

/** The fields that a prompt has collected, and their description for the dialog. */
export interface Edit {
  readonly fields: EditedFields;
  readonly summary: readonly string[];
}

/** Returns the dialog's line for a changed setting. */
export function describeEdit(label: string, before: string | null, after: string): string {
  return draftMessages.settingChange({
    label,
    before: plainText(before ?? editMessages.notSet(), 100),
    after,
  });
}
