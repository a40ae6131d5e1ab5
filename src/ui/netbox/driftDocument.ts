import { plainText } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import { driftByCluster } from './clusterDrift.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** The NetBox drift report as a text document, with its entries for the Problems panel. */
export interface DriftDocument {
  readonly text: string;
  readonly problems: readonly { readonly line: number; readonly message: string }[];
}

/** More entries would crowd out everything else in the Problems panel. */
const maxProblems = 200;

/**
 * Formats the differences between Proxmox and NetBox as a document.
 *
 * @param labelOf returns the display name for a subject of the report
 */
export function driftDocument(
  host: string,
  report: NetBoxReport,
  labelOf: (subject: string) => string,
): DriftDocument {
  const lines = [`# ${netboxViewMessages.reportHeader({ host })}`];
  const problems: { line: number; message: string }[] = [];
  const add = (text: string, message: string): void => {
    if (problems.length < maxProblems) problems.push({ line: lines.length, message });
    lines.push(text);
  };
  for (const { cluster, entries, possibleMatches, orphans, skipReason } of driftByCluster(report, [])) {
    const name = plainText(labelOf(`cluster:${cluster}`), 60);
    lines.push(
      '',
      skipReason === null
        ? name
        : netboxViewMessages.reportClusterSkipped({ cluster: name, reason: plainText(skipReason, 300) }),
    );
    for (const { subject, differences } of entries) {
      const label = plainText(labelOf(subject), 80);
      add(
        `  ${label}: ${differences.join('; ')}`,
        netboxViewMessages.driftProblem({
          object: label,
          cluster: name,
          differences: differences.slice(0, 5).join('; '),
        }),
      );
    }
    for (const { object, origin: rawOrigin } of possibleMatches) {
      const label = plainText(object, 80);
      const origin = plainText(rawOrigin, 120);
      add(
        `  ${label}: ${netboxViewMessages.possibleMatch({ origin })}`,
        netboxViewMessages.matchProblem({ object: label, cluster: name, origin }),
      );
    }
    for (const { vmid, object } of orphans) {
      const label = guestLabel({ vmid, name: object });
      add(
        `  ${label}: ${netboxViewMessages.deletedInProxmox()}`,
        netboxViewMessages.orphanProblem({ object: label, cluster: name }),
      );
    }
  }
  return { text: `${lines.join('\n')}\n`, problems };
}
