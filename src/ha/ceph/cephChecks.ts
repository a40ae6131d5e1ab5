import type { CephCheck } from '../../contract/model/storage/ceph.ts';

/** Classifies Ceph's health checks. The codes are those of the "Health checks" page in Ceph's documentation. */

/** Warnings that can persist for days on a healthy cluster, including those that Proxmox's rolling restart ignores. */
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

/** Outdated CephX keys. An upgraded cluster reports some as errors until its keys are rotated. I/O is not affected. */
const securityPattern = /^AUTH_INSECURE_/;

/** Checks that report missing daemons or copies. Ceph has one `OSD_…_DOWN` code for each bucket type. */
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
const problemCodes: ReadonlySet<string> = new Set([
  'AUTH_BAD_CAPS',
  'BLUEFS_AVAILABLE_SPACE',
  'BLUEFS_LOW_SPACE',
  'BLUESTORE_FRAGMENTATION',
  'BLUESTORE_NO_COMPRESSION',
  'BLUESTORE_SPURIOUS_READ_ERRORS',
  'CACHE_POOL_NEAR_FULL',
  'CACHE_POOL_NO_HIT_SET',
  'DASHBOARD_DEBUG',
  'OLD_CRUSH_STRAW_CALC_VERSION',
  'OLD_CRUSH_TUNABLES',
  'OSDMAP_FLAGS',
  'OSD_BACKFILLFULL',
  'OSD_FILESTORE',
  'OSD_FLAGS',
  'OSD_NEARFULL',
  'OSD_NO_DOWN_OUT_INTERVAL',
  'OSD_ORPHAN',
  'OSD_OUT_OF_ORDER_FULL',
  'OSD_SCRUB_ERRORS',
  'OSD_TOO_MANY_REPAIRS',
  'OSD_UNREACHABLE',
  'OSD_UPGRADE_FINISHED',
  'PG_BACKFILL_FULL',
  'PG_DAMAGED',
  'PG_RECOVERY_FULL',
  'PG_SLOW_SNAP_TRIMMING',
  'POOL_BACKFILLFULL',
  'POOL_HAS_TARGET_SIZE_BYTES_AND_RATIO',
  'POOL_NEARFULL',
  'POOL_NEAR_FULL',
  'POOL_NO_REDUNDANCY',
  'POOL_TARGET_SIZE_BYTES_OVERCOMMITTED',
  'SMALLER_PGP_NUM',
  'TOO_FEW_OSDS',
]);
const problemPattern =
  /^(MDS_|DEVICE_HEALTH|MGR_MODULE_|MON_DISK_|OSD_SLOW_PING_TIME_)|_DEVICE_STALLED_READ_ALERT$/;

/**
 * The effect of a health check. `manager` means that no Ceph manager is running, so placement group states are
 * outdated. `unknown` means that the check's code is not recognized.
 */
export type CheckCategory =
  | 'harmless'
  | 'security'
  | 'redundancy'
  | 'blocking'
  | 'manager'
  | 'problem'
  | 'unknown';

/** Returns what a check means for guests. An error is never harmless. */
export function categoryOf({
  code,
  severity,
  flags,
}: Pick<CephCheck, 'code' | 'severity'> & { readonly flags: readonly string[] }): CheckCategory {
  if (redundancyPattern.test(code)) return 'redundancy';
  if (blockingCodes.has(code)) return 'blocking';
  if (code === 'MGR_DOWN') return 'manager';
  const hasHarmlessFlags = flags.length > 0 && flags.every((flag) => harmlessFlags.has(flag));
  if (harmlessCodes.has(code) || hasHarmlessFlags) return severity === 'warning' ? 'harmless' : 'problem';
  if (securityPattern.test(code)) return 'security';
  return problemCodes.has(code) || problemPattern.test(code) ? 'problem' : 'unknown';
}
