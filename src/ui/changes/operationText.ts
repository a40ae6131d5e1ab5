import { plainText } from '../../base/text.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import { actsOn, isOperationName, operations } from '../../contract/operate/operations.ts';
import { changeTextMessages } from './changeTextMessages.ts';
import { formatGuestTitle } from './planText.ts';
import { runStateMessages } from './runStateMessages.ts';
import { isItemFinished, isItemSuccessful, runItemState } from './runStates.ts';

/** Formats the titles and results of operation runs, such as starting or migrating guests. */

const changeNames = {
  create: runStateMessages.create,
  update: runStateMessages.update,
  delete: runStateMessages.delete,
  unknown: runStateMessages.unknownOperation,
} as const;

/** Returns a title such as "Shut Down db-01 (VM 105)" or "Migrate and Shut Down 4 guests"; `null` for a run that applies a document. */
export function runTitle(
  { results, drain_node: drainedNode }: Pick<IntentRun, 'results' | 'drain_node'>,
  formatGuest = formatGuestTitle,
): string | null {
  if (drainedNode != null) return runStateMessages.drainTitle({ node: plainText(drainedNode, 63) });
  const [firstItem] = results;
  if (firstItem === undefined || !isOperationName(firstItem.op)) return null;
  if (createsOneGuest(results)) return runTitle({ results: [firstItem] }, formatGuest);
  // A step on a node can prepare those on guests, as in a return from maintenance mode.
  const guests = results.filter((item) => !isNodeItem(item));
  const count = countSubjects(guests.length > 0 ? guests : results);
  const formatCount = guests.length > 0 ? runStateMessages.guestCount : runStateMessages.nodeCount;
  const subject = count === 1 ? itemLabel(guests[0] ?? firstItem, formatGuest) : formatCount({ count });
  const [first = '', second, third] = new Set(
    results.flatMap(({ op }) =>
      isOperationName(op) ? [operations[op].shortTitle ?? operationName(op)] : [],
    ),
  );
  if (third !== undefined) return runStateMessages.multipleOperations({ subject });
  return `${second === undefined ? first : runStateMessages.twoOperations({ first, second })} ${subject}`;
}

/** Returns the name of an item's operation: "Update", "Shut Down". */
export function operationName(op: RunItem['op']): string {
  return isOperationName(op) ? operations[op].title : changeNames[op]();
}

type ItemSubject = Pick<RunItem, 'op' | 'kind' | 'vmid' | 'name' | 'node'>;

/** Formats the subject of a run item: "db-01 (VM 105)", "Node pve1", "Rule web-apart" or "HA". */
export function itemLabel(item: ItemSubject, formatGuest = formatGuestTitle): string {
  if (actsOn(item.op, 'cluster')) return 'HA';
  if (actsOn(item.op, 'group')) return changeTextMessages.group({ name: plainText(item.name ?? '', 100) });
  if (actsOn(item.op, 'rule')) return changeTextMessages.rule({ name: plainText(item.name ?? '', 100) });
  if (actsOn(item.op, 'job')) return changeTextMessages.job({ name: plainText(item.name ?? '', 64) });
  return isNodeItem(item)
    ? changeTextMessages.node({ name: plainText(item.node ?? '', 63) })
    : formatGuest(item);
}

/**
 * Formats the result of a run of operations. For several subjects, it gives the counts, the first failure and the subjects of the others.
 *
 * @param activity the purpose of the run, such as "Draining node pve3"
 */
export function operationResultText({ results }: Pick<IntentRun, 'results'>, activity: string): string {
  const [first] = results;
  if (results.length === 1 && first !== undefined) return itemResultText(first);
  const succeeded = results.filter(isItemSuccessful).length;
  const [failed, ...otherFailed] = results.filter(
    (item) => isItemFinished(item) && !isItemSuccessful(item) && item.status !== 'cancelled',
  );
  if (createsOneGuest(results)) return creationResultText(results);
  const last = results.at(-1);
  // Several steps on one guest are reported as one operation.
  if (countSubjects(results) === 1 && last !== undefined) return itemResultText(failed ?? last);
  const canceled = results.filter(({ status }) => status === 'cancelled').length;
  const formatCounts =
    first !== undefined && isNodeItem(first)
      ? runStateMessages.nodesCompleted
      : runStateMessages.guestsCompleted;
  return [
    formatCounts({ activity, succeeded, total: results.length }),
    failed === undefined ? null : itemResultText(failed),
    otherFailed.length === 0
      ? null
      : runStateMessages.alsoNotCompleted({
          names: [...new Set(otherFailed.map((item) => itemLabel(item)))].join(', '),
        }),
    canceled === 0 ? null : runStateMessages.stepsCanceled({ count: canceled }),
  ]
    .filter((part) => part !== null)
    .join(' ');
}

/** Returns whether a run clones or restores one guest, and then only works on that guest. */
function createsOneGuest([first, ...others]: IntentRun['results']): boolean {
  if (first?.op !== 'clone' && first?.op !== 'restore') return false;
  const newVmid = first.op === 'clone' ? first.new_vmid : first.vmid;
  return (
    others.length > 0 &&
    others.every(({ vmid, depends_on: steps }) => steps?.includes(0) && (!vmid || vmid === newVmid))
  );
}

/** Reports the creation, and then the last step or the one at which the run stopped. */
function creationResultText(results: IntentRun['results']): string {
  const stoppedAt = results.findIndex((item) => !isItemSuccessful(item));
  const lastIndex = stoppedAt === -1 ? results.length - 1 : stoppedAt;
  const texts = results.filter((_item, index) => index === 0 || index === lastIndex).map(itemResultText);
  const left = results.slice(lastIndex).filter((item) => !isItemSuccessful(item));
  if (stoppedAt > 0)
    texts.push(runStateMessages.stepsLeft({ steps: left.map(({ op }) => operationName(op)).join(', ') }));
  return texts.join(' ');
}

function isNodeItem({ op, kind, vmid, node }: ItemSubject): boolean {
  return !actsOn(op, 'cluster', 'group', 'rule') && kind === 'unknown' && !vmid && node !== null;
}

/** Counts the distinct guests or nodes of a run. */
function countSubjects(results: IntentRun['results']): number {
  return new Set(results.map((item) => itemLabel(item))).size;
}

function itemResultText(item: RunItem): string {
  const message = plainText(item.message ?? '', 500);
  return `${itemLabel(item)}: ${message === '' ? `${runItemState(item).label}.` : message}`;
}
