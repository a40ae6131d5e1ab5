import {
  areAllNodesOnline,
  guestInputs,
  haSections,
  wasChecked,
  wereLossesChecked,
} from './commonProperties.ts';
import type { AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

const isResponding = (context: InputContext): boolean =>
  (context.cluster.freshness.error === null && wereLossesChecked(context)) ||
  context.cluster.quorum.state === 'notQuorate';

/** The kinds of alarms about connections and missing data. */
export const monitoringKinds = {
  unreachable: {
    name: 'Cluster unreachable',
    shortLabel: 'Unreachable',
    description: 'Two polls in a row have failed, or the data is a minute old.',
    severities: ['critical'],
    remedy: remedy.step('Check the power and the network of the nodes.'),
    area: 'monitoring',
    order: 50,
    outageRole: 'independent',
    inputs: { sections: [], worksWithoutQuorum: true, isKnown: isResponding },
    usesFirstSeenTime: true,
    scope: 'cluster',
    notification: { kind: 'connectivity', settleMs: 60_000 },
  },
  statusUnavailable: {
    name: 'Guest status not checked',
    shortLabel: 'Status missing',
    description:
      'The list of guests and storages has been unreadable for a minute (critical), or some guests have no status (warning).',
    severities: ['warning', 'critical'],
    remedy: remedy.command('Check the statistics service and the storages.', 'systemctl status pvestatd'),
    area: 'monitoring',
    order: 60,
    outageRole: 'transientEffect',
    inputs: { sections: ['resources'] },
    scope: 'cluster',
    notification: { kind: 'connectivity', settleMs: 0 },
  },
  accessReduced: {
    name: 'Access reduced',
    description:
      'Guests or storages are no longer listed, and were not deleted. Usually, the token has lost a privilege.',
    severities: ['warning'],
    remedy: remedy.command("Restore the token's privileges.", 'pveum acl list'),
    area: 'monitoring',
    order: 65,
    outageRole: 'independent',
    inputs: { sections: ['resources'], isKnown: ({ cluster }) => cluster.unlisted === undefined },
    isUrgentWarning: true,
    scope: 'guests',
    notification: { kind: 'connectivity', settleMs: 0 },
  },
  evaluationFailed: {
    name: 'Some alarms not checked',
    description: "A bug prevented part of the cluster's evaluation.",
    severities: ['warning'],
    remedy: remedy.step('Report the error.'),
    area: 'monitoring',
    order: 270,
    outageRole: 'independent',
    inputs: { sections: [] },
    isUrgentWarning: true,
  },
  aggregator: {
    name: 'Server alarm',
    description:
      'The name under which a client lists an alarm about its aggregator, or one of a kind that only a newer aggregator knows.',
    severities: ['warning', 'critical'],
    remedy: remedy.step('Follow the next step of the alarm.'),
    area: 'monitoring',
    order: 280,
    outageRole: 'independent',
    inputs: guestInputs,
    isUrgentWarning: true,
  },
  haStatusIncomplete: {
    name: 'HA status not checked',
    description:
      'The HA status is incomplete, or HA rules, groups or votes have been unreadable for a minute.',
    severities: ['warning'],
    remedy: remedy.command('Check the HA services.', 'ha-manager status'),
    area: 'monitoring',
    order: 290,
    outageRole: 'transientEffect',
    inputs: { sections: [...haSections, 'haRules', 'haGroups'] },
    channelSettleMs: 60_000,
  },
  tasksUnavailable: {
    name: 'Tasks not checked',
    description:
      'The task list has been unreadable for a minute, so crashes cannot be distinguished from shutdowns.',
    severities: ['warning'],
    remedy: remedy.step('Fix the error that the alarm quotes.'),
    area: 'monitoring',
    order: 300,
    outageRole: 'transientEffect',
    inputs: { sections: [], isKnown: ({ cluster }) => cluster.taskListError === null },
    channelSettleMs: 0,
  },
  // A failed connection can last until its settings are fixed, and must not hide new problems elsewhere.
  connection: {
    name: 'Connection failed',
    description:
      'The token is rejected or the certificate is not trusted (critical), or a rate limit or lockout applies (warning).',
    severities: ['warning', 'critical'],
    remedy: remedy.step('Replace the token, or review the certificate.'),
    area: 'monitoring',
    // A failed connection can last until its settings are fixed, and must not hide an outage elsewhere.
    order: 580,
    outageRole: 'independent',
    inputs: { sections: [], worksWithoutQuorum: true, isKnown: isResponding },
    usesFirstSeenTime: true,
    isRisk: true,
    isUrgentWarning: true,
    scope: 'cluster',
    channelSettleMs: 30_000,
    notification: { kind: 'connectivity', settleMs: 60_000 },
  },
  tokenExpiry: {
    name: 'Token expiry',
    description: "The aggregator's API token or its user expires within 14 days.",
    severities: ['warning'],
    remedy: remedy.command(
      "Extend the token or its user by a year, or as far as the datacenter's policy allows.",
    ),
    area: 'monitoring',
    order: 495,
    outageRole: 'independent',
    inputs: { sections: [], isKnown: (context) => wasChecked(context, 'credential', null) },
    isRisk: true,
    notification: { kind: 'connectivity', settleMs: 5_000 },
  },
  hostOff: {
    name: 'Intentionally off',
    description:
      'A single host that is marked as intentionally off is unreachable, and no guests were running on it.',
    severities: ['info'],
    remedy: remedy.step('None is needed.'),
    area: 'monitoring',
    order: 125,
    outageRole: 'independent',
    inputs: { sections: [], isKnown: isResponding },
    isInformational: true,
  },
  notChecked: {
    name: 'Not checked',
    description:
      'A check has been unable to run for two minutes, for example because of a missing privilege.',
    severities: ['info'],
    remedy: remedy.step('Fix the cause that the alarm names, such as a missing privilege.'),
    area: 'monitoring',
    order: 535,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context) =>
        context.cluster.onlyMyGuests
          ? context.source.index(context.clusterId).tallies.guest.count('unknown') === 0
          : context.cluster.backups !== null && areAllNodesOnline(context),
    },
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
} as const satisfies AlarmKindDefinitions;
