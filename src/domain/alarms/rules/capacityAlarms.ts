import { formatNameList, formatPercent } from '../../../base/format.ts';
import { shellLine } from '../../../base/shellLine.ts';
import { compareNatural, joinSentences } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import {
  fullnessOf,
  guestsAtRiskWhenFull,
  isPreallocated,
  mayHoldDisks,
} from '../../../contract/model/storage/storageRisk.ts';
import { diskUsageRatio, levelsOf, usageLevel } from '../../../contract/model/usageLevel.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { cpuLevelOf, memoryLevelOf } from '../../model/nodeLoad.ts';
import { isOnSystemDisk, systemDiskLevel } from '../../model/systemDisk.ts';
import { isNodeOffline } from '../../states/nodeStates.ts';
import type { StateLabel } from '../../states/states.ts';
import { nameText, storageLabel } from '../../text/labels.ts';
import {
  commandButtons,
  drainButton,
  freeSpaceButton,
  operationButton,
} from '../../text/operationButtons.ts';
import { type Alarm, type AlarmDetails, type AlarmGuest, clusterAlarm, fieldsFromState } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { capacityAlarmMessages as messages } from './capacityAlarmMessages.ts';
import { diskAlarmMessages } from './diskAlarmMessages.ts';
import { movableGuests } from './diskMoves.ts';
import { expectedGuests } from './expectedGuests.ts';
import { hasOtherOnlineNode } from './failedNodes.ts';
import { groupFullStorages, sharesSystemPool } from './fullPools.ts';
import { startObstacleMessages } from './startObstacleMessages.ts';
import { describeStorageUsers, guestsBlockedBy, runningGuestsOn } from './storageUsers.ts';

/** The alarm rules for storage capacity and availability, and for node memory and CPU usage. */

/** Returns alarms for storages that are almost full or unreachable. Guests stop when they cannot write. */
export function storageAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const ids = [...source.index(entry.id).ids.storage].filter((id) => source.health(id)?.storageProblems);
  const full = groupFullStorages(source, entry.id).map(([{ id, storage, state }, ...others]) =>
    storageAlarm(
      input,
      id,
      storage,
      'storageFull',
      state,
      others.map((other) => other.storage),
    ),
  );
  const unavailable = ids.sort(compareNatural).flatMap((id) => {
    const storage = source.storage(id);
    const state = source.health(id)?.storageProblems?.unavailable;
    return storage === undefined || state == null
      ? []
      : storageAlarm(
          input,
          id,
          storage,
          state.tone === 'notice' ? 'storageUnused' : 'storageUnavailable',
          state,
        );
  });
  return [...full, ...unavailable];
}

/** @param others the storages that are full because they are in the same pool. */
function storageAlarm(
  input: AlarmContext,
  id: string,
  storage: ClusterStorage,
  kind: 'storageFull' | 'storageUnavailable' | 'storageUnused',
  state: StateView,
  others: readonly ClusterStorage[] = [],
): Alarm {
  const isFull = kind === 'storageFull';
  const nodes = isFull || storage.hasThinPoolFailed ? storage.nodes : storage.unresponsiveNodes;
  const withDisks = [storage, ...others].filter(mayHoldDisks);
  const isAnyThin = withDisks.some((member) => !isPreallocated(member));
  const atRisk = isFull && !isAnyThin ? guestsAtRiskWhenFull(storage) : 'all';
  const { guests, unknownCount } = runningGuestsOn(
    input,
    withDisks.length > 0 && atRisk !== 'none' ? nodes : [],
    withDisks.map(({ name }) => name),
    atRisk === 'containers' ? 'lxc' : undefined,
  );
  const level = usageLevel(fullnessOf(storage), levelsOf(storage, 'storage', input.entry.record.thresholds));
  const isCritical = state.tone === 'fail' || (guests.length > 0 && (!isFull || level === 'critical'));
  const cause =
    atRisk === 'containers' && guests.length > 0 ? messages.containersNotReserved() : state.explanation;
  const blocked =
    kind === 'storageUnavailable'
      ? guestsBlockedBy(input, { cause: 'storageInactive', name: storage.name }, guests, nodes)
      : [];
  const explanation = joinSentences(
    cause,
    ...describeStorageUsers(guests.length, unknownCount),
    blocked.length === 0
      ? null
      : messages.unavailableBlocksStart({
          guests: formatNameList(
            blocked.map(({ label }) => label),
            5,
          ),
          count: blocked.length,
        }),
  );
  const node = input.source.node(input.source.nodeId(input.entry.id, storage.node ?? ''));
  const movable = isFull ? movableGuests(input, storage, guests) : [];
  return clusterAlarm(input.entry, {
    kind,
    ...fieldsFromState(state),
    tone: isCritical ? 'fail' : 'warn',
    recordId: id,
    subject: messages.storage({ storage: storageLabel(storage) }),
    condition: storageCondition(state),
    impact:
      kind === 'storageUnused'
        ? null
        : storageImpact(storage, isFull, isCritical, guests.length, unknownCount),
    ...(blocked.length > 0 &&
      guests.length + unknownCount === 0 && {
        impact: startObstacleMessages.impact.message({ count: blocked.length }),
      }),
    explanation,
    ...(isFull && poolTexts(storage, others, node, explanation)),
    ...(isFull &&
      storage.zfsPool === undefined &&
      node !== undefined &&
      isOnSystemDisk(storage, node) &&
      systemDiskTexts(
        node,
        messages.storageOnSystemDisk({ storage: nameText(storage.name) }),
        ...describeStorageUsers(guests.length, unknownCount),
      )),
    guests: [...guests, ...blocked],
    actions: [
      ...(isFull ? [freeSpaceButton(id)] : []),
      ...(movable.length > 0
        ? [{ ...operationButton('move_disk', idsOf(movable)), label: alarmMessages.moveDisk() }]
        : []),
      { label: alarmMessages.openStorage(), action: { kind: 'open', id } },
      ...(isFull && node !== undefined
        ? commandButtons(
            input.source.nodeId(input.entry.id, node.name),
            usageCommand(storage, node),
            alarmMessages.findUsage(),
          )
        : []),
      ...others.map(({ name }) =>
        freeSpaceButton(input.source.storageId(input.entry.id, name, storage.node), nameText(name)),
      ),
    ],
  });
}

/** Returns the command that shows what uses the space that the storage's own content does not explain. */
function usageCommand(storage: ClusterStorage, node: ClusterNode): string | null {
  if (storage.zfsPool !== undefined) return shellLine`zfs list -r -o space ${storage.zfsPool}`;
  if (storage.type === 'lvmthin') return 'lvs -o lv_name,lv_size,data_percent,vg_free';
  return isOnSystemDisk(storage, node) ? 'du -xh -d 2 /' : null;
}

function poolTexts(
  storage: ClusterStorage,
  others: readonly ClusterStorage[],
  node: ClusterNode | undefined,
  explanation: string,
): Partial<AlarmDetails> {
  if (storage.zfsPool === undefined) return {};
  const pool = nameText(storage.zfsPool);
  const names = [storage, ...others].map(({ name }) => nameText(name));
  const texts = {
    explanation: joinSentences(
      explanation,
      messages.inPool({ count: names.length, storages: formatNameList(names, 4), pool }),
      sharesSystemPool(storage, node) ? messages.systemInPool() : null,
    ),
    nextStep: messages.poolNextStep({ pool }),
  };
  if (others.length === 0 && storage.poolUsedRatio === undefined) return texts;
  return { ...texts, subject: diskAlarmMessages.pool({ pool, node: nameText(storage.node ?? '') }) };
}

/** Returns alarms for full system disks, unless the alarm of a storage on the same disk reports them. */
export function systemDiskAlarms({ source, entry }: AlarmContext): Alarm[] {
  const { ids } = source.index(entry.id);
  return [...ids.node].flatMap((id) => {
    const node = source.node(id);
    const level = node?.online === true ? systemDiskLevel(node, entry.record.thresholds) : null;
    if (node === undefined || level === null) return [];
    const tone = level === 'critical' ? 'fail' : 'warn';
    const storageIds = [...ids.storage].filter((storageId) => {
      const storage = source.storage(storageId);
      return storage !== undefined && (isOnSystemDisk(storage, node) || sharesSystemPool(storage, node));
    });
    const tones = storageIds.map((storageId) => source.health(storageId)?.storageProblems?.full?.tone);
    if (tones.includes(tone) || tones.includes('fail')) return [];
    const percent = formatPercent(diskUsageRatio(node.diskBytes, node.maxDiskBytes) ?? 0);
    return clusterAlarm(entry, {
      kind: 'systemDiskFull',
      tone,
      icon: 'database',
      recordId: id,
      condition: messages.storageFull.message({ percent }),
      ...systemDiskTexts(node),
      actions: storageIds.map((storageId) =>
        freeSpaceButton(storageId, nameText(source.storage(storageId)?.name ?? '')),
      ),
    });
  });
}

function systemDiskTexts({ name }: ClusterNode, ...details: string[]) {
  return {
    subject: messages.systemDisk({ node: nameText(name) }),
    impact: messages.nodeAtRisk,
    explanation: joinSentences(messages.systemDiskExplanation(), ...details),
    nextStep: messages.systemDiskNextStep(),
  };
}

/** Returns the first 100 ids, which is enough for a picker. */
function idsOf(guests: readonly AlarmGuest[]): string[] {
  return guests.slice(0, 100).map(({ id }) => id);
}

function storageCondition({ params: { percent, nodes } }: StateView): StateLabel {
  if (percent !== undefined) return messages.storageFull.message({ percent });
  return nodes === undefined
    ? messages.storageUnavailable
    : messages.storageUnavailableOnNodes.message({ nodes });
}

/** @param unknownCount the number of running guests whose disk locations are not known yet. */
function storageImpact(
  storage: ClusterStorage,
  isFull: boolean,
  isImminent: boolean,
  knownCount: number,
  unknownCount: number,
): StateLabel {
  const count = knownCount + unknownCount;
  if (count === 0 && isFull && isPreallocated(storage)) return messages.newDisksAtRisk;
  if (count === 0) return storage.content.includes('backup') ? messages.backupsAtRisk : messages.writesAtRisk;
  const isExact = unknownCount === 0;
  if (storage.hasThinPoolFailed && isExact) return diskAlarmMessages.guestsBlocked.message({ count });
  if (!isFull) return (isExact ? messages.guestsMayFreeze : messages.maxGuestsMayFreeze).message({ count });
  if (isImminent)
    return (isExact ? messages.guestsAboutToStop : messages.maxGuestsAboutToStop).message({ count });
  return (isExact ? alarmMessages.guestsAtRisk : messages.maxGuestsAtRisk).message({ count });
}

/** High load must last this long to raise an alarm. */
export const minOverloadMs = 2 * 60_000;

/** Returns alarms for nodes that are out of memory or CPU. */
export function loadAlarms({ source, entry }: AlarmContext): Alarm[] {
  const index = source.index(entry.id);
  return [...index.ids.node].sort(compareNatural).flatMap((id) => {
    const node = source.node(id);
    if (node === undefined || isNodeOffline(node) === true) return [];
    const memoryLevel = memoryLevelOf(node, entry.record.thresholds);
    const cpuLevel = cpuLevelOf(node, entry.record.thresholds);
    const level = cpuLevel === 'critical' ? cpuLevel : (memoryLevel ?? cpuLevel);
    if (level === null) return [];
    const isOutOfMemory = memoryLevel === level;
    const guests = expectedGuests({ source, entry }, [node.name]);
    const canMigrate = hasOtherOnlineNode(source, entry.id, id);
    return [
      clusterAlarm(entry, {
        kind: 'nodeExhausted',
        tone: level === 'critical' ? 'fail' : 'warn',
        icon: 'dashboard',
        delayMs: minOverloadMs,
        recordId: id,
        subject: nameText(node.name),
        // The usage is omitted, because it would change the headline with every update.
        condition: isOutOfMemory ? messages.outOfMemory : messages.cpuOverloaded,
        impact: guests.length === 0 ? null : alarmMessages.guestsAffected.message({ count: guests.length }),
        guests,
        explanation: isOutOfMemory ? messages.outOfMemoryExplanation() : messages.cpuOverloadedExplanation(),
        nextStep: canMigrate ? messages.migrateGuests() : messages.stopGuests(),
        // Given a node, the command opens a picker with that node's guests.
        actions: [
          ...(guests.length > 0 && canMigrate
            ? [{ ...operationButton('migrate', [id]), label: alarmMessages.migrateGuest() }, drainButton(id)]
            : []),
          ...commandButtons(id, 'top'),
        ],
      }),
    ];
  });
}
