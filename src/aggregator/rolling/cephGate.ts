import type { Ceph, CephStorage } from '../../contract/model/ceph.ts';
import { cephIoOf } from '../../ha/ceph/cephIo.ts';
import { cephMessages } from '../../ha/ceph/cephMessages.ts';
import { explainMissingStatus, worstVerdict } from '../../ha/ceph/ioVerdict.ts';
import { type PveCephCheck, type PveCephStatus, parseCephStatus } from '../../pve/ceph/cephStatus.ts';
import type { ClusterFacts } from '../changes/probe/clusterFacts.ts';
import { CephPoller } from '../collect/ceph/cephPoller.ts';
import { CephRequests } from '../collect/ceph/cephRequests.ts';
import type { CephResult } from '../model/cephRecord.ts';
import type { RollingCluster } from './liveState.ts';
import { gateMessages as messages } from './rollingMessages.ts';
import { pauseIfPersistent, type WaitReason, waitFor } from './waitReason.ts';

/** Decides whether Ceph has recovered and can tolerate a node outage, based on its individual health checks. */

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
  return requests.readFromAnyNode('status', parseCephStatus, true);
}

/** Returns whether `noout` is set for the whole cluster, or `null` if the status is unknown. */
export function isNooutSet(status: CephResult<PveCephStatus>): boolean | null {
  return 'value' in status ? status.value.flags.includes('noout') : null;
}

/** Returns the warnings that a user must review, each with the key that is stored when the user accepts it. */
export function cephWarnings({ checks }: PveCephStatus): { readonly key: string; readonly check: string }[] {
  return checks
    .filter(({ code, severity, isMuted }) => severity !== 'error' && !isMuted && !ignoredChecks.test(code))
    .filter(({ code }) => !daemonChecks.test(code))
    .map(({ code, message }) => ({ key: `ceph ${code}`, check: message }));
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
  const warnings = recoveryMessages.length > 0 ? [] : cephWarnings(result.value);
  return [
    ...checks
      .filter(({ severity, isMuted }) => severity === 'error' && !isMuted)
      .map((check) => pauseIfPersistent(messages.cephError.message(paramsOf(check)))),
    ...checks
      .flatMap(({ flags }) => flags.filter((flag) => harmfulFlags.test(flag)))
      .map((flag) => pauseIfPersistent(messages.cephFlagSet.message({ flag }))),
    ...warnings
      .filter(({ key }) => !accepted.includes(key))
      .map(({ key, check }) => pauseIfPersistent(messages.cephWarning.message({ check }), key)),
    ...recoveryMessages.map(waitFor),
  ];
}

/** Reads Ceph's daemons, pools and rules now. Returns `null` if that is not possible. Never rejects. */
export async function readCephLayout(cluster: RollingCluster): Promise<Ceph | null> {
  const snapshot = cluster.records();
  if (snapshot === null) return null;
  const poller = new CephPoller({
    get: cluster.getWithLongTimeout,
    clock: cluster.clock,
    changed: () => undefined,
    shouldPollWithoutStorage: true,
  });
  poller.observe(
    { clusters: [snapshot.cluster], nodes: [...snapshot.nodes], storages: [...(snapshot.storages ?? [])] },
    '',
  );
  await poller.poll();
  poller.dispose();
  return poller.record;
}

/**
 * Returns why Ceph cannot tolerate the outage of a node, or `null` if it can. Pools that no Proxmox storage uses count
 * too.
 */
export function cephOutageWaitReason(
  ceph: Ceph | null,
  node: string,
  intentionallyOffNodes: readonly string[],
): WaitReason | null {
  const unknown = (error: string): WaitReason => ({
    ...pauseIfPersistent(messages.cephUnknown.message({ error })),
    isUnknown: true,
  });
  if (ceph === null) return unknown(cephMessages.notLoaded());
  const missingDataReason =
    explainMissingStatus(ceph) ?? (ceph.pools === null ? cephMessages.poolsMissing() : null);
  if (missingDataReason !== null) return unknown(missingDataReason);
  const allPools: CephStorage = {
    name: '',
    type: 'rbd',
    isExternal: false,
    holdsDisks: true,
    pools: (ceph.pools ?? [])
      .filter(({ applications }) => !applications.includes('mgr'))
      .map(({ name }) => name),
  };
  const offlineNodes = new Set([node, ...intentionallyOffNodes]);
  // Ignore unrecognized health checks. `cephHealthWaitReasons` reports them, and the user may have accepted them.
  const { io, reason, blockChance } = worstVerdict(
    [allPools, ...ceph.storages].map((storage) =>
      cephIoOf(ceph).redundancyAfterFailure(storage, offlineNodes),
    ),
  );
  if (io === 'continues') return null;
  const params = { node, reason: reason ?? '' };
  if (io === 'unknown')
    return { ...pauseIfPersistent(cephMessages.effectUnknown.message(params)), isUnknown: true };
  // Wait while Ceph is recovering. Too little redundancy will not resolve by itself, so pause the run if it persists.
  return (io === 'unsafe' && blockChance === undefined ? waitFor : pauseIfPersistent)(
    cephMessages.waitForCeph.message(params),
  );
}
