import { formatBytes } from '../../../base/format.ts';
import { declarationOf, type GuestVerb, isGuestVerb } from '../../../contract/operate/guest/guestVerbs.ts';
import { haGroupVerbs, haRuleVerbs } from '../../../contract/operate/haConfigVerbs.ts';
import { haStackVerbs } from '../../../contract/operate/haVerbs.ts';
import { nodeVerbs } from '../../../contract/operate/nodeVerbs.ts';
import { verbWords } from '../../../domain/text/verbWords.ts';
import { changeLabel } from '../../../ui/changes/planWords.ts';
import { isHaVerb } from '../../../ui/operations/operateGate.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { chooseOne } from '../../pick.ts';
import type { Services } from '../../services.ts';
import { chooseGuests } from '../chooseGuests.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Dispatches an operation's command to the handler for its kind of target: guests, nodes or HA configuration. */
export async function operateVerb(
  views: WriteViews,
  verb: string,
  argument: unknown,
  all: unknown,
): Promise<void> {
  if (isGuestVerb(verb) || isHaVerb(verb)) {
    const question = operationCommandMessages.selectGuest({ operation: verbWords[verb].title });
    const ids = await chooseGuests(views.services, [argument, all], 'is:guest', question, verb);
    const meant = isGuestVerb(verb) ? await meantFor(views.services, verb, ids) : ids;
    if (meant.length > 0) await (await import('./operateGuests.ts')).operateGuests(views, verb, meant);
  } else if (isOf(nodeVerbs, verb)) {
    await (await import('./operateNode.ts')).operateNode(views, verb, argument, all);
  } else if (isOf(haStackVerbs, verb)) {
    await (await import('./operateHaStack.ts')).operateHaStack(views, verb, argument);
  } else if (isOf(haRuleVerbs, verb)) {
    await (await import('./operateHaSection.ts')).operateHaRule(views, verb, argument, all);
  } else if (isOf(haGroupVerbs, verb)) {
    await (await import('./operateHaSection.ts')).operateHaGroup(views, verb, argument);
  }
}

/** Returns the guests to operate on. Prompts for one of them if the operation handles one guest at a time. */
async function meantFor(
  { model }: Services,
  verb: GuestVerb,
  ids: readonly string[],
): Promise<readonly string[]> {
  const { title, oneAtATime } = declarationOf(verb);
  if (ids.length < 2 || oneAtATime === undefined) return ids;
  const rows = ids.flatMap((id) => {
    const guest = model.guest(id);
    if (guest === undefined) return [];
    const sizeBytes = guest.maxDiskBytes ?? 0;
    const description =
      sizeBytes === 0 ? '' : operationCommandMessages.diskSize({ size: formatBytes(sizeBytes) });
    return { id, sizeBytes, label: changeLabel(guest), description };
  });
  const chosen = await chooseOne(
    rows.sort((a, b) => b.sizeBytes - a.sizeBytes),
    { title, placeHolder: operationCommandMessages.selectSingleGuest({ reason: oneAtATime }) },
  );
  return chosen === undefined ? [] : [chosen.id];
}

function isOf<Verbs extends object>(verbs: Verbs, verb: string): verb is Extract<keyof Verbs, string> {
  return Object.hasOwn(verbs, verb);
}
