import type { NetBoxOrphan, NetBoxPossibleMatch, NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import { changesBySubject, describeDrift, topLevelKinds } from './driftText.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** Groups the differences between Proxmox and NetBox by cluster. */

/** A cluster, node or guest whose NetBox object is missing or out of date. */
export interface DriftEntry {
  /** The identifier that reports and updates use, such as `vm:prod/105`. */
  readonly subject: string;
  /** Whether the object is missing in NetBox. */
  readonly isNew: boolean;
  /** A short description of each change that an update would make. */
  readonly differences: readonly string[];
  /** The object's page in NetBox, if it has one. */
  readonly url: string | null;
}

/** The differences of one cluster. */
export interface ClusterDrift {
  /** The cluster key. */
  readonly cluster: string;
  readonly entries: readonly DriftEntry[];
  readonly possibleMatches: readonly NetBoxPossibleMatch[];
  readonly orphans: readonly NetBoxOrphan[];
  /** The number of objects that could not be compared or written, including those that all clusters share. */
  readonly failedCount: number;
  /** Why the cluster was skipped; `null` if it was compared. */
  readonly skipReason: string | null;
}

/** Returns the differences of each cluster, sorted by key. The given clusters are included even if they have none. */
export function driftByCluster(report: NetBoxReport, clusters: readonly string[]): ClusterDrift[] {
  const bySubject = changesBySubject(report);
  const entries = [...bySubject].flatMap(([subject, changes]): (DriftEntry & { cluster: string })[] => {
    if (subject === null) return [];
    const ownChange = changes.find(({ kind }) => topLevelKinds.has(kind));
    const isNew = ownChange?.action === 'create';
    return [
      {
        subject,
        cluster: clusterOf(subject.slice(subject.indexOf(':') + 1)),
        isNew,
        // The parts of a missing object are missing too, so they are not listed.
        differences: isNew ? [netboxViewMessages.missingInNetBox()] : changes.flatMap(describeDrift),
        url: ownChange?.url ?? null,
      },
    ];
  });
  const keys = new Set([
    ...clusters,
    ...entries.map(({ cluster }) => cluster),
    ...report.skippedClusters.map(({ cluster }) => cluster),
  ]);
  return [...keys].sort().map((cluster) => ({
    cluster,
    entries: entries.filter((entry) => entry.cluster === cluster),
    possibleMatches: report.possibleMatches.filter(({ name }) => clusterOf(name) === cluster),
    orphans: report.orphans.filter((guest) => guest.cluster === cluster),
    failedCount: report.failed.filter((object) => object.cluster === cluster || object.cluster === null)
      .length,
    skipReason: report.skippedClusters.find((skipped) => skipped.cluster === cluster)?.reason ?? null,
  }));
}

/** Node and guest names have the form `<cluster>/<name>`, and a cluster key contains no slash. */
function clusterOf(name: string): string {
  return name.split('/', 1)[0] ?? name;
}

/** Counts a cluster's differences, possible matches and orphans. */
export function driftCount({ entries, possibleMatches, orphans }: ClusterDrift): number {
  return entries.length + possibleMatches.length + orphans.length;
}
