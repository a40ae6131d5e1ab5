import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type {
  NetBoxChange,
  NetBoxOrphan,
  NetBoxPossibleMatch,
  NetBoxReport,
} from '../../contract/netbox/netboxReport.ts';
import { syncReportMessages } from './syncReportMessages.ts';

const actionSymbols = { create: '+', update: '~', remove: '-', unknown: ' ' } as const;

/** Formats a sync report for the command line. */
export function reportLines(report: NetBoxReport): string[] {
  const { dryRun } = report;
  // VMs that a sweep marked or deleted are already listed among the changes.
  const sweptObjects = new Set(
    report.changes.filter(({ isSweep }) => isSweep === true).map(({ netboxId }) => netboxId),
  );
  return [
    ...report.changes.flatMap((change) => {
      const deleted =
        change.action === 'remove' && change.isSweep === true
          ? report.orphans.find(({ netboxId }) => netboxId === change.netboxId)
          : undefined;
      return [changeLine(change), ...(deleted?.deletes ?? []).map((part) => `    - ${part}`)];
    }),
    ...report.failed.map(({ object, reason }) => `! ${object}: ${reason}`),
    ...report.possibleMatches.flatMap((possibleMatch) => possibleMatchLines(possibleMatch, dryRun)),
    ...report.orphans
      .filter(({ netboxId }) => !sweptObjects.has(netboxId))
      .flatMap((orphan) => orphanLines(orphan, dryRun)),
    ...(report.sweepCode === null || !dryRun
      ? []
      : [
          report.orphans.every(({ isMarked }) => isMarked)
            ? `  ${syncReportMessages.deleteHint({ code: report.sweepCode })}`
            : `  ${syncReportMessages.markHint({ code: report.sweepCode })}`,
        ]),
    ...report.notes.map((text) => `  ${text}`),
    ...report.skippedClusters.map(
      ({ cluster, reason }) => `! ${syncReportMessages.clusterSkipped({ cluster, reason })}`,
    ),
    summaryLine(report),
  ].map((line) => plainText(line, maxLineLength));
}

function summaryLine({
  changes,
  unchanged,
  failed,
  dryRun,
  branch,
  requests,
  durationMs,
}: NetBoxReport): string {
  const count = (action: NetBoxChange['action']): number =>
    changes.filter((change) => change.action === action).length;
  const counts = { created: count('create'), updated: count('update'), removed: count('remove'), unchanged };
  const syncSummary =
    branch === null
      ? syncReportMessages.summary(counts)
      : syncReportMessages.branchSummary({ ...counts, branch });
  return joinSentences(
    dryRun ? syncReportMessages.dryRunSummary(counts) : syncSummary,
    failed.length > 0 ? syncReportMessages.failures({ count: failed.length }) : null,
    syncReportMessages.requests({ ...requests, seconds: (durationMs / 1000).toFixed(1) }),
  );
}
/**
 * Lines are truncated and sanitized, because names and descriptions from NetBox can have any length, and may contain
 * control characters.
 */
const maxLineLength = 2_000;

function possibleMatchLines(possibleMatch: NetBoxPossibleMatch, withChanges: boolean): string[] {
  const { name, object, netboxId, origin, blockedCount, after, changes = [] } = possibleMatch;
  return [
    joinSentences(
      `? ${syncReportMessages.possibleMatch({ object, id: netboxId, origin, name })}`,
      after == null ? null : syncReportMessages.adoptFirst({ name: after }),
      blockedCount > 0 ? syncReportMessages.dependents({ count: blockedCount }) : null,
    ),
    ...(withChanges ? changes.map((change) => `    ${changeLine(change)}`) : []),
  ];
}

function orphanLines(
  { object, cluster, vmid, isMarked, deletes = [], retainedAddresses = [] }: NetBoxOrphan,
  withDeletion: boolean,
): string[] {
  return [
    `x ${(isMarked ? syncReportMessages.markedOrphan : syncReportMessages.orphan)({ guest: guestLabel({ vmid, name: object }), cluster })}`,
    ...(withDeletion ? deletes.map((part) => `    ${syncReportMessages.alsoDeleted({ object: part })}`) : []),
    ...(withDeletion
      ? retainedAddresses.map((address) => `    ${syncReportMessages.addressKept({ address })}`)
      : []),
  ];
}

function changeLine(change: NetBoxChange): string {
  const fields =
    change.action === 'update'
      ? `: ${change.fields.map(({ field, before, after }) => `${field} ${before === null ? '' : `${before} → `}${after}`).join('; ')}`
      : '';
  return `${actionSymbols[change.action]} ${change.kind} ${change.object}${fields} (${change.reason})`;
}
