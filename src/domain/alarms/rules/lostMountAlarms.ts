import { formatBytes, formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { shellLine } from '../../../base/shellLine.ts';
import type { LostMount } from '../../../contract/model/storage/storageNeeds.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons } from '../../text/operationButtons.ts';
import { type Alarm, clusterAlarm } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { storageOn } from './jobStorage.ts';
import { lostMountMessages as messages } from './lostMountMessages.ts';

/** Returns a warning for each directory storage that is no longer mounted, and so is on the system disk. */
export function lostMountAlarms(input: AlarmContext): Alarm[] {
  const { source, entry } = input;
  const byRecord = groupBy(entry.record.checks?.lostMounts ?? [], ({ storage, node }) => {
    const record = storageOn(source, entry.id, storage, node);
    return record && source.storageId(entry.id, storage, record.node);
  });
  return [...byRecord].flatMap(([recordId, mounts]) => {
    const [first] = mounts;
    if (recordId === undefined || first === undefined) return [];
    return clusterAlarm(entry, {
      kind: 'storageNotMounted',
      tone: 'warn',
      icon: 'database',
      recordId,
      subject: messages.storage({ storage: nameText(first.storage) }),
      condition: messages.notMounted.message({
        nodes: formatNameList(mounts.map(({ node }) => nameText(node)).sort(), 3),
      }),
      impact: messages.impact,
      explanation: messages.explanation({ size: formatBytes(first.formerBytes) }),
      nextStep: messages.nextStep(),
      actions: mountButtons(input, first),
    });
  });
}

/**
 * Returns the button that mounts a storage's directory from `/etc/fstab`. Only a mount point gets `is_mountpoint`. That
 * option applies to all nodes, and would disable a local storage on those that mount nothing there.
 */
export function mountButtons(
  { source, entry }: AlarmContext,
  { storage, node, path }: LostMount,
): ActionButton[] {
  const nodeId = source.nodeId(entry.id, node);
  if (path === undefined) return commandButtons(nodeId, shellLine`findmnt --fstab`);
  const isOnOtherNodes = [...source.index(entry.id).ids.storage].some((id) => {
    const other = source.storage(id);
    return other?.name === storage && other.node !== null && other.node !== node;
  });
  const command = isOnOtherNodes
    ? shellLine`mount ${path}`
    : shellLine`mount ${path} && pvesm set ${storage} --is_mountpoint yes`;
  return commandButtons(nodeId, command, messages.mount());
}
