import { joinSentences, plainText } from '../../../base/text.ts';
import { optionsOfKey } from '../../../contract/intent/options/guestOptions.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { editLines } from '../../drafts/editLines.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import type { GuestTab } from '../../guest/guestContent.ts';
import { tabInput } from '../../pages/blocks.ts';
import { intentCommandMessages } from '../intent/intentCommandMessages.ts';
import type { FormTarget } from './formTarget.ts';
import type { AppliedEntry } from './intentPlan.ts';

/** Reports a successful edit, and replaces its form with the guest's page. */
export async function returnToGuest(
  target: FormTarget,
  guest: Guest,
  { run, changes, pageKey }: AppliedEntry,
): Promise<void> {
  const { host } = target.context;
  await replaceRunWithGuest(target, guest, pageKey, 'hardware');
  const hasCloudInit =
    guest.kind === 'qemu' &&
    changes.some(({ key }) => optionsOfKey('qemu', key)[0]?.formSection === 'cloudInit');
  const text = joinSentences(
    messages.edited({
      guest: formatGuestTitle(guest),
      changes: plainText(editLines(changes).join(', '), 200),
    }),
    run.results.some(({ outcome }) => outcome === 'waits_for_restart') ? messages.editedPending() : null,
    hasCloudInit ? messages.editedCloudInit() : null,
  );
  const choice = await host.notify('info', text, { openRun: pageKey && intentCommandMessages.openRun() });
  if (choice !== undefined && pageKey !== null) await host.openPage('proxbox.plan', pageKey);
}

/** Replaces the page of a finished run with a tab of its guest, unless the user has gone elsewhere. */
export async function replaceRunWithGuest(
  { context: { host, model }, entry }: FormTarget,
  { vmid }: Guest,
  runPageKey: string | null,
  tab: GuestTab,
): Promise<void> {
  if (host.activePageKey('proxbox.plan') !== runPageKey) return;
  const page = await host.openPage('proxbox.guest', model.guestId(entry.id, vmid), {
    replacedPlanKey: runPageKey,
  });
  await page.handle({ kind: 'input', name: tabInput, value: tab });
}
