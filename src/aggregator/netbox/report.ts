import { isRecord } from '../../base/parseJson.ts';
import type { NetBoxChange, NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import { ownershipField, sourceInfoField } from '../../netbox/desired/sharedObjects.ts';
import { kindDefinitions, type NetBoxKind } from '../../netbox/kinds.ts';
import { netboxChangeMessages } from '../../netbox/netboxChangeMessages.ts';
import type { Change } from '../../netbox/reconcile/plan.ts';
import type { Comparison } from './compareWithNetBox.ts';
import { nameOfKey } from './nameOfKey.ts';
import { computeSweepCode } from './orphanConfirmation.ts';
import { syncReportMessages } from './syncReportMessages.ts';
import type { WriteOutcome } from './write/writePlan.ts';

/** Converts the result of a NetBox sync to the report that the API returns. */

export interface RunResult
  extends Pick<NetBoxReport, 'run' | 'netbox' | 'branch' | 'requests' | 'endedAtMs' | 'durationMs'> {
  /** NetBox's URL, for links. */
  readonly url: string;
  readonly comparison: Comparison;
  /** `null` for a dry run. */
  readonly outcome: WriteOutcome | null;
}

/** Converts the result of a run to the API's report format. */
export function toReport({ comparison, outcome, url, ...run }: RunResult): NetBoxReport {
  const { plan, unavailableClusters, version } = comparison;
  return {
    ...run,
    durationMs: Math.round(run.durationMs),
    dryRun: outcome === null,
    netboxVersion: version,
    changes: (outcome?.written ?? plan.changes).map((change) => toChange(change, url)),
    unchanged: plan.unchangedCount,
    failed: [
      ...plan.problems.map(({ label, cluster, text }) => ({ object: label, cluster, reason: text })),
      ...(outcome?.failed ?? []).map(({ change, message: reason }) => ({
        object: `${kindDefinitions[change.kind].displayName} ${change.label}`,
        cluster: change.cluster,
        reason,
      })),
    ],
    possibleMatches: plan.possibleMatches.map(
      ({ kind, key, label, id, origin, dependentCount, prerequisiteKey, changes }) => ({
        name: nameOfKey(key),
        subject: key,
        object: label,
        netboxId: id,
        url: objectUrl(url, kind, id),
        origin,
        blockedCount: dependentCount,
        after: prerequisiteKey === null ? null : nameOfKey(prerequisiteKey),
        changes: changes.map((change) => toChange(change, url)),
      }),
    ),
    orphans: plan.orphans.map(({ id, cluster, vmid, label, status, isMarked, deletion }) => ({
      netboxId: id,
      url: objectUrl(url, 'vm', id),
      cluster,
      vmid,
      object: label,
      status,
      isMarked,
      ...(isMarked || outcome === null
        ? {
            deletes: [...deletion.deletedObjects],
            retainedAddresses: deletion.keptAddresses.map(({ address }) => address),
          }
        : {}),
    })),
    sweepCode: computeSweepCode(plan.orphans),
    skippedClusters: unavailableClusters.map(({ cluster, reason }) => ({ cluster, reason })),
    notes: [
      ...plan.notes.map(({ label, text }) => `${label}: ${text}`),
      ...(outcome?.rejectedDuplicates ?? []).map(({ label, rejectionNote }) => `${label}: ${rejectionNote}`),
    ],
  };
}

function toChange(change: Change, url: string): NetBoxChange {
  return {
    action: change.action,
    kind: kindDefinitions[change.kind].displayName,
    object: change.label,
    cluster: change.cluster,
    subject: change.subject,
    netboxId: change.id,
    url: change.id === null ? null : objectUrl(url, change.kind, change.id),
    reason: change.reason,
    ...(change.isSweep === true ? { isSweep: true } : {}),
    fields: change.fields.flatMap((fieldChange) => {
      const { field, before, afterText } = fieldChange;
      if (field !== 'custom_fields') return [{ field, before, after: afterText }];
      const displayText = formatCustomValues(fieldChange.after);
      return displayText === '' && change.fields.length > 1
        ? []
        : [{ field, before: null, after: displayText === '' ? internalFieldLabel(change) : displayText }];
    }),
  };
}

function internalFieldLabel({ kind }: Change): string {
  return kind === 'cluster' || kind === 'device' || kind === 'vm'
    ? syncReportMessages.sourceInfo()
    : syncReportMessages.ownershipRecord();
}

/** Formats custom field values for display, without the sync's internal fields. */
function formatCustomValues(values: unknown): string {
  return Object.entries(isRecord(values) ? values : {})
    .filter(([name]) => name !== sourceInfoField && name !== ownershipField)
    .map(([name, value]) => `${name} ${value === null ? netboxChangeMessages.noValue() : String(value)}`)
    .join(', ');
}

/** Returns the URL of an object's page. NetBox's pages have the same paths as its API. */
export function objectUrl(url: string, kind: NetBoxKind, id: number): string {
  return `${url.replace(/\/$/, '')}${kindDefinitions[kind].path}${id}/`;
}
