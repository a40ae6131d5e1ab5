import { countPgs } from '../../../ha/ceph/pgStates.ts';
import { blockedState, degradedState } from '../../states/cephStates.ts';
import { failedNodes } from '../rules/failedNodes.ts';
import { guestSections } from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

/** Ceph alarms end only when Ceph reports current placement groups again, or no storage uses Ceph anymore. */
const isCephKnown = ({ cluster: { ceph } }: InputContext): boolean =>
  ceph === null || (ceph.state === 'read' && ceph.status?.pgs != null);
const hasPgsInTransition = ({ cluster: { ceph } }: InputContext): boolean =>
  Boolean(ceph?.status && countPgs(ceph.status)?.inTransition);
const cephInputs: AlarmInputs = { sections: ['status', 'resources'], isKnown: isCephKnown };
/**
 * While Ceph is degraded, a node alarm can replace this alarm, so its absence does not mean recovery. The exception is
 * Ceph hosts that are intentionally off, because they may never return.
 */
const cephDegradedInputs: AlarmInputs = {
  ...cephInputs,
  isKnown: (context) => {
    const { source, clusterId, cluster } = context;
    const hosts = cluster.ceph === null ? undefined : degradedState(cluster.ceph, [])?.hosts;
    const failed = failedNodes(source, clusterId);
    const isHostIntentionallyOff = (host: string | null): boolean =>
      host !== null && source.isOffline(clusterId, host) && !failed.includes(host);
    return (
      isCephKnown(context) &&
      (hosts === undefined || (hosts.length > 0 && hosts.every(isHostIntentionallyOff)))
    );
  },
};
/**
 * Ceph's redundancy is evaluated only while Ceph is not degraded or blocked, and the disks of the HA guests are known.
 */
const cephNoRedundancyInputs: AlarmInputs = {
  sections: guestSections,
  isKnown: (context) => {
    const { ceph, configProgress, unlisted } = context.cluster;
    if (ceph === null) return true;
    if (!isCephKnown(context) || configProgress !== undefined || unlisted !== undefined) return false;
    const isLayoutRead = ceph.readErrors.length === 0 && ceph.osds !== null && ceph.pools !== null;
    return isLayoutRead && degradedState(ceph, []) === null && blockedState(ceph, []) === null;
  },
};
const cephStatusInputs: AlarmInputs = {
  sections: ['status', 'resources'],
  isKnown: ({ cluster: { ceph } }, _recordId, topic) =>
    ceph?.state !== 'notLoaded' &&
    ceph?.state !== 'pending' &&
    !ceph?.status?.checks.some(({ code }) => code === topic),
};

/** The kinds of alarms about Ceph. */
export const cephKinds = {
  cephBlocked: {
    name: 'Ceph I/O blocked',
    shortLabel: 'Ceph blocked',
    description:
      'I/O hangs: placement groups are inactive, a pool is full, `pause` is set, CephFS has no metadata server, or Ceph does not respond while most of its monitors are on offline nodes. It names the guests on the affected pools.',
    severities: ['critical'],
    remedy: remedy.command('Start the missing OSDs or monitors, or free up space.', 'ceph health detail'),
    area: 'ceph',
    order: 70,
    outageRole: 'independent',
    inputs: { ...cephInputs, isKnown: (context) => isCephKnown(context) && !hasPgsInTransition(context) },
    impairsGuests: true,
    usesFirstSeenTime: true,
    notification: { kind: 'capacity', settleMs: 2_000 },
  },
  cephError: {
    name: 'Ceph error',
    description: 'Ceph reports a check with `HEALTH_ERR` that no other kind covers.',
    severities: ['critical'],
    remedy: remedy.command("Follow Ceph's own description of the check.", 'ceph health detail'),
    area: 'ceph',
    order: 180,
    outageRole: 'independent',
    inputs: cephInputs,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  cephDegraded: {
    name: 'Ceph degraded',
    description:
      "OSDs or monitors are down, or recovery has not finished. An OSD that Ceph has marked out counts until it is up or destroyed. It names the nodes that must stay up. If the cause is an offline node, this alarm is raised only if Ceph cannot tolerate another node failure. Otherwise, the node's own alarm says that Ceph is degraded.",
    severities: ['warning'],
    remedy: remedy.operation('Start the OSDs that are down.', 'ceph health detail'),
    area: 'ceph',
    order: 190,
    outageRole: 'sideEffect',
    inputs: cephDegradedInputs,
    isRisk: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 30_000 },
    harms: ['cephBlocked'],
  },
  cephNoRedundancy: {
    name: 'Ceph without redundancy',
    shortLabel: 'Ceph at risk',
    description:
      'No daemon is down, but the failure of one node would freeze HA guests, as with `size` 2 and `min_size` 2 or with two monitors. For a pool without HA guests, this is only the info alarm `noFailureTolerance`.',
    severities: ['warning'],
    remedy: remedy.command('Raise the size of the pool, or add a monitor.', 'ceph osd pool ls detail'),
    area: 'ceph',
    order: 200,
    outageRole: 'sideEffect',
    inputs: cephNoRedundancyInputs,
    isRisk: true,
    channelSettleMs: 60_000,
  },
  cephWarning: {
    name: 'Ceph warning',
    description:
      'Ceph reports a check with `HEALTH_WARN` that no other kind covers. All checks about insecure CephX keys, including errors, form one warning.',
    severities: ['warning'],
    remedy: remedy.command("Follow Ceph's own description of the check.", 'ceph health detail'),
    area: 'ceph',
    order: 210,
    outageRole: 'sideEffect',
    worsensInto: ['cephError', 'cephBlocked'],
    inputs: cephInputs,
    isRisk: true,
    channelSettleMs: 60_000,
  },
  cephUnknown: {
    name: 'Ceph not checked',
    description:
      'Ceph does not respond, or has no manager and so reports outdated placement groups. It is critical once requests have kept timing out for 25s. Earlier Ceph alarms stay active.',
    severities: ['warning', 'critical'],
    remedy: remedy.command('Check the monitors and managers.', 'ceph status'),
    area: 'ceph',
    order: 220,
    outageRole: 'transientEffect',
    inputs: {
      ...cephInputs,
      isKnown: (context) => isCephKnown(context) || context.cluster.ceph?.state === 'notInstalled',
    },
    impairsGuests: true,
    notification: { kind: 'connectivity', settleMs: 60_000 },
  },
  cephNotice: {
    name: 'Ceph notice',
    description:
      'A harmless or muted check (such as `BLUESTORE_SLOW_OP_ALERT`, `RECENT_CRASH`, late scrubs or `noout`), degradation during a planned reboot, a missing privilege, or an external cluster.',
    severities: ['info'],
    remedy: remedy.step('None is needed.'),
    area: 'ceph',
    order: 560,
    outageRole: 'sideEffect',
    inputs: cephStatusInputs,
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
} as const satisfies AlarmKindDefinitions;
