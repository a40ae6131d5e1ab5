import { plainText } from '../../base/text.ts';
import type { NetBoxReport } from '../../contract/netboxReport.ts';
import { driftByCluster } from './clusterDrift.ts';

/** The difference as a text, and what of it is to be seen among the editor's problems. */
export interface DriftDocument {
  readonly text: string;
  readonly problems: readonly { readonly line: number; readonly message: string }[];
}

/** More would hide the problems of everything else. */
const maxProblems = 200;

/** @param labelOf what people call a cluster, node or guest that the report names */
export function driftDocument(
  host: string,
  difference: NetBoxReport,
  labelOf: (subject: string) => string,
): DriftDocument {
  const lines = [`# What NetBox at ${host} has otherwise than Proxmox. "Proxbox: Update NetBox…" writes it.`];
  const problems: { line: number; message: string }[] = [];
  const add = (text: string, message: string): void => {
    if (problems.length < maxProblems) problems.push({ line: lines.length, message });
    lines.push(text);
  };
  for (const { cluster, entries, questions, gone, unread } of driftByCluster(difference, [])) {
    const name = plainText(labelOf(`cluster:${cluster}`), 60);
    lines.push('', unread === null ? name : `${name}: not compared. ${plainText(unread, 300)}`);
    for (const { subject, words } of entries) {
      const label = plainText(labelOf(subject), 80);
      add(
        `  ${label}: ${words.join('; ')}`,
        `${label} (${name}) differs in NetBox: ${words.slice(0, 5).join('; ')}.`,
      );
    }
    for (const { object, origin: given } of questions) {
      const label = plainText(object, 80);
      const origin = plainText(given, 120);
      add(
        `  ${label}: ${origin}, perhaps the same`,
        `${label} (${name}) is in NetBox already, ${origin}. Say whether it is the same: "Proxbox: Adopt Objects in NetBox…".`,
      );
    }
    for (const { vmid, object } of gone) {
      const label = `${vmid} ${plainText(object, 80)}`;
      add(`  ${label}: gone from Proxmox`, `${label} (${name}) is in NetBox and gone from Proxmox.`);
    }
  }
  return { text: `${lines.join('\n')}\n`, problems };
}
