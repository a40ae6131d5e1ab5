import { formatBytes } from '../../../../base/format.ts';
import type { GuestProfile } from '../../../../contract/model/guests/guestProfile.ts';
import type { SettingChange } from '../../../../contract/model/history.ts';
import { toGuestProfile } from '../../../collect/backups/guestProfiles.ts';
import { redactSetting, toSettingChange } from '../../../collect/guestConfigs/compareSettings.ts';
import { type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { savedIdentityOf } from './lostGuests.ts';
import type { LostGuest, PlanContext } from './planContext.ts';

/** Finds the settings that a guest got after its backup. */

/** A recovery puts these back, Proxmox maintains them, or the comparison of disks covers them. */
const ignoredKeys =
  /^(?:onboot|lock|parent|digest|meta|vmgenid|vmstate|running\w+|rootfs|(?:unused|mp|scsi|sata|ide|virtio|efidisk|tpmstate)\d+)$/;

/** Returns a warning that names them, if the saved profile or the history shows any. Rejects if the store fails. */
export async function findLostSettings(
  { sources, choices }: PlanContext,
  guest: LostGuest,
  backup: InspectedBackup,
): Promise<CheckResult[]> {
  const takenAtMs = (backup.listEntry.taken_at ?? 0) * 1000;
  if (guest.profile == null || takenAtMs > guest.lastSeenMs) return [];
  const { values } = backup.config;
  const saved = toGuestProfile(guest.kind, { ...values, digest: '' });
  const labels = compareProfiles(guest.profile, saved);
  const name = guest.identity?.name;
  if (name != null && name !== savedIdentityOf(backup).name)
    labels.push({
      key: guest.kind === 'lxc' ? 'hostname' : 'name',
      text: messages.nameSetting({ value: name }),
    });

  const changes = await sources.readSettingChanges(choices.source, guest.vmid, takenAtMs, guest.lastSeenMs);
  const isInBackup = ({ key, after }: SettingChange): boolean => {
    const value = values[key];
    return (
      toSettingChange(key, undefined, value === undefined ? null : redactSetting(key, value)).after === after
    );
  };
  for (const change of new Map(changes.map((each) => [each.key, each])).values()) {
    const { key } = change;
    if (!ignoredKeys.test(key) && !isInBackup(change) && !labels.some((label) => label.key === key))
      labels.push({ key, text: key });
  }
  const settings = labels.map(({ text }) => text).join(', ');
  return settings === '' ? [] : [warning('settings_lost', messages.settingsLost.finding({ settings }))];
}

/** Other findings report a new bridge, VLAN, network device or disk. */
function compareProfiles(last: GuestProfile, saved: GuestProfile): { key: string; text: string }[] {
  const labels: { key: string; text: string }[] = [];
  for (const { key, mac, addresses } of last.networks) {
    const before = saved.networks.find((nic) => nic.key === key);
    if (before === undefined) continue;
    if (mac !== null && mac !== before.mac)
      labels.push({ key, text: messages.macSetting({ key, value: mac }) });
    if (addresses.some((address) => !before.addresses.includes(address)))
      labels.push({ key, text: messages.addressSetting({ key, value: addresses.join(' ') }) });
  }
  if (last.startup !== saved.startup)
    labels.push({
      key: 'startup',
      text: messages.startupSetting({ value: last.startup ?? messages.noStartup() }),
    });
  for (const { key, sizeBytes } of last.disks) {
    const savedBytes = saved.disks.find((disk) => disk.key === key)?.sizeBytes;
    if (sizeBytes !== null && savedBytes != null && sizeBytes > savedBytes)
      labels.push({ key, text: messages.sizeSetting({ key, value: formatBytes(sizeBytes) }) });
  }
  if (last.hasAgent !== saved.hasAgent) labels.push({ key: 'agent', text: 'agent' });
  for (const key of last.hostDevices) if (!saved.hostDevices.includes(key)) labels.push({ key, text: key });
  return labels;
}
