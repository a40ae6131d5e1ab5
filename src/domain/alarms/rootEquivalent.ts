import { shellLine } from '../../base/shellLine.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { toFleetId } from '../model/fleetIds.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import { alarmMessages as messages } from './alarmMessages.ts';

/** Returns the command for `root` that replaces a button for which `proxbox` has no command. */
export function rootEquivalent(
  { record: { key }, connection }: ClusterEntry,
  { label, action }: ActionButton,
): ActionButton[] {
  if (action.kind !== 'operate' && action.kind !== 'editGuest') return [];
  const { store } = connection.connection;
  const names = action.ids.map((id) => id.slice(id.lastIndexOf('/') + 1));
  const [name = ''] = names;
  const button = (command: string | null, advice?: string, ownNode?: string): ActionButton[] => {
    const node = ownNode ?? store.recordsOf(key, 'nodes').find(({ online }) => online)?.name;
    if (command === null || node === undefined) return [];
    const id = toFleetId(connection.id, `node:${key}/${node}`);
    return [{ label, action: { kind: 'nodeCommand', id, command, ...(advice !== undefined && { advice }) } }];
  };
  if (action.kind === 'editGuest') {
    const guest = store.list('guests').get(`guest:${key}/${name}`);
    if (action.setting !== 'disk' || guest?.node == null) return [];
    const tool = guest.kind === 'lxc' ? 'pct' : 'qm';
    const advice = messages.diskCommandAdvice({ tool, vmid: name });
    return button(shellLine`${tool} set ${name} --DISK SETTINGS,backup=1`, advice, guest.node);
  }
  const vmid = names.length === 1 ? name : 'VMID';
  switch (action.operation) {
    case 'change_ha_rule':
      return button(
        store.list('rules').get(`rule:${key}/${name}`)?.kind === 'resourceAffinity'
          ? shellLine`ha-manager rules set resource-affinity ${name} --resources RESOURCES`
          : shellLine`ha-manager rules set node-affinity ${name} --nodes NODES`,
        messages.listCommandAdvice(),
      );
    case 'change_ha_group':
      return button(shellLine`ha-manager groupset ${name} --nodes NODES`, messages.listCommandAdvice());
    case 'change_ha_resource':
      return button(shellLine`ha-manager set ${vmid} --group GROUP`);
    case 'set_ha_state':
      return button(shellLine`ha-manager set ${vmid} --state started`);
    case 'migrate_with_ha':
      return button(shellLine`ha-manager crm-command migrate ${vmid} NODE`);
    case 'arm_ha':
      return button('ha-manager crm-command arm-ha');
    default:
      return [];
  }
}
