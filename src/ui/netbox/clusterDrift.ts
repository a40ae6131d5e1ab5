import type { NetBoxGone, NetBoxQuestion, NetBoxReport } from '../../contract/netboxReport.ts';
import { changesBySubject, driftWords, wholes } from './driftWords.ts';

/** A cluster, node or guest that NetBox does not have as it should be. */
export interface DriftEntry {
  /** As reports and updates name it: `vm:prod/105`. */
  readonly subject: string;
  /** Whether NetBox lacks it, or has it otherwise. */
  readonly isNew: boolean;
  /** What an update would write, a few words for each. */
  readonly words: readonly string[];
  /** Its page in NetBox; `null` when it has none. */
  readonly url: string | null;
}

/** How one cluster in NetBox differs from Proxmox. */
export interface ClusterDrift {
  /** Key of the cluster. */
  readonly cluster: string;
  readonly entries: readonly DriftEntry[];
  readonly questions: readonly NetBoxQuestion[];
  readonly gone: readonly NetBoxGone[];
  /** How many objects could not be compared or written, those that concern all clusters included. */
  readonly failed: number;
  /** Why it was left out; `null` when it was compared. */
  readonly unread: string | null;
}

/** The difference by cluster, in the order of their keys; clusters without one are there with nothing in it. */
export function driftByCluster(report: NetBoxReport, clusters: readonly string[]): ClusterDrift[] {
  const bySubject = changesBySubject(report);
  const entries = [...bySubject].flatMap(([subject, changes]): (DriftEntry & { cluster: string })[] => {
    if (subject === null) return [];
    const own = changes.find(({ kind }) => wholes.has(kind));
    const isNew = own?.action === 'create';
    return [
      {
        subject,
        cluster: clusterOf(subject.slice(subject.indexOf(':') + 1)),
        isNew,
        // Of an object that is not there, its parts are not there either.
        words: isNew ? ['not in NetBox'] : changes.flatMap(driftWords),
        url: own?.url ?? null,
      },
    ];
  });
  const keys = new Set([
    ...clusters,
    ...entries.map(({ cluster }) => cluster),
    ...report.unreadClusters.map(({ cluster }) => cluster),
  ]);
  return [...keys].sort().map((cluster) => ({
    cluster,
    entries: entries.filter((entry) => entry.cluster === cluster),
    questions: report.questions.filter(({ name }) => clusterOf(name) === cluster),
    gone: report.gone.filter((guest) => guest.cluster === cluster),
    failed: report.failed.filter((object) => object.cluster === cluster || object.cluster === null).length,
    unread: report.unreadClusters.find((unread) => unread.cluster === cluster)?.why ?? null,
  }));
}

/** Names of nodes and guests stand behind the cluster's, which has no slash. */
function clusterOf(name: string): string {
  return name.split('/', 1)[0] ?? name;
}

/** How many things there are to look at. */
export function driftCount({ entries, questions, gone }: ClusterDrift): number {
  return entries.length + questions.length + gone.length;
}
