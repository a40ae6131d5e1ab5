import { plainText } from '../../base/text.ts';
import type { HaGroup, HaRule } from '../../contract/model/placement.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { clusterSnapshotOf } from '../../domain/prediction/modelSnapshot.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';
import { type ChangePrediction, type PredictedMove, predictChange } from '../../ha/checks/predictChange.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { findingState } from '../checks/findingState.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Previews how HA will react to a change of its rules or groups. */

/** Maximum number of moves or findings that are listed individually. */
const maxListed = 6;

/** A proposed change. Each record replaces the one with the same name or is added; a `null` record is deleted. */
export interface HaChange {
  readonly rule?: { readonly name: string; readonly record: HaRule | null };
  readonly group?: { readonly name: string; readonly record: HaGroup | null };
}

/** The predicted effects of a change, as lines of text. */
export interface HaChangePreview {
  readonly lines: readonly string[];
  readonly moves: readonly PredictedMove[];
  /** Whether the change moves no guests and causes no new findings. */
  readonly hasNoImpact: boolean;
}

/** Predicts which guests a change will move, and which findings it will cause or resolve. */
export function previewHaChange(
  model: FleetModel,
  clusterId: string,
  change: HaChange,
  nowMs: number,
): HaChangePreview {
  const snapshot = clusterSnapshotOf(model, clusterId);
  const entry = model.clusterEntry(clusterId);
  if (snapshot === null || entry === undefined)
    return { lines: [haImpactMessages.predictionUnavailable()], moves: [], hasNoImpact: false };
  const prediction = predictChange(
    {
      snapshot,
      staleReason: model.staleReason(clusterId),
      nowMs: nowMs - model.clockOffsetMs(entry.connection.id),
      disarmedLimitMs: Number.POSITIVE_INFINITY,
    },
    applyChange(snapshot, change),
  );
  return {
    lines: formatPrediction(prediction, entry.record.fencing.state === 'disarmed'),
    moves: prediction.moves,
    hasNoImpact:
      prediction.moves.length === 0 && prediction.uncertainty === null && prediction.added.length === 0,
  };
}

function applyChange(snapshot: ClusterSnapshot, { rule, group }: HaChange): ClusterSnapshot {
  const replaceByName = <T extends { readonly name: string }>(
    list: readonly T[],
    replacement: { readonly name: string; readonly record: T | null } | undefined,
  ): readonly T[] =>
    replacement === undefined
      ? list
      : [
          ...list.filter(({ name }) => name !== replacement.name),
          ...(replacement.record === null ? [] : [replacement.record]),
        ];
  return {
    ...snapshot,
    rules: replaceByName(snapshot.rules, rule),
    groups: replaceByName(snapshot.groups, group),
  };
}

/** Formats a prediction as lines of text. While HA is disarmed, the moves are deferred until it is armed. */
export function formatPrediction(
  { moves, uncertainty, added, resolved }: ChangePrediction,
  isDisarmed: boolean,
): string[] {
  return [
    ...(moves.length === 0 && uncertainty === null ? [haImpactMessages.noMoves()] : []),
    ...(isDisarmed && moves.length > 0 ? [haImpactMessages.onceArmed()] : []),
    ...truncateLines(moves.map(moveLine)),
    ...(uncertainty === null ? [] : [uncertainty]),
    ...(added.length === 0 ? [] : ['', haImpactMessages.newFindings({ count: added.length })]),
    ...truncateLines(
      added.map((finding) => `${findingState(finding).label}: ${finding.title}. ${finding.explanation}`),
    ),
    ...(resolved.length === 0
      ? []
      : ['', ...truncateLines(resolved.map(({ title }) => haImpactMessages.resolvedFinding({ title })))]),
  ];
}

function moveLine({ resource, to, isTargetUncertain, blocker }: PredictedMove): string {
  const move = {
    resource: resourceLabel(resource),
    from: resource.node === null ? haImpactMessages.currentNode() : nameText(resource.node),
    to: isTargetUncertain ? haImpactMessages.nodeOrAnother({ node: nameText(to) }) : nameText(to),
  };
  if (blocker !== null) return haImpactMessages.moveFails({ ...move, reason: plainText(blocker, 200) });
  return resource.kind === 'ct'
    ? haImpactMessages.restartMigration(move)
    : haImpactMessages.liveMigration(move);
}

function truncateLines(lines: readonly string[]): string[] {
  return lines.length <= maxListed
    ? [...lines]
    : [...lines.slice(0, maxListed), changeTextMessages.andMore({ count: lines.length - maxListed })];
}
