import { categoryOf } from '../../../../ha/ceph/cephChecks.ts';
import { cephMessages } from '../../../../ha/ceph/cephMessages.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveCephCheck, PveCephStatus } from '../../../../pve/ceph/cephStatus.ts';
import type { OutdatedCephDaemon } from '../../../../pve/ceph/cephVersions.ts';
import { CephRequests } from '../../../collect/ceph/cephRequests.ts';
import type { CephResult } from '../../../collect/model/cephRecord.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { RollingCluster } from './liveState.ts';
import { gateMessages as messages } from './rollingMessages.ts';
import { pauseIfPersistent, type WaitReason, waitFor } from './waitReason.ts';

/** Decides whether Ceph has recovered, based on its individual health checks. */

/** The warnings that Proxmox's own rolling restart of Ceph ignores, and those that are checked separately. */
const ignoredChecks =
  /^(?:MON_CLOCK_SKEW|RECENT_CRASH|TELEMETRY_CHANGED|AUTH_INSECURE_\w+|BLUESTORE_(?:DISK_SIZE_MISMATCH|SLOW_OP_ALERT)|PG_NOT_(?:DEEP_)?SCRUBBED|LARGE_OMAP_OBJECTS|OSD(?:MAP)?_FLAGS|PG_DEGRADED|PG_AVAILABILITY)$/;

/** The health checks that fail until a node's daemons have started. They block the run even if they are muted. */
const daemonChecks =
  /^(?:MON_DOWN|OSD_(?:HOST_)?DOWN|FS_DEGRADED|FS_WITH_FAILED_MDS|MDS_INSUFFICIENT_STANDBY)$/;

/** With one of these flags, OSDs that restart block I/O or never catch up. */
const harmfulFlags = /^(?:noup|nodown|pause\w*|norecover|nobackfill)$/;

/** Reads the Ceph status from any online node. Never rejects. */
export function readCephStatus(
  { getWithLongTimeout, clock }: RollingCluster,
  { nodes }: ClusterFacts,
): Promise<CephResult<PveCephStatus>> {
  const requests = new CephRequests(getWithLongTimeout, clock);
  requests.setNodes(nodes.flatMap(({ name, online }) => (online === true ? name : [])));
  return requests.readFromAnyNode(pveApi.cephStatus, pveApi.clusterCephStatus);
}

/** Returns whether `noout` is set for the whole cluster, or `null` if the status is unknown. */
export function isNooutSet(status: CephResult<PveCephStatus>): boolean | null {
  return 'value' in status ? status.value.flags.includes('noout') : null;
}

/** A health check that a user can accept. */
export interface ReviewableCheck {
  /** Stored when the user accepts the check. It changes if a warning becomes an error. */
  readonly key: string;
  readonly check: string;
  readonly isError: boolean;
  /** Whether it is an error of unknown effect, which starting the run does not accept. */
  readonly needsOwnDecision: boolean;
}

/** Returns whether a check is an error that is known to endanger data. */
function isHarmfulError(check: PveCephCheck): boolean {
  return check.severity === 'error' && !check.isMuted && !['security', 'unknown'].includes(categoryOf(check));
}

/** Returns the checks that a user must review. */
export function reviewableChecks({ checks }: PveCephStatus): ReviewableCheck[] {
  return checks.flatMap((check) => {
    const { code, severity, isMuted, message } = check;
    const isError = severity === 'error';
    if (isMuted || isHarmfulError(check) || daemonChecks.test(code) || (!isError && ignoredChecks.test(code)))
      return [];
    const needsOwnDecision = isError && categoryOf(check) === 'unknown';
    return { key: `ceph ${code}${isError ? ' error' : ''}`, check: message, isError, needsOwnDecision };
  });
}

/** Returns one reason for all of these checks, so that resuming once accepts them. */
function reviewWaitReasons(checks: readonly ReviewableCheck[]): WaitReason[] {
  if (checks.length === 0) return [];
  const format = checks.some(({ isError }) => isError) ? messages.cephErrorToAccept : messages.cephWarning;
  const message = format.message({ check: checks.map(({ check }) => check).join('; ') });
  return [pauseIfPersistent(message, ...checks.map(({ key }) => key))];
}

function isClean(state: string): boolean {
  const parts = state.split('+');
  return (
    parts.includes('active') &&
    parts.includes('clean') &&
    !['stale', 'laggy', 'wait'].some((part) => parts.includes(part))
  );
}

/** Returns the reasons why Ceph does not count as recovered yet. */
export function cephHealthWaitReasons(
  result: CephResult<PveCephStatus>,
  accepted: readonly string[],
): WaitReason[] {
  if (!('value' in result)) return [pauseIfPersistent(messages.cephUnknown.message({ error: result.error }))];
  const { checks, pgs, monitors, quorumNames } = result.value;
  if (pgs === null)
    return [pauseIfPersistent(messages.cephUnknown.message({ error: cephMessages.noManager() }))];
  if (monitors === null || quorumNames === null)
    return [pauseIfPersistent(messages.cephUnknown.message({ error: cephMessages.monitorsMissing() }))];
  const count = pgs.reduce((sum, row) => sum + (isClean(row.state) ? 0 : row.count), 0);
  const paramsOf = ({ message }: PveCephCheck) => ({ check: message });
  const recoveryMessages = [
    ...checks
      .filter(({ code }) => daemonChecks.test(code))
      .map((check) => messages.cephDaemonsDown.message(paramsOf(check))),
    ...(count === 0 ? [] : [messages.cephRecovering.message({ count })]),
  ];
  // Recovery raises warnings of its own, such as slow operations. Only those that remain afterward need user review.
  const toReview = recoveryMessages.length > 0 ? [] : reviewableChecks(result.value);
  return [
    ...checks
      .filter(isHarmfulError)
      .map((check) => pauseIfPersistent(messages.cephError.message(paramsOf(check)))),
    ...checks
      .flatMap(({ flags }) => flags.filter((flag) => harmfulFlags.test(flag)))
      .map((flag) => pauseIfPersistent(messages.cephFlagSet.message({ flag }))),
    ...reviewWaitReasons(toReview.filter(({ key }) => !accepted.includes(key))),
    ...recoveryMessages.map(waitFor),
  ];
}

/** Reads which daemons still run the previous build. An update does not restart them. Returns `null` on failure. */
export async function readOutdatedDaemons({
  getWithLongTimeout,
  clock,
}: RollingCluster): Promise<OutdatedCephDaemon[] | null> {
  const result = await new CephRequests(getWithLongTimeout, clock).read(
    async (get) => (await pveApi.cephMetadata.read(get)).outdatedDaemons,
  );
  return 'value' in result ? result.value : null;
}

/**
 * Returns whether a node should be rebooted to restart its Ceph daemons, or whether that is unknown. A new major
 * version does not count, because its upgrade must restart all monitors first.
 */
export function needsCephRestart(daemons: readonly OutdatedCephDaemon[] | null, name: string): boolean {
  const majorOf = (version: string): number => Number.parseInt(version, 10);
  return (
    daemons?.some(
      ({ node, running, installed }) => node === name && majorOf(running) === majorOf(installed),
    ) ?? true
  );
}
