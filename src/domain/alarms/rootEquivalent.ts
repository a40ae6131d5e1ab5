import { shellLine } from '../../base/shellLine.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { toFleetId } from '../model/fleetIds.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import { commandButtons } from '../text/operationButtons.ts';
import { alarmMessages as messages } from './alarmMessages.ts';
import { vmidOf } from './guestNames.ts';

/** Returns the command for `root` that replaces a button for which `proxbox` has no command. */
export function rootEquivalent(
  { record: { key }, connection }: ClusterEntry,
  { label, action }: ActionButton,
): ActionButton[] {
  if (action.kind !== 'editGuest' && action.kind !== 'undoSetting') return [];
  const vmid = vmidOf(action.kind === 'editGuest' ? (action.ids[0] ?? '') : action.id);
  const guest = connection.connection.store.list('guests').get(`guest:${key}/${vmid}`);
  if (guest?.node == null) return [];
  const tool = guest.kind === 'lxc' ? 'pct' : 'qm';
  const nodeId = toFleetId(connection.id, `node:${key}/${guest.node}`);
  if (action.kind === 'undoSetting') {
    const { key: option, value } = action;
    const line =
      value === null
        ? shellLine`${tool} set ${vmid} --delete ${option}`
        : shellLine`${tool} set ${vmid} --${option} ${value}`;
    return commandButtons(nodeId, line, label);
  }
  const { setting, disk: device } = action;
  if (setting === 'disk')
    return commandButtons(
      nodeId,
      shellLine`${tool} set ${vmid} --DISK SETTINGS,backup=1`,
      label,
      messages.diskCommandAdvice({ tool, vmid }),
    );
  if (device === undefined) return [];
  if (setting === 'iso')
    return commandButtons(nodeId, shellLine`qm set ${vmid} --${device} none,media=cdrom`, label);
  return setting === 'network'
    ? commandButtons(
        nodeId,
        shellLine`${tool} set ${vmid} --${device} SETTINGS,bridge=BRIDGE`,
        label,
        messages.networkCommandAdvice({ tool, vmid }),
      )
    : [];
}
