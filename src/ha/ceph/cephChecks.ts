import type { CephCheck } from '../../contract/model/ceph.ts';

/** Classifies Ceph's health checks. The codes are those of the "Health checks" page in Ceph's documentation. */

/** Warnings that last for days on clusters that work well. They include those that Proxmox's rolling restart ignores. */
const harmlessCodes: ReadonlySet<string> = new Set([
  'AUTH_INSECURE_GLOBAL_ID_RECLAIM',
  'AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED',
  'BLUEFS_SPILLOVER',
  'BLUESTORE_DISK_SIZE_MISMATCH',
  'BLUESTORE_FREE_FRAGMENTATION',
  'BLUESTORE_LEGACY_STATFS',
  'BLUESTORE_NO_PER_PG_OMAP',
  'BLUESTORE_NO_PER_POOL_OMAP',
  'BLUESTORE_SLOW_OP_ALERT',
  'DAEMON_OLD_VERSION',
  'LARGE_OMAP_OBJECTS',
  'MANY_OBJECTS_PER_PG',
  'MON_CLOCK_SKEW',
  'MON_MSGR2_NOT_ENABLED',
  'OBJECT_MISPLACED',
  'PG_NOT_DEEP_SCRUBBED',
  'PG_NOT_SCRUBBED',
  'POOL_APP_NOT_ENABLED',
  'POOL_PG_NUM_NOT_POWER_OF_TWO',
  'POOL_TOO_FEW_PGS',
  'POOL_TOO_MANY_PGS',
  'RECENT_CRASH',
  'RECENT_MGR_MODULE_CRASH',
  'TELEMETRY_CHANGED',
  'TOO_FEW_PGS',
  'TOO_MANY_PGS',
]);

const harmlessFlags: ReadonlySet<string> = new Set(['noout', 'noscrub', 'nodeep-scrub', 'notieragent']);

/** Missing daemons and copies. Ceph has one `OSD_…_DOWN` code for each bucket type. */
const redundancyPattern = /^(OSD_(\w+_)?DOWN|MON_DOWN|PG_DEGRADED)$/;

/** Causes and symptoms of blocked I/O. */
const blockingCodes: ReadonlySet<string> = new Set([
  'FS_DEGRADED',
  'FS_WITH_FAILED_MDS',
  'MDS_ALL_DOWN',
  'OBJECT_UNFOUND',
  'OSD_FULL',
  'PG_AVAILABILITY',
  'POOL_FULL',
  'SLOW_OPS',
]);

/** The other checks that need attention. */
const knownPattern =
  /^(MDS_\w+|DEVICE_HEALTH\w*|MGR_MODULE_\w+|MON_DISK_\w+|(OSD|POOL)_(NEAR_?|BACKFILL)FULL|OSD(MAP)?_FLAGS|OSD_SCRUB_ERRORS|OSD_SLOW_PING_TIME_\w+|OSD_TOO_MANY_REPAIRS|OSD_UNREACHABLE|PG_(BACKFILL|RECOVERY)_FULL|PG_DAMAGED|POOL_NO_REDUNDANCY|TOO_FEW_OSDS)$/;

/** `manager`: the states of the placement groups are outdated. `unknown`: this version does not know the code. */
export type CheckCategory = 'harmless' | 'redundancy' | 'blocking' | 'manager' | 'problem' | 'unknown';

/** Returns what a check means for guests. An error is never harmless. */
export function categoryOf({ code, severity, flags }: CephCheck): CheckCategory {
  if (redundancyPattern.test(code)) return 'redundancy';
  if (blockingCodes.has(code)) return 'blocking';
  if (code === 'MGR_DOWN') return 'manager';
  const hasHarmlessFlags = flags.length > 0 && flags.every((flag) => harmlessFlags.has(flag));
  if (harmlessCodes.has(code) || hasHarmlessFlags) return severity === 'warning' ? 'harmless' : 'problem';
  return knownPattern.test(code) ? 'problem' : 'unknown';
}
