import type { Cluster } from '../../contract/model/cluster.ts';
import type { HiddenPart, MissingRight } from '../../contract/model/missingRight.ts';

const partWords: Readonly<Record<MissingRight['part'], string>> = {
  guests: 'guests',
  load: 'load of nodes and their tasks',
  storages: 'storages',
  pools: 'pools',
  ha: 'quorum and HA',
  tasks: 'tasks of others',
  unknown: 'a part that this version cannot name',
};

/** Whether it is missing for a single object, such as `/vms/105`: a role there replaces the one from above. */
export function isOnObject({ path }: MissingRight): boolean {
  return /^\/[^/]+\/./.test(path);
}

/** "the token may not see guests (VM.Audit on /vms)". */
export function missingRightWords(right: MissingRight): string {
  const { part, extent, privilege, path } = right;
  if (isOnObject(right)) return `the token may see only some ${partWords[part]} (no ${privilege} on ${path})`;
  return extent === 'all'
    ? `the token may not see ${partWords[part]} (${privilege} on ${path})`
    : `the token may see only some ${partWords[part]} (${privilege} on ${path} shows all)`;
}

/** The privilege that a part of a cluster lacks to be reported whole; `null` when none is, and where nobody knows. */
export function missingRightFor(
  { missingRights }: Pick<Cluster, 'missingRights'>,
  part: HiddenPart,
): MissingRight | null {
  return missingRights?.find((right) => right.part === part) ?? null;
}

/** Why a part of a cluster may be incomplete although it was read, a sentence; `null` when nothing is known to be hidden. */
export function whyHidden(cluster: Pick<Cluster, 'missingRights'>, part: HiddenPart): string | null {
  const right = missingRightFor(cluster, part);
  return right === null ? null : `${missingRightWords(right).replace(/^t/, 'T')}.`;
}
