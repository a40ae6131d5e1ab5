import { compareNatural, plainText } from '../../base/text.ts';
import { sidLabel } from '../../contract/guestName.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { intentionallyOffMarkOf } from '../../domain/model/intentionallyOff.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import { lowMemoryWarning } from '../../ha/prediction/targetLoads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { GuestCell, GuestOutcome, NodeColumn } from './predictionReport.ts';

/** Builds the before-and-after diagram and the guest rows of the What If and Maintenance pages. */

/** The number of guests drawn per node, affected guests first. The rest are only counted. */
const maxCellsPerNode = 80;

/** Returns the predicted outcome for an HA resource as a state. */
function outcomeState(predicted: ResourceOutcome | undefined): StateView {
  if (predicted === undefined)
    return stateView(
      predictionPageMessages.guestUnchanged,
      'neutral',
      'circle-outline',
      predictionPageMessages.guestUnchangedExplanation(),
    );
  const reason = plainText(predicted.reason ?? '', 200);
  const node = plainText(predicted.to ?? '?', 60);
  switch (predicted.outcome) {
    case 'recovers':
      return stateView(
        predictionPageMessages.guestRecovers.message({ node }),
        'busy',
        'arrow-right',
        reason === '' ? predictionPageMessages.guestRecoversExplanation() : reason,
      );
    case 'reassigned':
      return stateView(
        predictionPageMessages.guestReassigned.message({ node }),
        'neutral',
        'arrow-right',
        reason,
      );
    case 'moves':
      return stateView(
        predicted.to === null
          ? predictionPageMessages.guestMovingNow
          : predictionPageMessages.guestMoves.message({ node }),
        'busy',
        'arrow-swap',
        reason,
      );
    case 'stuck':
      return stateView(predictionPageMessages.guestStuck, 'fail', 'error', reason);
    case 'fails':
      return stateView(predictionPageMessages.guestFails.message({ node }), 'fail', 'error', reason);
    case 'down':
      return stateView(predictionPageMessages.guestDown, 'fail', 'circle-slash', reason);
    case 'waits':
      return stateView(predictionPageMessages.guestWaits, 'warn', 'watch', reason);
    case 'stays':
      return stateView(predictionPageMessages.guestUnchanged, 'neutral', 'circle-outline', reason);
    case 'unknown':
      return notReportedState(reason === '' ? predictionPageMessages.guestStateNotReported() : reason);
  }
}

export type NodeCells = Pick<NodeColumn, 'before' | 'after'>;

/**
 * Returns the guests on each node before and after the event. A guest without a target node stays on its original
 * node.
 *
 * @param unmanagedRows guests that stop with their node because HA does not recover them, including ignored HA
 * resources.
 * @param rows the table's rows, whose states take precedence.
 */
export function cellsByNode(
  { resources }: ClusterSnapshot,
  outcomes: ReadonlyMap<string, ResourceOutcome>,
  unmanagedRows: readonly GuestOutcome[] = [],
  rows: readonly GuestOutcome[] = [],
): ReadonlyMap<string, NodeCells> {
  const nodes = new Map<string, { before: LazyCell[]; after: LazyCell[] }>();
  const addCell = (node: string | null, side: 'before' | 'after', lazyCell: LazyCell): void => {
    if (node === null) return;
    const cells = nodes.get(node) ?? { before: [], after: [] };
    nodes.set(node, cells);
    cells[side].push(lazyCell);
  };
  const states = new Map(rows.map(({ id, state }) => [id, state]));
  const downIds = new Set(unmanagedRows.map(({ id }) => id));
  for (const { sid, name, node, configured } of resources) {
    if (configured === false || downIds.has(sid)) continue;
    const predicted = outcomes.get(sid);
    const cell = (): GuestCell => ({
      id: sid,
      label: sidLabel(sid, name),
      state: states.get(sid) ?? outcomeState(predicted),
    });
    const lazyCell = { isAffected: predicted !== undefined || states.has(sid), cell };
    addCell(node, 'before', lazyCell);
    addCell(predicted === undefined ? node : (predicted.to ?? predicted.from), 'after', lazyCell);
  }
  for (const { id, name, from, state } of unmanagedRows)
    for (const side of ['before', 'after'] as const)
      addCell(from, side, {
        isAffected: true,
        cell: () => ({ id, label: sidLabel(id, name), state: states.get(id) ?? state }),
      });
  return new Map(
    [...nodes].map(([node, { before, after }]) => [
      node,
      { before: limitCells(before), after: limitCells(after) },
    ]),
  );
}

interface LazyCell {
  readonly isAffected: boolean;
  readonly cell: () => GuestCell;
}

function limitCells(cells: readonly LazyCell[]): GuestCell[] {
  if (cells.length <= maxCellsPerNode) return cells.map(({ cell }) => cell());
  const visibleCells = [...cells]
    .sort((a, b) => Number(b.isAffected) - Number(a.isAffected))
    .slice(0, maxCellsPerNode);
  const state = stateView(
    predictionPageMessages.guestsHidden,
    'neutral',
    'ellipsis',
    predictionPageMessages.guestsHiddenExplanation(),
  );
  return [
    ...visibleCells.map(({ cell }) => cell()),
    { id: 'more', label: commonMessages.andMore({ count: cells.length - maxCellsPerNode }), state },
  ];
}

/** Returns the table row for a resource's predicted outcome. */
export function outcomeRow(predicted: ResourceOutcome): GuestOutcome {
  const state = outcomeState(predicted);
  return {
    id: predicted.sid,
    name: plainText(predicted.name ?? '', 60),
    from: predicted.from ?? commonMessages.notReported(),
    state,
    reason: state.explanation,
  };
}

/** Sorts rows so that those that need attention come first, then by id. */
export function sortBySeverity(rows: readonly GuestOutcome[]): GuestOutcome[] {
  const rank = ({ state }: GuestOutcome): number => (state.tone === 'busy' ? 0 : toneRank[state.tone]);
  return [...rows].sort((a, b) => rank(b) - rank(a) || compareNatural(a.id, b.id));
}

/** Returns the state of a remaining node: whether it is available, and whether the guests that it receives fit. */
export function targetState(
  name: string,
  { cluster, nodes }: ClusterSnapshot,
  target: TargetNode | undefined,
): StateView {
  const node = nodes.find((candidate) => candidate.name === name);
  if (node?.online === false)
    return stateView(
      predictionPageMessages.nodeOffline,
      isInMaintenance(node) === true || intentionallyOffMarkOf(cluster, 'node', name) !== undefined
        ? 'off'
        : 'fail',
      'debug-disconnect',
      predictionPageMessages.nodeOfflineExplanation(),
    );
  if (node?.haState === 'maintenance')
    return stateView(
      predictionPageMessages.nodeInMaintenance,
      'notice',
      'tools',
      predictionPageMessages.nodeInMaintenanceExplanation(),
    );
  if (node?.online !== true) return notReportedState(predictionPageMessages.nodeStateNotReported());
  return target !== undefined && hasMemoryShortage(target)
    ? stateView(
        predictionPageMessages.nodeLowMemory,
        'warn',
        'warning',
        lowMemoryWarning(plainText(name, 60)),
      )
    : stateView(
        predictionPageMessages.nodeOnline,
        'neutral',
        'server',
        predictionPageMessages.nodeOnlineExplanation(),
      );
}
