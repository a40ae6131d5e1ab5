import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { CheckName } from '../../../contract/model/healthChecks.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { CheckGap } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';

/** Returns the disks and pools of online nodes that could not be checked. */
export function diskGaps({ nodes }: FleetRecords): CheckGap[] {
  return nodes.filter(({ online }) => online === true).flatMap(nodeGaps);
}

const checksByPart: Readonly<Record<string, CheckName>> = {
  zfsPools: 'zfsPools',
  disks: 'smart',
  thinPools: 'thinPools',
};

function nodeGaps({ name: node, diskHealth, diskBytes, maxDiskBytes }: ClusterNode): CheckGap[] {
  const gaps = readGaps('systemDisk', diskBytes && maxDiskBytes ? null : checkMessages.noUsage(), { node });
  if (diskHealth === null) return gaps;
  const { readErrors, zfsPools, disks, isSmartOff } = diskHealth;
  for (const { part, reason, isFailing } of readErrors) {
    const check = checksByPart[part];
    if (check !== undefined) gaps.push(...readGaps(check, reason, { node, isFailing }));
  }
  for (const { detailsError = null } of zfsPools ?? [])
    gaps.push(...readGaps('zfsErrors', detailsError, { node }));
  if (isSmartOff) gaps.push({ check: 'smart', node, cause: 'off', reason: checkMessages.turnedOff() });
  else if (disks?.unknownCount)
    gaps.push(...readGaps('smart', checkMessages.noSmart({ count: disks.unknownCount }), { node }));
  return gaps;
}
