import type { IntentRun, RunItem } from '../../../../contract/intent/run.ts';
import type { Guest } from '../../../../contract/model/guests/guest.ts';
import {
  type ServedStorage,
  serversFirst,
  serversOfUser,
} from '../../../../contract/model/storage/storageNeeds.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { Store } from '../../../store/store.ts';
import { toWireRun } from '../../execution/runs/runView.ts';

/** Determines from the run history which guests to move back to a node after a drain. */

/** How many recent runs of the cluster are searched for guests that left the node. */
const runsPerPage = 200;
const maxPages = 10;

/** Maximum delay between an operation and its effect on the guest list, in seconds. */
export const guestListLagSeconds = 30;

/** The last polled state of a cluster's guests. */
export interface PolledGuests {
  /** Server time of the poll. Steps that ended later may not be reflected yet. */
  readonly asOfSeconds: number;
  find(vmid: number): Pick<Guest, 'node' | 'status'> | undefined;
}

/** A guest that was moved off a node, or shut down on it. */
interface GuestDeparture {
  readonly item: RunItem;
  readonly vmid: number;
  readonly node: string;
  /** Whether it was a single migration rather than part of a drain or bulk run. */
  readonly isSingle: boolean;
  readonly sequence: number;
}

/**
 * Returns the steps that undo the drains of a node: migrated guests move back, and guests that a drain shut down are
 * started. Individual migrations that precede the oldest of these drains are assumed to be intentional and are not
 * undone.
 *
 * @param runs newest first
 * @param guests used to leave out guests that have returned or were deleted outside of any run
 * @param served used to start a guest before the users of its storages
 */
export function returnSteps(
  runs: readonly IntentRun[],
  cluster: string,
  node: string,
  guests: PolledGuests | null = null,
  served: readonly ServedStorage[] = [],
): OperationStep[] {
  const isStillOnOtherNode = ({ vmid, item }: GuestDeparture): boolean => {
    if (guests === null || (item.ended_at ?? 0) > guests.asOfSeconds) return true;
    const guest = guests.find(vmid);
    if (guest === undefined) return false;
    return item.op === 'migrate'
      ? guest.node !== node
      : guest.node === (item.node ?? node) && guest.status !== 'running';
  };
  const unreturned = findUnreturnedGuests(runs.filter((run) => run.cluster === cluster)).filter(
    (item) => item.node === node && isStillOnOtherNode(item),
  );
  const firstDrain = unreturned.findIndex(({ isSingle }) => !isSingle);
  // The step keeps the recorded name, so that the server rejects a new guest with a reused VMID.
  return serversFirst(unreturned.slice(Math.max(0, firstDrain)), ({ vmid }) =>
    serversOfUser(served, vmid),
  ).map(({ vmid, item: { op, name } }) =>
    op === 'migrate'
      ? { operation: 'migrate', vmid, name, options: { target: node } }
      : { operation: 'start', vmid, name },
  );
}

/** Returns whether the last operation that switched a node's maintenance mode was that of a drain. Runs are newest first. */
export function hasDrainEnteredMaintenance(runs: readonly IntentRun[], node: string): boolean {
  const switchesMode = (item: RunItem): boolean =>
    item.node === node && item.op.endsWith('_maintenance') && item.status === 'succeeded';
  return runs.find(({ results }) => results.some(switchesMode))?.drain_node === node;
}

/** Returns the steps behind one that ends maintenance mode, in which the node cannot receive guests. */
export function afterLeavingMaintenance(node: string, steps: readonly OperationStep[]): OperationStep[] {
  return [
    { operation: 'leave_maintenance', node, options: {} },
    ...steps.map((step) => ({ ...step, depends_on: [0] })),
  ];
}

/** Replays the runs and returns the departures that no later step has undone, oldest first. */
function findUnreturnedGuests(runs: readonly IntentRun[]): GuestDeparture[] {
  const byGuest = new Map<number, GuestDeparture[]>();
  let sequence = 0;
  for (const run of [...runs].reverse()) {
    // A document migrates a guest only to put a new clone on its node.
    if (run.results.some(({ op }) => op === 'create' || op === 'update')) continue;
    const isDrain = run.drain_node != null;
    const isSingle = !isDrain && run.results.length === 1;
    // Earlier versions did not set `drain_node`, so any run with a migration may be a drain. In other runs, shutdowns
    // were intentional and are not undone.
    const isDrainLike = isDrain || run.results.some(({ op }) => op === 'migrate');
    for (const item of run.results) {
      const { vmid, op } = item;
      const node = run.drain_node ?? item.node;
      if (vmid === null || node === null || !mayHaveTakenEffect(run, item)) continue;
      // The guest was on this node when the step started, so it had already returned from any earlier departure.
      const departures = (byGuest.get(vmid) ?? []).filter(
        (departure) =>
          departure.node !== node &&
          !(op === 'start' && departure.item.op === 'shutdown' && departure.item.node === node),
      );
      const returnIndex =
        op === 'migrate' && item.status === 'succeeded'
          ? departures.findIndex((departure) => departure.node === item.target_node)
          : -1;
      if (returnIndex >= 0) departures.length = returnIndex;
      sequence += 1;
      const hasLeft = op === 'migrate' ? isDrain || returnIndex < 0 : op === 'shutdown' && isDrainLike;
      byGuest.set(vmid, hasLeft ? [...departures, { item, vmid, node, isSingle, sequence }] : departures);
    }
  }
  return [...byGuest.values()].flat().sort((a, b) => a.sequence - b.sequence);
}

function mayHaveTakenEffect(
  { drain_node: drainedNode }: IntentRun,
  { op, status, outcome }: RunItem,
): boolean {
  if (status === 'succeeded') return op === 'migrate' || op === 'shutdown' || op === 'start';
  // A drain skips a guest that HA has already moved because of a positive affinity rule.
  return (
    op === 'migrate' &&
    (outcome === 'partly_done' || outcome === 'unknown' || (status === 'skipped' && drainedNode != null))
  );
}

/** Reads the runs that {@link returnSteps} needs. */
export async function readRecentRuns(store: Pick<Store, 'runs'>, cluster: string): Promise<IntentRun[]> {
  const runs: IntentRun[] = [];
  let before: number | null = null;
  for (let count = 0; count < maxPages; count += 1) {
    const page = await store.runs.list({
      limit: runsPerPage,
      cluster,
      ...(before === null ? {} : { before }),
    });
    runs.push(...page.runs.map(toWireRun));
    before = page.nextBefore;
    if (before === null) break;
  }
  return runs;
}
