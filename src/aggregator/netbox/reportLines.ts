import { plainText } from '../../base/text.ts';
import type { NetBoxChange, NetBoxGone, NetBoxQuestion, NetBoxReport } from '../../contract/netboxReport.ts';
import { goneReason } from '../../netbox/gone.ts';

const marks = { create: '+', update: '~', remove: '-', unknown: ' ' } as const;

/** The report as lines for people. */
export function reportLines(report: NetBoxReport): string[] {
  const count = (action: NetBoxChange['action']): number =>
    report.changes.filter((change) => change.action === action).length;
  const { dryRun } = report;
  // What a sweep has marked or deleted has its line among the changes.
  const swept = new Set(
    report.changes.filter(({ reason }) => reason === goneReason).map(({ netboxId }) => netboxId),
  );
  return [
    ...report.changes.flatMap((change) => {
      const deleted =
        change.action === 'remove' && change.reason === goneReason
          ? report.gone.find(({ netboxId }) => netboxId === change.netboxId)
          : undefined;
      return [changeLine(change), ...(deleted?.deletes ?? []).map((part) => `    - ${part}`)];
    }),
    ...report.failed.map(({ object, why }) => `! ${object}: ${why}`),
    ...report.questions.flatMap((question) => questionLines(question, dryRun)),
    ...report.gone.filter(({ netboxId }) => !swept.has(netboxId)).flatMap((gone) => goneLines(gone, dryRun)),
    ...(report.sweepCode === null || !dryRun
      ? []
      : [
          report.gone.every(({ isMarked }) => isMarked)
            ? `  To delete these: --sweep ${report.sweepCode} --delete`
            : `  To mark these as decommissioning: --sweep ${report.sweepCode}`,
        ]),
    ...report.remarks.map((text) => `  ${text}`),
    ...report.unreadClusters.map(({ cluster, why }) => `! ${cluster} was left out: ${why}`),
    `${dryRun ? 'Nothing was written. Differences' : `Written${report.branch === null ? '' : ` into the branch ${report.branch}`}`}: ${count('create')} new, ${count('update')} changed, ${count('remove')} removed; ${report.unchanged} as they should be${report.failed.length > 0 ? `; ${report.failed.length} refused` : ''}. ${report.requests.reads} reads and ${report.requests.writes} writes in ${(report.durationMs / 1000).toFixed(1)} s.`,
  ].map((line) => plainText(line, maxLineLength));
}

/** Names and descriptions from NetBox may contain control characters, and any length. */
const maxLineLength = 2_000;

function questionLines(question: NetBoxQuestion, withChanges: boolean): string[] {
  const { name, object, netboxId, origin, waiting, after, changes = [] } = question;
  const notes = [
    ...(after == null ? [] : [`--adopt ${after} comes first`]),
    ...(waiting > 0 ? [`${waiting} parts wait for that`] : []),
  ];
  return [
    [
      `? ${object} is in NetBox already (number ${netboxId}), ${origin}. If it is the same, run again with --adopt ${name}`,
      ...notes,
    ].join('; '),
    ...(withChanges ? changes.map((change) => `    ${changeLine(change)}`) : []),
  ];
}

function goneLines(
  { object, cluster, vmid, isMarked, deletes = [], keeps = [] }: NetBoxGone,
  withDeletion: boolean,
): string[] {
  return [
    `x ${object} (${cluster} ${vmid}) is gone from Proxmox${isMarked ? ', and marked so' : ''}`,
    ...(withDeletion ? deletes.map((part) => `    deleted with it: ${part}`) : []),
    ...(withDeletion ? keeps.map((address) => `    unassigned and kept: IP address ${address}`) : []),
  ];
}

function changeLine(change: NetBoxChange): string {
  const fields =
    change.action === 'update'
      ? `: ${change.fields.map(({ field, before, after }) => `${field} ${before === null ? '' : `${before} → `}${after}`).join('; ')}`
      : '';
  return `${marks[change.action]} ${change.kind} ${change.object}${fields} (${change.reason})`;
}
