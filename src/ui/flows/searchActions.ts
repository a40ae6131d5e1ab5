import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { pickerRejection } from '../operations/availability.ts';
import type { OperationRejection } from '../operations/operationChecks.ts';
import { isUnambiguous, type SearchHit, type SearchSteps } from '../search/search.ts';
import { searchMessages } from '../search/searchMessages.ts';
import { parseActionQuery, type SearchAction } from './actionQuery.ts';

type Search = (query: string, rejectionFor?: (id: string) => OperationRejection | null) => SearchSteps;

/**
 * Searches for a text, and adds the action that it starts with for each record that the rest matches. Records that are
 * named like the action stay first, so that "backup server" opens `backup-server` and does not back it up.
 */
export function* searchWithActions(model: FleetModel, text: string, search: Search): SearchSteps {
  const plain = yield* search(text);
  const query = parseActionQuery(text);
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
