import { shouldReportFailureTolerance } from '../rules/failedNodes.ts';
import {
  areAllNodesOnline,
  guestDown,
  guestInputs,
  haveRejoinedNodesReported,
  placementSections,
} from './commonProperties.ts';
import type { AlarmKindDefinitions } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

/** Shows the service and its links. The second command fails while the service is stopped. */
export const corosyncDiagnosis = 'systemctl --no-pager status corosync; corosync-cfgtool -s';

/** The kinds of alarms about quorum and HA. */
export const haKinds = {
  quorumLost: {
    name: 'No quorum',
    description: 'The responding node has no quorum.',
    severities: ['critical'],
    remedy: remedy.command('Bring back the missing nodes, or repair Corosync.', 'pvecm status'),
    area: 'ha',
    order: 10,
    outageRole: 'clusterOutage',
    inputs: { sections: ['status'], isKnown: haveRejoinedNodesReported },
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'quorum', settleMs: 2_000 },
    channelSettleMs: 0,
  },
  partitioned: {
    name: 'Cluster partitioned',
    shortLabel: 'Partitioned',
    description:
      'Some nodes respond with quorum and others without. While all nodes respond, channels receive it after 20s.',
    severities: ['critical'],
    remedy: remedy.command('Start Corosync, or repair the network between the nodes.', corosyncDiagnosis),
    area: 'ha',
    order: 20,
    outageRole: 'clusterOutage',
    // A node that appears offline may still be isolated.
    inputs: {
      sections: ['status'],
      isKnown: (context) => haveRejoinedNodesReported(context) && areAllNodesOnline(context),
    },
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'quorum', settleMs: 15_000 },
    channelSettleMs: 0,
    harms: ['guestDuplicated'],
  },
  resourceError: {
    name: 'HA resource in error state',
    shortLabel: 'HA error',
    description: 'An HA resource is in the error state.',
    severities: ['critical'],
    remedy: remedy.operation('Fix the cause, and recover the resource.'),
    area: 'ha',
    order: 80,
    // HA will not recover the resource when the outage ends.
    outageRole: 'independent',
    duringRepair: 'guestStopped',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  resourceStuck: {
    name: 'HA resource without an eligible node',
    shortLabel: 'HA guest down',
    description: 'No node is eligible to recover an HA resource.',
    severities: ['critical'],
    remedy: remedy.operation(
      'Change the HA rule or group, or bring back an eligible node.',
      'ha-manager status',
    ),
    area: 'ha',
    order: 90,
    outageRole: 'guestOutage',
    // After a restart, a recovery counts as stuck only once it has been seen for a while.
    inputs: {
      ...guestInputs,
      isKnown: ({ source, clusterId }, _recordId, _topic, vmids = []) =>
        vmids.every((vmid) => source.guest(source.guestId(clusterId, vmid))?.haState !== 'recovery'),
    },
    ...guestDown,
    notification: { kind: 'resource', settleMs: 0 },
  },
  haInactive: {
    name: 'HA not armed',
    description:
      'HA is disarmed, has been on standby for 30s, or has had queued resources without a master for 2m 30s. It is critical once HA has been disarmed for 30 minutes.',
    severities: ['warning', 'critical'],
    remedy: remedy.operation('Arm HA.', 'ha-manager status'),
    area: 'ha',
    order: 440,
    outageRole: 'independent',
    inputs: { sections: ['haStatus'] },
    isRisk: true,
    isUrgentWarning: true,
    notification: { kind: 'disarmed', settleMs: 2_000 },
  },
  masterUnresponsive: {
    name: 'HA master not responding',
    shortLabel: 'HA unresponsive',
    description: 'The HA master does not respond.',
    severities: ['critical'],
    remedy: remedy.command('Check the HA service on the master.', 'systemctl status pve-ha-crm'),
    area: 'ha',
    order: 450,
    outageRole: 'sideEffect',
    inputs: { sections: ['haStatus'], coversOfflineNodes: true, isKnown: areAllNodesOnline },
    isRisk: true,
    notification: { kind: 'manager', settleMs: 15_000 },
  },
  quorumDeviceLost: {
    name: 'Quorum device disconnected',
    shortLabel: 'QDevice offline',
    description:
      'The quorum device is disconnected, or its service has stopped. It is critical if no spare vote is left.',
    severities: ['warning', 'critical'],
    remedy: remedy.command(
      'Bring back the host of the device, or start its services.',
      'corosync-qdevice-tool -sv',
    ),
    area: 'ha',
    order: 460,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'qdevice'],
      isKnown: ({ cluster }) => cluster.quorum.device.state !== 'unknown',
    },
    isRisk: true,
    isUrgentWarning: true,
    // A reboot of the device's host needs no message.
    notification: { kind: 'quorumDevice', settleMs: 120_000 },
  },
  noVoteMargin: {
    name: 'No spare votes',
    description:
      'No node has failed, but votes are missing and one more would break quorum, as when a node is intentionally off.',
    severities: ['info'],
    remedy: remedy.step('Bring back the missing node, or add a quorum device.'),
    area: 'ha',
    order: 470,
    outageRole: 'sideEffect',
    inputs: {
      sections: ['status', 'configNodes'],
      isKnown: (context) => context.cluster.quorum.margin !== null && areAllNodesOnline(context),
    },
    isRisk: true,
    isInformational: true,
    isUrgentWarning: true,
    notification: { kind: 'margin', settleMs: 5_000 },
  },
  // A violation is normal while the guests of a rule migrate one after another.
  ruleViolated: {
    name: 'HA rule violated',
    shortLabel: 'Rule violated',
    description: 'An HA rule is violated.',
    severities: ['warning'],
    remedy: remedy.operation('Migrate a guest, or change the rule.'),
    area: 'ha',
    order: 500,
    outageRole: 'sideEffect',
    inputs: { sections: placementSections },
    isRisk: true,
    channelSettleMs: 10 * 60_000,
  },
  ruleIgnored: {
    name: 'HA rule ignored',
    shortLabel: 'Rule ignored',
    description: 'Proxmox ignores an HA rule because it cannot be satisfied.',
    severities: ['info'],
    remedy: remedy.operation('Change the rule.'),
    area: 'ha',
    order: 510,
    outageRole: 'sideEffect',
    inputs: { sections: placementSections },
    isRisk: true,
    isInformational: true,
  },
  finding: {
    name: 'HA finding',
    description: 'A check of the HA configuration has a finding.',
    severities: ['info'],
    remedy: remedy.step(
      'Follow the advice of the finding. If one operation fixes it, the row offers that operation.',
    ),
    area: 'ha',
    order: 550,
    outageRole: 'sideEffect',
    inputs: {
      sections: placementSections,
      isKnown: ({ source, clusterId, isPredictionPending }) =>
        !isPredictionPending &&
        source.findings(clusterId)?.every(({ code }) => code !== 'not-checked') === true,
    },
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
  noFailureTolerance: {
    name: 'No spare node',
    description: 'The failure of one node would leave guests down.',
    severities: ['info'],
    remedy: remedy.step('Open What If, which offers a fix for each guest.'),
    area: 'ha',
    order: 570,
    outageRole: 'sideEffect',
    inputs: {
      sections: placementSections,
      isKnown: (context) => {
        const { source, clusterId, cluster, isPredictionPending } = context;
        if (isPredictionPending || !shouldReportFailureTolerance(source, clusterId)) return false;
        if (cluster.fencing.state === 'disarmed' || cluster.fencing.state === 'disarming') return false;
        const tolerance = source.failureTolerance(clusterId);
        // A warning about Ceph may have replaced the alarm.
        if (tolerance?.cause === 'ceph') return false;
        return tolerance === undefined ? cluster.mode === 'standalone' : tolerance.tone !== 'unknown';
      },
    },
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
} as const satisfies AlarmKindDefinitions;
