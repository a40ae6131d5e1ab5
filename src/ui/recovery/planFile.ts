import { Document } from 'yaml';
import {
  planRowId,
  type RecoveryChoices,
  type RecoveryPlan,
  recoveryChoicesSchema,
} from '../../contract/operate/recovery.ts';
import {
  findPasteErrors,
  parseSource,
  type SourceError,
  type SourceTree,
} from '../../contract/source/sourceTree.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { schemaProblems } from '../documents/schemaProblems.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

/** Writes and reads the file of a recovery plan. */

/**
 * Formats a plan as YAML. The file may be used months later, so only the user's own choices are values.
 * Proposals are comments, which cannot override a later choice.
 */
export function toPlanFile(plan: RecoveryPlan, own: RecoveryChoices): string {
  const chosen = new Map(own.guests?.map((guest) => [planRowId(guest), guest]));
  const proposed = new Map(plan.choices.guests?.map((guest) => [planRowId(guest), guest]));
  const document = new Document(own);
  const guests = plan.guests.map((guest) => {
    const { node, storage, bridges } = proposed.get(planRowId(guest)) ?? {};
    const entry = document.createNode({
      vmid: guest.vmid,
      ...(guest.chosen ?? chosen.get(planRowId(guest))),
    });
    const proposals = Object.entries({ node, storage, bridges }).filter(
      ([key, value]) => value !== undefined && !entry.has(key),
    );
    entry.comment = proposals.map(([key, value]) => ` ${key}: ${JSON.stringify(value)}`).join('\n');
    entry.commentBefore = ` ${formatGuestLabel(guest)}`;
    return entry;
  });
  document.set('guests', document.createNode(guests));
  document.commentBefore = messages.fileComment();
  return document.toString();
}

/** Returns the choices in a file, or its errors. */
export function parsePlanFile(file: string, text: string): RecoveryChoices | SourceError[] {
  const source = parseSource(text, /\.json$/i.test(file) ? 'json' : 'yaml');
  const { data, error } = recoveryChoicesSchema.safeParse(source.value);
  const invalid =
    error === undefined
      ? findDuplicates(data, source)
      : schemaProblems(error, source.value).map(({ message, path, at }) => ({
          message,
          range: at === 'key' ? source.keyRange(path) : source.valueRange(path),
        }));
  const errors = source.errors.length > 0 ? source.errors : invalid;
  if (data !== undefined && errors.length === 0) return data;
  const artifacts = findPasteErrors(text);
  return artifacts.length > 0 ? artifacts : [...errors];
}

/** Names the guests that a run includes although the file's list of guests omits them; `null` if there are none. */
export function describeUnlisted(
  plan: RecoveryPlan,
  { guests: entries, only = [] }: RecoveryChoices,
): string | null {
  if (entries === undefined) return null;
  const listed = new Set([...entries.map(planRowId), ...only.map(String)]);
  const labels = plan.guests
    .filter(({ status }) => status === 'ready' || status === 'standby')
    .filter((guest) => !listed.has(planRowId(guest)) && !listed.has(String(guest.vmid)))
    .map(formatGuestLabel);
  return labels.length === 0 ? null : messages.notInFile({ guests: labels.join(', ') });
}

function findDuplicates({ guests = [] }: RecoveryChoices, source: SourceTree): SourceError[] {
  const lastIndex = new Map(guests.map((guest, index) => [planRowId(guest), index]));
  return guests.flatMap(({ vmid, key }, index) =>
    lastIndex.get(planRowId({ vmid, key })) === index
      ? []
      : { message: messages.duplicateGuest({ vmid }), range: source.valueRange(['guests', index, 'vmid']) },
  );
}
