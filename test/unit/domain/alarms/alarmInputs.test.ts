import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { healthChecksSchema } from '../../../../src/contract/model/healthChecks.ts';
import { hasRuleInputs, type PreviousAlarm } from '../../../../src/domain/alarms/alarmInputs.ts';
import {
  buildError,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildSection,
  buildStorage,
  builtAtMs,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../../ui/support.ts';

/** How the cluster differs from a healthy one, in which VM 101 runs on pve1. */
interface Situation extends Partial<FleetRecords> {
  readonly cluster?: ClusterOverrides;
  readonly hasFailedRule?: boolean;
}

const clusterId = 'cluster:c0.prod';
const checks = healthChecksSchema.parse({ notChecked: [] });

function mayEnd(
  alarm: PreviousAlarm,
  { cluster: overrides, hasFailedRule, ...records }: Situation = {},
): boolean {
  const { model, clock } = openModel({
    c0: { ...buildFleet('prod', { checks, ...overrides }), storages: [buildStorage('data')], ...records },
  });
  try {
    if (hasFailedRule) model.errors.attempt(clusterId, 'rule', assert.fail);
    const cluster = model.clusterEntry(clusterId)?.record ?? assert.fail();
    return hasRuleInputs(
      { source: model, clusterId, cluster, isPredictionPending: false, nowMs: clock.now() },
      alarm,
    );
  } finally {
    model.dispose();
  }
}

const alarmOf = (kind: string, recordId: string | null, vmids: number[] = []): PreviousAlarm => ({
  kind,
  recordId,
  vmids,
  sinceMs: builtAtMs,
});
const guestsStopped = alarmOf('guestStopped', null, [101, 102]);
const guestRestarted = alarmOf('guestRestarted', 'guest:c0.prod/101');
const guestsRestarted = alarmOf('guestRestarted', null, [101, 102]);
const nodeWarning = alarmOf('nodeWarning', 'node:c0.prod/pve1');
const storageFull = alarmOf('storageFull', 'storage:c0.prod/data@pve1');
const storageDisabled = { ...alarmOf('storageDisabled', null), topic: 'data' };
const ruleViolated = alarmOf('ruleViolated', 'rule:c0.prod/db-apart');
const haInactive = alarmOf('haInactive', null);
const updatePaused = alarmOf('rollingUpdatePaused', null);

const otherNodes = [buildNode('pve2'), buildNode('pve3')];
const offlineNode: Situation = { nodes: [buildOfflineNode('pve1', builtAtMs), ...otherNodes] };
const noQuorum: Situation = { cluster: { quorum: { state: 'notQuorate' } } };
const unknownQuorum: Situation = { cluster: { quorum: { state: 'unknown' } } };
const oldResources: Situation = {
  cluster: { sections: { resources: buildSection({ readAtMs: builtAtMs - 1 }) } },
};
const unlisted = { vmids: [101], pendingVmids: [], storages: ['data'], isHidden: true };
const hidden: Situation = { guests: [], storages: [], cluster: { unlisted } };
const disabledInUse: Situation = {
  storages: [],
  guests: [buildGuest(101, { localResources: null })],
  cluster: { checks: { ...checks, disabledStorages: [{ name: 'data', holdsDisks: true, jobIds: [] }] } },
};
const withoutPrivileges = (...parts: ('ha' | 'guests')[]): Situation => ({
  rules: [],
  cluster: {
    missingReadPrivileges: parts.map((part) => ({ part, extent: 'all', privilege: 'Audit', path: '/' })),
  },
});
const withDroppedRow = (section: string): Situation => ({
  guests: [],
  cluster: { sections: { [section]: buildSection({ droppedRows: 1 }) } },
});

type Case = [alarm: PreviousAlarm, condition: string, situation: Situation];

describe('an alarm that its rule no longer raises', () => {
  const unknown: Case[] = [
    [guestsStopped, 'a rule has failed', { hasFailedRule: true }],
    [guestsStopped, 'the quorum is unknown', unknownQuorum],
    [updatePaused, 'the quorum is unknown', unknownQuorum],
    [guestsStopped, 'the cluster has no quorum', noQuorum],
    ...(['failed', 'notLoaded', 'unknown'] as const).map(
      (state): Case => [
        ruleViolated,
        `one of its lists is ${state}`,
        { cluster: { sections: { haRules: buildSection({ state }) } } },
      ],
    ),
    [guestsStopped, 'the resource list is older than the alarm', oldResources],
    [
      haInactive,
      'the last poll is older than the alarm',
      { cluster: { freshness: { lastSuccessMs: builtAtMs - 1 } } },
    ],
    [nodeWarning, 'its node is offline', offlineNode],
    [guestRestarted, "its guest's node is offline", offlineNode],
    [guestsStopped, 'the node of one guest is offline', offlineNode],
    [
      nodeWarning,
      "its node's membership is unknown",
      { nodes: [buildNode('pve1', { online: null }), ...otherNodes] },
    ],
    [
      guestRestarted,
      "its guest's node is not reporting",
      { nodes: [buildNode('pve1', { status: 'unknown' }), ...otherNodes] },
    ],
    [guestRestarted, 'its guest has no status', { guests: [buildGuest(101, { status: null })] }],
    [
      guestsStopped,
      'the status of one guest is unknown',
      { guests: [buildGuest(101, { status: 'unknown' })] },
    ],
    [guestsStopped, 'one stop is still unexplained', { cluster: { unexplainedStops: [101] } }],
    [guestRestarted, 'the tasks cannot be read', { cluster: { taskListError: buildError() } }],
    [guestRestarted, 'its guest may be a dropped row', withDroppedRow('resources')],
    [guestRestarted, "its guest's node may be a dropped row", withDroppedRow('status')],
    [guestRestarted, 'its guest is hidden', hidden],
    [guestsRestarted, 'one of its guests is hidden', hidden],
    [storageFull, 'its storage is hidden', hidden],
    [
      alarmOf('kindOfALaterVersion', storageFull.recordId),
      "its storage's state is unknown",
      { storages: [buildStorage('data', { usedRatio: null })] },
    ],
    [storageFull, 'its storage is disabled and may be in use', disabledInUse],
    [storageDisabled, 'its storage may be in use', disabledInUse],
    [ruleViolated, 'a missing privilege hides its rule', withoutPrivileges('guests', 'ha')],
  ];
  for (const [alarm, condition, situation] of unknown)
    it(`does not end (${alarm.kind}) while ${condition}`, () => {
      assert.equal(mayEnd(alarm), true);
      assert.equal(mayEnd(alarm, situation), false);
    });

  const known: Case[] = [
    [updatePaused, 'it needs no quorum', noQuorum],
    [haInactive, 'only a list that it does not need is old', oldResources],
    [alarmOf('plannedOutage', nodeWarning.recordId), 'its rule covers offline nodes', offlineNode],
    [guestsStopped, 'its guests were deleted', { guests: [] }],
    [storageFull, 'its storage was deleted', { storages: [] }],
    [
      { ...storageFull, vmids: [101] },
      'only a guest on its storage is hidden',
      { guests: [], cluster: { unlisted } },
    ],
    [{ ...haInactive, topic: 'data' }, 'an unrelated storage is disabled', disabledInUse],
    [ruleViolated, 'its rule was deleted, although guests are hidden', withoutPrivileges('guests')],
  ];
  for (const [alarm, condition, situation] of known)
    it(`ends (${alarm.kind}) if ${condition}`, () => assert.equal(mayEnd(alarm, situation), true));
});

describe('a storage that is active again, but reports no size', () => {
  it('ends its outage only if it is on a backup server', () => {
    const ends = (type: string): boolean =>
      mayEnd(alarmOf('storageUnavailable', 'storage:c0.prod/data@pve1'), {
        storages: [buildStorage('data', { type, usedRatio: null, maxBytes: null })],
      });
    assert.deepEqual([ends('pbs'), ends('nfs')], [true, false]);
  });
});
