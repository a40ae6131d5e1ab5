import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import { isVerb } from '../../contract/operate/verbs.ts';
import { verbWords } from '../../domain/text/verbWords.ts';
import { changeLabel } from './planWords.ts';
import { isItemEnded, isItemGood, runItemState } from './runStates.ts';

/** "Shut Down vm 105 db-01", "Migrate and Shut Down 4 guests"; `null` for a run that applies a document. */
export function operateTitle({ results }: Pick<IntentRun, 'results'>): string | null {
  const [first] = results;
  if (first === undefined || !isVerb(first.op)) return null;
  const titles = new Set(results.flatMap(({ op }) => (isVerb(op) ? [verbWords[op].title] : [])));
  const whom = subjects(results) === 1 ? itemLabel(first) : plural(subjects(results), nounOf(first));
  const title = titles.size > 2 ? 'Operate' : [...titles].join(' and ');
  // "Wake Node" and "node pve1" name it twice.
  return `${nounOf(first) === 'node' ? title.replaceAll(' Node', '') : title} ${whom}`;
}

/** What is done by an item of a run, in a word: "update", "shut down". */
export function opWord(op: RunItem['op']): string {
  return isVerb(op) ? verbWords[op].title.toLowerCase() : op;
}

/** "vm 105 db-01", "node pve1", "rule web-apart", "HA". */
export function itemLabel(item: Pick<RunItem, 'op' | 'kind' | 'vmid' | 'name' | 'node'>): string {
  const on = isVerb(item.op) ? verbWords[item.op].on : undefined;
  if (on !== undefined) return on === 'HA' ? on : `${on} ${plainText(item.name ?? '', 100)}`;
  return item.kind === 'unknown' && (item.vmid === null || item.vmid === 0) && item.node !== null
    ? `node ${plainText(item.node, 63)}`
    : changeLabel(item);
}

/**
 * How a run of verbs ended: "vm 105 db-01: Shut down." or "Draining node pve3: 3 of 4 guests done." with what went wrong first.
 *
 * @param doing what the run was for, where it had several parts.
 */
export function operatedSentence({ results }: Pick<IntentRun, 'results'>, doing: string): string {
  const [only] = results;
  if (results.length === 1 && only !== undefined) return itemSentence(only);
  const good = results.filter(isItemGood).length;
  const bad = results.find((item) => isItemEnded(item) && !isItemGood(item) && item.status !== 'cancelled');
  const last = results.at(-1);
  // Several steps with one guest are one thing, which is as good as its end.
  if (subjects(results) === 1 && last !== undefined) return itemSentence(bad ?? last);
  const left = results.filter(({ status }) => status === 'cancelled').length;
  return [
    `${doing}: ${good} of ${plural(results.length, only === undefined ? 'guest' : nounOf(only))} done.`,
    bad === undefined ? null : itemSentence(bad),
    left === 0 ? null : `${left} left out.`,
  ]
    .filter((part) => part !== null)
    .join(' ');
}

function nounOf(item: RunItem): 'node' | 'guest' {
  return itemLabel(item).startsWith('node ') ? 'node' : 'guest';
}

/** How many guests or nodes a run is about. */
function subjects(results: IntentRun['results']): number {
  return new Set(results.map(itemLabel)).size;
}

function itemSentence(item: RunItem): string {
  const said = plainText(item.message ?? '', 500);
  return `${itemLabel(item)}: ${said === '' ? `${runItemState(item).label}.` : said}`;
}
