import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { SearchCommand } from '../host/prompts.ts';
import { pickerRejection } from '../operations/availability.ts';
import type { OperationRejection } from '../operations/operationChecks.ts';
import { isUnambiguous, type SearchHit, type SearchSteps } from '../search/search.ts';
import { searchMessages } from '../search/searchMessages.ts';
import { parseActionQuery, type SearchAction } from './actionQuery.ts';

type Search = (query: string, rejectionFor?: (id: string) => OperationRejection | null) => SearchSteps;

const minCommandQueryLength = 3;

/** Searches for records, for actions on them, and for commands. The commands come last. */
export function* searchWithActions(
  model: FleetModel,
  text: string,
  search: Search,
  commands: readonly SearchCommand[] = [],
): SearchSteps {
  const result = yield* searchRecords(model, text, search, commands);
  const found =
    text.trim().length < minCommandQueryLength
      ? []
      : commands.filter(({ title, needsGuest }) => !needsGuest && matchesTitle(title, text));
  if (found.length === 0) return result;
  const hits = [...result.hits, ...found.map(toCommandHit)];
  const total = result.total + found.length;
  // A mistyped name must not run a command on the open guest.
  if (result.hits.length === 0) return { hits, total, hint: null, needsChoice: true };
  // Nor must the title "Start Guest" start a guest whose name contains its second word.
  const isTitle = found.some(({ title }) => wordsOf(title.replace('…', '')).join() === wordsOf(text).join());
  return { ...result, hits, total, ...(isTitle && { needsChoice: true }) };
}

function wordsOf(text: string): string[] {
  return text.toLowerCase().trim().split(/\s+/);
}

/** Whether each typed word starts a word of the title. */
function matchesTitle(title: string, text: string): boolean {
  const titleWords = wordsOf(title);
  return wordsOf(text).every((typed) => titleWords.some((word) => word.startsWith(typed)));
}

function toCommandHit({ id, title }: SearchCommand): SearchHit {
  return {
    id,
    label: title,
    description: searchMessages.command(),
    detail: null,
    isDisabled: false,
    icon: 'terminal',
    target: { kind: 'command', command: id },
  };
}

/**
 * Searches for a text, and adds the action that it starts with for each record that the rest matches. Records that are
 * named like the action stay first, so that "backup server" opens `backup-server` and does not back it up.
 */
function* searchRecords(
  model: FleetModel,
  text: string,
  search: Search,
  commands: readonly SearchCommand[],
): SearchSteps {
  const plain = yield* search(text);
  const query = parseActionQuery(text, commands);
  if (query === null || (query.target === '' && plain.total > 0)) return plain;
  // Without a name, Enter would act on whichever record is listed first.
  if (query.target === '') return { ...plain, hint: searchMessages.addName() };
  // The search would take the destination for a filter, and find other guests.
  if (/\s(?:to|as|from)(?:\s|$)/i.test(query.target)) return { ...plain, hint: searchMessages.onlyName() };
  const exact: SearchHit[] = [];
  const partial: SearchHit[] = [];
  const others: SearchHit[] = [];
  let hint: string | null = null;
  for (const action of query.actions) {
    const { subject, operation } = action;
    const result = yield* search(`is:${subject} ${query.target}`, (id) =>
      operation === undefined ? null : pickerRejection(model, id, operation),
    );
    if (result.total > 0) hint ??= result.hint;
    // The named record leads even if it is disabled. Otherwise, "start web-1" could start `web-10`.
    for (const hit of result.hits) {
      const list = hit.nameMatch === 'exact' ? exact : hit.nameMatch === 'partial' ? partial : others;
      list.push(toActionHit(hit, action));
    }
  }
  const [verb = ''] = text.trim().toLowerCase().split(' ');
  const isNamesake = ({ label }: SearchHit): boolean =>
    exact.length === 0 && label.toLowerCase().includes(verb);
  const hits = [
    ...plain.hits.filter(isNamesake),
    ...exact,
    ...partial,
    ...others,
    ...plain.hits.filter((hit) => !isNamesake(hit)),
  ];
  if (hits.length === plain.hits.length) return plain;
  const needsChoice = !isUnambiguous([...exact, ...partial]) && !plain.hits.some(isNamesake);
  return { hits, total: hits.length, hint, needsChoice };
}

function toActionHit(hit: SearchHit, { title, command, page, tab }: SearchAction): SearchHit {
  return {
    ...hit,
    id: `${command} ${hit.id}`,
    label: searchMessages.action({ action: title, subject: hit.label }),
    target: { kind: 'command', command, argument: hit.id },
    ...(page && { page }),
    ...(tab && { tab }),
  };
}
