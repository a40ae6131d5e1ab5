import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { pictureOf } from '../../domain/prediction/pictureOf.ts';
import { nameText, resourceLabel } from '../../domain/text/labels.ts';
import { afterChange, type ChangeOutlook, type ForeseenMove } from '../../ha/checks/afterChange.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import { findingState } from '../checks/findingWords.ts';

/** Lines of each kind that are said one by one. */
const listed = 6;

/** What is to be configured: records of these names are replaced or added, those with `null` go. */
export interface HaChange {
  readonly rule?: { readonly name: string; readonly record: HaRule | null };
  readonly group?: { readonly name: string; readonly record: HaGroup | null };
  readonly resources?: readonly HaResource[];
}

/** What follows from a change. */
export interface Outlook {
  readonly lines: readonly string[];
  /** Nothing moves, and there is no more to find fault with than before. */
  readonly isQuiet: boolean;
}

/** What HA would make of a change: what moves, and what is to find fault with then. */
export function outlookOf(model: FleetModel, clusterId: string, change: HaChange, nowMs: number): Outlook {
  const picture = pictureOf(model, clusterId);
  const entry = model.clusterEntry(clusterId);
  if (picture === null || entry === undefined)
    return { lines: ['How HA would react is not known.'], isQuiet: false };
  const outlook = afterChange(
    {
      picture,
      notCurrent: model.lastKnown(clusterId),
      nowMs: nowMs - model.clockOffsetMs(entry.connection.id),
      disarmedLimitMs: Number.POSITIVE_INFINITY,
    },
    changed(picture, change),
  );
  return {
    lines: wordOutlook(outlook, entry.record.fencing.state === 'disarmed'),
    isQuiet: outlook.moves.length === 0 && outlook.doubt === null && outlook.added.length === 0,
  };
}

function changed(picture: ClusterPicture, { rule, group, resources }: HaChange): ClusterPicture {
  const replaced = <T extends { readonly name: string }>(
    list: readonly T[],
    by: { readonly name: string; readonly record: T | null } | undefined,
  ): readonly T[] =>
    by === undefined
      ? list
      : [...list.filter(({ name }) => name !== by.name), ...(by.record === null ? [] : [by.record])];
  return {
    ...picture,
    rules: replaced(picture.rules, rule),
    groups: replaced(picture.groups, group),
    resources:
      resources === undefined
        ? picture.resources
        : [...picture.resources.filter(({ sid }) => !resources.some((one) => one.sid === sid)), ...resources],
  };
}

/** @param isDisarmed HA does nothing before somebody arms it. */
export function wordOutlook({ moves, doubt, added, mended }: ChangeOutlook, isDisarmed: boolean): string[] {
  return [
    ...(moves.length === 0 && doubt === null ? ['Nothing moves.'] : []),
    ...(isDisarmed && moves.length > 0 ? ['Once HA is armed:'] : []),
    ...shortened(moves.map(moveLine)),
    ...(doubt === null ? [] : [doubt]),
    ...(added.length === 0 ? [] : ['', `Then ${plural(added.length, 'finding')}:`]),
    ...shortened(
      added.map((finding) => `${findingState(finding).label}: ${finding.title}. ${finding.explanation}`),
    ),
    ...(mended.length === 0 ? [] : ['', ...shortened(mended.map(({ title }) => `Resolved: ${title}.`))]),
  ];
}

function moveLine({ resource, to, isOneOfSeveral, obstacle }: ForeseenMove): string {
  const where = `${nameText(to)}${isOneOfSeveral ? ' or another node, by load' : ''}`;
  const from = resource.node === null ? '' : ` from ${nameText(resource.node)}`;
  if (obstacle !== null)
    return `HA tries to move ${resourceLabel(resource)}${from} to ${where} and fails: ${plainText(obstacle, 200)}.`;
  return resource.kind === 'ct'
    ? `${resourceLabel(resource)} is stopped, moved${from} to ${where}, and started again.`
    : `${resourceLabel(resource)} moves${from} to ${where} while it runs.`;
}

function shortened(lines: readonly string[]): string[] {
  return lines.length <= listed
    ? [...lines]
    : [...lines.slice(0, listed), `and ${lines.length - listed} more`];
}
