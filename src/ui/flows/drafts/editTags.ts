import { maxDiffs } from '../../../contract/intent/diff.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import { blockedReason } from '../../drafts/draftReview.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import { type TagEdit, tagEdit } from '../../drafts/settingInputs.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { intentCommandMessages } from '../intent/intentCommandMessages.ts';
import { Draft, withDrafts } from './draft.ts';
import { beginEdit, type EditedFields, finishEdit, updateEntry } from './editedGuest.ts';
import { promptForValue } from './prompts.ts';
import { reviewDrafts } from './reviewDrafts.ts';

/** The Edit Tags command. It sends only the added and removed tags, so that each guest keeps its other tags. */

/** Edits the tags of guests in any number of clusters, with one plan per cluster and one confirmation. */
export async function editTags(context: FlowContext, guestIds: readonly string[]): Promise<void> {
  const [only, ...others] = guestIds;
  if (others.length > 0) return editMultipleGuests(context, guestIds);
  const edited = only === undefined ? null : await beginEdit(context, only, messages.tagsTitle());
  const edit =
    edited && (await promptForTags(context, edited.promptTitle, messages.tagsPrompt(), edited.settings.tags));
  if (edited !== null && edit !== null)
    await finishEdit(context, edited, fieldsOf(edit), () => ({ summary: summaryOf(edit) }));
}

async function editMultipleGuests(context: FlowContext, guestIds: readonly string[]): Promise<void> {
  const { model } = context;
  if (guestIds.length > maxDiffs) throw new UserFacingError(messages.tooManyGuests({ max: maxDiffs }));
  const clusters = new Map<string, { readonly entry: ClusterEntry; readonly guests: Guest[] }>();
  for (const id of guestIds) {
    const guest = model.guest(id);
    const entry = model.entryOf(id);
    if (guest === undefined || entry === undefined) continue;
    const group = clusters.get(entry.id) ?? { entry, guests: [] };
    group.guests.push(guest);
    clusters.set(entry.id, group);
  }
  const allGuests = [...clusters.values()].flatMap(({ guests }) => guests);
  const commonTags =
    allGuests[0]?.tags.filter((tag) => allGuests.every(({ tags }) => tags.includes(tag))) ?? [];
  const subject = messages.guestCount({ count: allGuests.length });
  const edit = await promptForTags(
    context,
    messages.titleWithSubject({ title: messages.tagsTitle(), subject }),
    messages.sharedTagsPrompt(),
    commonTags,
  );
  if (edit === null) return;
  const groups = [...clusters.values()].map(({ entry, guests }) => ({
    guests,
    draft: new Draft(context, entry, messages.tagsTitle()),
  }));
  const drafts = groups.map(({ draft }) => draft);
  await withDrafts(drafts, async () => {
    const skipped = await context.host.progress(intentCommandMessages.planning(), () =>
      Promise.all(groups.map(({ draft, guests }) => planWithoutBlockedGuests(draft, guests, fieldsOf(edit)))),
    );
    await reviewDrafts(context, drafts, { summary: summaryOf(edit), skipped: skipped.flat() });
  });
}

/** Plans an edit, leaving out blocked guests such as locked ones. Returns a message for each skipped guest. */
async function planWithoutBlockedGuests(
  draft: Draft,
  guests: readonly Guest[],
  fields: EditedFields,
): Promise<string[]> {
  const plan = (list: readonly Guest[]): Promise<void> =>
    draft.plan(list.map((guest) => updateEntry(guest, fields)));
  await plan(guests);
  const { session } = draft.document;
  const blocked = session.plan?.verdicts.filter(({ verdict }) => verdict === 'blocked') ?? [];
  if (blocked.length === 0 || blocked.length === guests.length) return [];
  const vmids = new Set(blocked.map(({ vmid }) => vmid));
  await plan(guests.filter(({ vmid }) => !vmids.has(vmid)));
  const cluster = session.plannedClusterName() ?? '';
  return blocked.map((verdict) =>
    draftMessages.skipped({
      subject: draftMessages.guestOnCluster({ guest: formatGuestLabel(verdict), cluster }),
      reason: blockedReason(verdict),
    }),
  );
}

/** Resolves to `null` if the user cancels or changes nothing. */
async function promptForTags(
  context: FlowContext,
  title: string,
  prompt: string,
  currentTags: readonly string[],
): Promise<TagEdit | null> {
  const value = currentTags.map((tag) => `${tag} `).join('');
  // Put the cursor at the end. By default the whole text is selected, and typing would replace all tags.
  const answer = await promptForValue(
    context,
    { title, prompt, value, valueSelection: [value.length, value.length] },
    tagEdit(currentTags),
  );
  if (answer === null) return null;
  if (answer.value.added.length + answer.value.removed.length > 0) return answer.value;
  void context.host.notify('info', draftMessages.nothingToChange());
  return null;
}

function fieldsOf({ added, removed }: TagEdit): EditedFields {
  return {
    add_tags: added.length === 0 ? undefined : [...added],
    remove_tags: removed.length === 0 ? undefined : [...removed],
  };
}

function summaryOf({ added, removed }: TagEdit): string[] {
  return [
    ...(added.length === 0 ? [] : [messages.tagsAdded({ tags: added.join(', ') })]),
    ...(removed.length === 0 ? [] : [messages.tagsRemoved({ tags: removed.join(', ') })]),
  ];
}
