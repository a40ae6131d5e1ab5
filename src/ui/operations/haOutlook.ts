import { plainText } from '../../base/text.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { clusterSnapshotOf } from '../../domain/prediction/pictureOf.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';
import { afterChange, type ChangeOutlook, type ForeseenMove } from '../../ha/checks/afterChange.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterPicture.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { findingState } from '../checks/findingWords.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Previews how HA will react to a change of its rules, groups or resources. */

/** Maximum number of moves or findings that are listed individually. */
const listed = 6;

/** A proposed change. Each record replaces the one with the same name or is added; a `null` record is deleted. */
export interface HaChange {
  readonly rule?: { readonly name: string; readonly record: HaRule | null };
  readonly group?: { readonly name: string; readonly record: HaGroup | null };
  readonly resources?: readonly HaResource[];
}

/** The predicted effects of a change, as lines of text. */
export interface Outlook {
  readonly lines: readonly string[];
  /** Whether the change moves no guests and causes no new findings. */
  readonly isQuiet: boolean;
}

/** Predicts which guests a change will move, and which findings it will cause or resolve. */
export function outlookOf(model: FleetModel, clusterId: string, change: HaChange, nowMs: number): Outlook {
  const snapshot = clusterSnapshotOf(model, clusterId);
  const entry = model.clusterEntry(clusterId);
  if (snapshot === null || entry === undefined)
    return { lines: [haImpactMessages.predictionUnavailable()], isQuiet: false };
  const outlook = afterChange(
    {
      snapshot,
      notCurrent: model.lastKnown(clusterId),
      nowMs: nowMs - model.clockOffsetMs(entry.connection.id),
      disarmedLimitMs: Number.POSITIVE_INFINITY,
    },
    changed(snapshot, change),
  );
  return {
    lines: formatPrediction(outlook, entry.record.fencing.state === 'disarmed'),
    isQuiet: outlook.moves.length === 0 && outlook.uncertainty === null && outlook.added.length === 0,
  };
}

function changed(snapshot: ClusterSnapshot, { rule, group, resources }: HaChange): ClusterSnapshot {
  const replaced = <T extends { readonly name: string }>(
    list: readonly T[],
    by: { readonly name: string; readonly record: T | null } | undefined,
  ): readonly T[] =>
    by === undefined
      ? list
      : [...list.filter(({ name }) => name !== by.name), ...(by.record === null ? [] : [by.record])];
  return {
    ...snapshot,
    rules: replaced(snapshot.rules, rule),
    groups: replaced(snapshot.groups, group),
    resources:
      resources === undefined
        ? snapshot.resources
        : [...snapshot.resources.filter(({ sid }) => !resources.some((one) => one.sid === sid)), ...resources],
  };
}

/** Formats a prediction as lines of text. While HA is disarmed, the moves are deferred until it is armed. */
export function formatPrediction({ moves, uncertainty: doubt, added, mended }: ChangeOutlook, isDisarmed: boolean): string[] {
  return [
    ...(moves.length === 0 && doubt === null ? [haImpactMessages.noMoves()] : []),
    ...(isDisarmed && moves.length > 0 ? [haImpactMessages.onceArmed()] : []),
    ...shortened(moves.map(moveLine)),
    ...(doubt === null ? [] : [doubt]),
    ...(added.length === 0 ? [] : ['', haImpactMessages.newFindings({ count: added.length })]),
    ...shortened(
      added.map((finding) => `${findingState(finding).label}: ${finding.title}. ${finding.explanation}`),
    ),
    ...(mended.length === 0
      ? []
      : ['', ...shortened(mended.map(({ title }) => haImpactMessages.resolvedFinding({ title })))]),
  ];
}

function moveLine({ resource, to, isOneOfSeveral, blocker: obstacle }: ForeseenMove): string {
  const move = {
    resource: resourceLabel(resource),
    from: resource.node === null ? haImpactMessages.currentNode() : nameText(resource.node),
    to: isOneOfSeveral ? haImpactMessages.nodeOrAnother({ node: nameText(to) }) : nameText(to),
  };
  if (obstacle !== null) return haImpactMessages.moveFails({ ...move, reason: plainText(obstacle, 200) });
  return resource.kind === 'ct'
    ? haImpactMessages.restartMigration(move)
    : haImpactMessages.liveMigration(move);
}

function shortened(lines: readonly string[]): string[] {
  return lines.length <= listed
    ? [...lines]
    : [...lines.slice(0, listed), changeTextMessages.andMore({ count: lines.length - listed })];
}
