import { formatNameList, formatPercent } from '../../../base/format.ts';
import { shellLine } from '../../../base/shellLine.ts';
import { compareNatural, joinSentences, plainText } from '../../../base/text.ts';
import { needsBackup } from '../../../contract/model/guests/testCopy.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { alarmKeyOf } from '../../../contract/model/storage/diskCondition.ts';
import type { FlaggedDisk, ZfsPool } from '../../../contract/model/storage/diskHealth.ts';
import {
  countDangerousFailures,
  zfsPoolCondition,
} from '../../../contract/model/storage/zfsPoolCondition.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { diskStorages } from '../../states/guestConditions.ts';
import { metadataState, zfsPoolState } from '../../states/poolStates.ts';
import { stateView } from '../../states/states.ts';
import { nameText, storageLabel } from '../../text/labels.ts';
import { commandButtons, drainButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmDetails, clusterAlarm, fieldsFromState, labelMessage } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { toAlarmGuests } from '../guestNames.ts';
import { backupButton } from './backupJobAlarms.ts';
import { capacityAlarmMessages } from './capacityAlarmMessages.ts';
import { diskAlarmMessages as messages } from './diskAlarmMessages.ts';
import { hasOtherOnlineNode } from './failedNodes.ts';
import { describeStorageUsers, runningGuestsOn } from './storageUsers.ts';

/** Returns alarms for the ZFS pools, thin pools and physical disks of the online nodes. */
export function diskAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const nodeAlarms = [...source.index(entry.id).ids.node].sort(compareNatural).flatMap((id) => {
    const node = source.node(id);
    if (node?.diskHealth == null || source.isOffline(entry.id, node.name)) return [];
    const { zfsPools, disks } = node.diskHealth;
    return [
      ...(zfsPools ?? []).flatMap((pool) => [
        ...poolAlarms(input, id, node, pool),
        ...poolErrorAlarms(input, id, node, pool),
      ]),
      ...(disks?.flagged ?? []).map((disk) => diskAlarm(input, id, node, disk)),
    ];
  });
  return [...nodeAlarms, ...metadataAlarms(input)];
}

function poolAlarms(input: AlarmContext, nodeId: string, node: ClusterNode, pool: ZfsPool): Alarm[] {
  const { name, health, storages, failedMembers = [] } = pool;
  const state = poolProblem(pool);
  if (state === null) return [];
  const isCritical = state.tone === 'fail';
  const members = failedMembers.map((member) =>
    messages.member({ name: plainText(member.name, 120), state: nameText(member.state) }),
  );
  const explanation = joinSentences(
    members.length === 0
      ? null
      : messages.failedMembers({ count: members.length, members: formatNameList(members, 4) }),
    state.explanation,
    isCritical ? null : describeRedundancy(pool),
  );
  const affected = affectedGuestFields(input, node.name, storages, explanation);
  const blockedCount = zfsPoolCondition(health) === 'failed' ? (affected.guests?.length ?? 0) : 0;
  const details: AlarmDetails = {
    kind: 'zfsPoolUnhealthy',
    id: alarmIdOf('zfsPoolUnhealthy', nodeId, isCritical ? `${name} critical` : name),
    ...fieldsFromState(state),
    ...affected,
    ...(blockedCount > 0 && { impact: messages.guestsBlocked.message({ count: blockedCount }) }),
    ...(!isCritical && pool.resilverPercent !== undefined && { nextStep: messages.resilverNextStep() }),
    recordId: nodeId,
    subject: messages.pool({ pool: nameText(name), node: nameText(node.name) }),
    condition: labelMessage(state),
    actions: [
      // The guests of a failed pool cannot be read.
      ...(zfsPoolCondition(health) === 'failed' || pool.missingSinceMs !== undefined
        ? []
        : rescueButtons(input, node, storages)),
      ...commandButtons(
        nodeId,
        pool.missingSinceMs === undefined ? shellLine`zpool status -v ${name}` : 'zpool import',
      ),
    ],
  };
  const alarm = clusterAlarm(input.entry, details);
  const count = countDangerousFailures(pool);
  if (isCritical || count < 2) return [alarm];
  // A further failure has its own ID, so that it is sent even if the first one was acknowledged.
  const id = alarmIdOf('zfsPoolUnhealthy', nodeId, `${name}/${count}`);
  return [
    alarm,
    clusterAlarm(input.entry, { ...details, id, condition: messages.severalFailed.message({ count }) }),
  ];
}

/** Returns the worst problem of a pool's devices. Its label is the condition of the alarm. */
function poolProblem(pool: ZfsPool): StateView | null {
  const { name, health, failedMembers = [] } = pool;
  if (health === null || zfsPoolCondition(health) === 'unknown') return null;
  if (pool.missingSinceMs !== undefined)
    return stateView(
      messages.poolMissing,
      'fail',
      'database',
      messages.poolMissingExplanation(),
      messages.poolMissingNextStep(),
    );
  const state = zfsPoolState(health);
  if (state?.tone === 'fail') {
    const nextStep =
      health === 'SUSPENDED' ? messages.suspendedNextStep({ pool: nameText(name) }) : state.nextStep;
    return stateView(
      messages.poolFailed.message({ health }),
      'fail',
      'database',
      state.explanation,
      nextStep,
    );
  }
  // The installer's pool. After a plain "zpool replace", the node cannot boot from the new disk.
  const bootStep = name === 'rpool' ? messages.bootDiskNextStep() : null;
  if (state !== null)
    return pool.isRedundancyExceeded
      ? stateView(
          messages.poolFailing,
          'fail',
          'database',
          messages.poolFailingExplanation(),
          joinSentences(messages.poolFailingNextStep(), bootStep),
        )
      : stateView(
          messages.poolDegraded,
          'warn',
          'database',
          state.explanation,
          joinSentences(state.nextStep, bootStep),
        );
  return pool.isRecovering && failedMembers.length === 0
    ? stateView(messages.resilvering, 'warn', 'database', messages.recoveringExplanation())
    : memberState(name, failedMembers);
}

function describeRedundancy({ redundancy, resilverPercent, detailsError }: ZfsPool): string {
  if (resilverPercent !== undefined)
    return messages.resilverProgress({ percent: formatPercent(resilverPercent / 100) });
  return redundancy && detailsError === undefined
    ? messages.redundancyLeft({ count: redundancy })
    : messages.noRedundancy();
}

/** A failed cache device or spare does not degrade its pool, and neither does a disk that returned after a spare took over. */
function memberState(pool: string, members: NonNullable<ZfsPool['failedMembers']>): StateView | null {
  if (members.length === 0) return null;
  return stateView(
    members.every(({ state }) => state === 'INUSE') ? messages.spareInUse : messages.deviceFailed,
    'warn',
    'database',
    messages.onlinePoolExplanation(),
    messages.onlinePoolNextStep({ pool: nameText(pool) }),
  );
}

function poolErrorAlarms(
  input: AlarmContext,
  nodeId: string,
  node: ClusterNode,
  { name, health, storages, dataErrors, errorDevices = [] }: ZfsPool,
): Alarm[] {
  const hasLostData = dataErrors !== undefined;
  // A suspended pool counts every blocked request as a data error, until it is resumed.
  if (zfsPoolCondition(health) === 'failed' || (!hasLostData && errorDevices.length === 0)) return [];
  const explanation = joinSentences(
    hasLostData ? messages.dataErrorsExplanation({ errors: plainText(dataErrors, 80) }) : null,
    errorDevices.length === 0
      ? null
      : messages.deviceErrorsExplanation({
          devices: formatNameList(
            errorDevices.map((device) => plainText(device, 120)),
            4,
          ),
        }),
  );
  const pool = nameText(name);
  return [
    clusterAlarm(input.entry, {
      kind: 'zfsErrors',
      id: alarmIdOf('zfsErrors', nodeId, hasLostData ? `${name} critical` : name),
      tone: hasLostData ? 'fail' : 'warn',
      icon: 'database',
      recordId: nodeId,
      ...affectedGuestFields(input, node.name, storages, explanation),
      subject: messages.pool({ pool, node: nameText(node.name) }),
      condition: hasLostData ? messages.dataErrors : messages.deviceErrors,
      nextStep: (hasLostData ? messages.dataErrorsNextStep : messages.deviceErrorsNextStep)({ pool }),
      actions: [
        ...commandButtons(nodeId, shellLine`zpool status -v ${name}`),
        ...commandButtons(nodeId, shellLine`zpool scrub ${name}`, alarmMessages.scrub()),
      ],
    }),
  ];
}

function metadataAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const ids = [...source.index(entry.id).problems].filter((id) => id.startsWith('storage:'));
  return ids.sort(compareNatural).flatMap((id) => {
    const storage = source.storage(id);
    if (storage?.node == null || source.isOffline(entry.id, storage.node)) return [];
    const state = metadataState(storage, entry.record.thresholds);
    if (state === null) return [];
    return clusterAlarm(entry, {
      kind: 'thinMetadataFull',
      ...fieldsFromState(state),
      ...affectedGuestFields(input, storage.node, [storage.name], state.explanation),
      recordId: id,
      subject: capacityAlarmMessages.storage({ storage: storageLabel(storage) }),
      condition: messages.metadataFull.message({ percent: formatPercent(storage.metadataRatio ?? 0) }),
      actions: [{ label: alarmMessages.openStorage(), action: { kind: 'open', id } }],
    });
  });
}

/** Returns the fields of an alarm that describe the running guests with disks on these storages of a node. */
function affectedGuestFields(
  input: AlarmContext,
  node: string,
  storages: readonly string[],
  explanation: string,
): Pick<AlarmDetails, 'guests' | 'impact' | 'explanation'> {
  const { guests, unknownCount } = runningGuestsOn(input, storages.length === 0 ? [] : [node], storages);
  const count = guests.length + unknownCount;
  const impact = unknownCount === 0 ? alarmMessages.guestsAtRisk : capacityAlarmMessages.maxGuestsAtRisk;
  return {
    guests,
    impact: count === 0 ? null : impact.message({ count }),
    explanation: [explanation, ...describeStorageUsers(guests.length, unknownCount)].join(' '),
  };
}

/** Returns the buttons that back up the node's guests on these storages, including stopped ones, and that drain it. */
function rescueButtons(
  { source, entry }: AlarmContext,
  { name }: ClusterNode,
  storages: readonly string[],
): ActionButton[] {
  const ids = [...source.index(entry.id).guestsOn(name)].filter((id) => {
    const guest = source.guest(id);
    return (
      guest !== undefined &&
      needsBackup(guest) &&
      (guest.localResources === null || diskStorages(guest).some((storage) => storages.includes(storage)))
    );
  });
  const nodeId = source.nodeId(entry.id, name);
  return ids.length === 0 || storages.length === 0
    ? []
    : [
        { ...backupButton(toAlarmGuests(source, ids)), label: alarmMessages.backUpGuests() },
        ...(hasOtherOnlineNode(source, entry.id, nodeId) ? [drainButton(nodeId)] : []),
      ];
}

/** Returns the local storages of a node. The fleet records do not say which of them is on which disk. */
function localStorages({ source, entry }: AlarmContext, node: ClusterNode): string[] {
  return [...source.index(entry.id).ids.storage].flatMap((id) => {
    const storage = source.storage(id);
    return storage?.node === node.name ? storage.name : [];
  });
}

function diskAlarm(input: AlarmContext, nodeId: string, node: ClusterNode, disk: FlaggedDisk): Alarm {
  const { path, model, serial, smartFailure, lifeLeftPercent } = disk;
  const kind = smartFailure === null ? 'diskWornOut' : 'diskFailing';
  const identity =
    model === null || serial === null
      ? []
      : [messages.identity({ model: nameText(model), serial: nameText(serial) })];
  const explanation =
    smartFailure === null
      ? messages.wornOutExplanation()
      : messages.smartFailedExplanation({ result: plainText(smartFailure, 120) });
  return clusterAlarm(input.entry, {
    kind,
    id: alarmIdOf(kind, nodeId, alarmKeyOf(disk)),
    tone: 'warn',
    icon: 'database',
    recordId: nodeId,
    subject: messages.disk({ disk: nameText(path), node: nameText(node.name) }),
    condition:
      smartFailure === null
        ? messages.wornOut.message({ percent: formatPercent((lifeLeftPercent ?? 0) / 100) })
        : messages.smartFailed,
    explanation: [explanation, ...identity].join(' '),
    nextStep: joinSentences(
      smartFailure === null ? messages.wornOutNextStep() : messages.smartFailedNextStep(),
      messages.ifBootDisk(),
    ),
    actions: [
      ...(smartFailure === null ? [] : rescueButtons(input, node, localStorages(input, node))),
      ...commandButtons(nodeId, disk.missingSinceMs === undefined ? shellLine`smartctl -a ${path}` : 'lsblk'),
    ],
    ...(disk.missingSinceMs !== undefined && {
      explanation: joinSentences(messages.diskMissingExplanation(), ...identity),
      nextStep: messages.diskMissingNextStep(),
    }),
  });
}
