import type { Cluster } from '../../contract/model/cluster.ts';
import type { HiddenPart, MissingRight } from '../../contract/model/missingRight.ts';
import { missingDataMessages } from './missingDataMessages.ts';

const partLabels: Readonly<Record<MissingRight['part'], () => string>> = {
  guests: missingDataMessages.guestsPart,
  load: missingDataMessages.loadPart,
  storages: missingDataMessages.storagesPart,
  pools: missingDataMessages.poolsPart,
  ha: missingDataMessages.haPart,
  tasks: missingDataMessages.tasksPart,
  unknown: missingDataMessages.unknownPart,
};

/**
 * Returns whether the privilege is missing on a single object, such as `/vms/105`, where a role overrides the
 * inherited one.
 */
export function isOnObject({ path }: MissingRight): boolean {
  return /^\/[^/]+\/./.test(path);
}

/** Returns a sentence that names a missing privilege and the data that it hides. */
export function describeMissingPrivilege(right: MissingRight): string {
  const { part, extent, privilege, path } = right;
  const params = { part: partLabels[part](), privilege, path };
  if (isOnObject(right)) return missingDataMessages.objectHidden(params);
  return extent === 'all'
    ? missingDataMessages.partHidden(params)
    : missingDataMessages.partPartlyHidden(params);
}

/** Returns the missing privilege that hides a part of the cluster, or `null` if none is known to be missing. */
export function missingRightFor(
  { missingRights }: Pick<Cluster, 'missingRights'>,
  part: HiddenPart,
): MissingRight | null {
  return missingRights?.find((right) => right.part === part) ?? null;
}

/**
 * Returns a sentence that explains why a part of the cluster may be incomplete, or `null` if nothing is known to be
 * hidden.
 */
export function whyHidden(cluster: Pick<Cluster, 'missingRights'>, part: HiddenPart): string | null {
  const right = missingRightFor(cluster, part);
  return right === null ? null : describeMissingPrivilege(right);
}
