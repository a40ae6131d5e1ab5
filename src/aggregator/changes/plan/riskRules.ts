import { cdMedium } from '../../../base/cdDrive.ts';
import { busOf } from '../../../base/deviceKeys.ts';
import { parseDisks } from '../../../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../../../base/propertyString.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../contract/intent/options/guestOptions.ts';
import type { OptionRisk } from '../../../contract/intent/options/optionRisks.ts';
import { bootDiskOf, bootOrderOf } from '../guest/bootDisk.ts';
import type { DeviceRisk } from '../guest/deviceOptions.ts';
import { noVlan } from '../guest/mergeDevice.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { riskMessages as messages } from './riskMessages.ts';

/** The rules that the tables of guest options and device options name under `risks`. */

/** A guest's configuration before and after a change. */
export interface ConfigTransition {
  readonly kind: GuestKind;
  readonly before: GuestConfigValues;
  readonly after: GuestConfigValues;
}

/** One changed option. An unset value is its default, or empty if it has none. */
export type ValueChange = {
  /** Such as `bios` or `net0.tag`. */
  readonly name: string;
  /** The key in the guest's configuration. */
  readonly key: string;
  readonly before: string;
  readonly after: string;
};

/** Decides whether a changed option gets a warning. */
export interface RiskRule {
  readonly code: 'may_not_boot' | 'may_cut_off' | 'may_expose' | 'network_options_removed';
  /** By default, every change does. */
  readonly when?: (change: ValueChange, guest: ConfigTransition) => boolean;
  readonly message: (change: ValueChange, guest: ConfigTransition) => string;
  /** Whether a clone is also compared with its template. It is expected to get its own network, users and size. */
  readonly includesClones?: true;
}

const turnsOn = ({ after }: ValueChange): boolean => parseFlag(after) === true;
const turnsOff = (change: ValueChange): boolean => !turnsOn(change);
const isRemoved = ({ after }: ValueChange): boolean => after === '' || after === noVlan;
const isWindows = (type = ''): boolean => type.startsWith('w');
const installedSystem = { code: 'may_not_boot', includesClones: true } as const;

/** The rule of each risk. */
export const riskRules: Readonly<Record<OptionRisk | DeviceRisk, RiskRule>> = {
  firmware: { ...installedSystem, message: () => optionFindingMessages.firmwareChanged() },
  machine: {
    ...installedSystem,
    when: ({ before, after }, guest) =>
      isWindows(guest.before.ostype) || before.includes('q35') !== after.includes('q35'),
    message: () => optionFindingMessages.machineChanged(),
  },
  controller: {
    ...installedSystem,
    when: ({ before, after }, guest) =>
      !(before.startsWith('virtio') && after.startsWith('virtio')) &&
      parseDisks(guest.before).some(({ role, key }) => role === 'data' && busOf(key) === 'scsi'),
    message: ({ after }) => optionFindingMessages.controllerChanged({ controller: after }),
  },
  cpuDowngrade: {
    ...installedSystem,
    when: (change) => !isCpuUpgrade(change),
    message: ({ after }) => optionFindingMessages.cpuChanged({ type: after }),
  },
  cpuUpgrade: {
    code: 'may_not_boot',
    when: (change) => isCpuUpgrade(change) && /-v[34]$/.test(change.after),
    message: messages.cpuUpgrade,
  },
  system: {
    ...installedSystem,
    when: ({ before, after }, { kind }) => kind === 'lxc' || isWindows(before) !== isWindows(after),
    message: () => optionFindingMessages.systemChanged(),
  },
  memory: {
    code: 'may_not_boot',
    when: ({ before, after }) => Number(after) <= Number(before) / 2,
    message: messages.memory,
  },
  bootDiskDropped: {
    ...installedSystem,
    when: (_change, guest) => dropsBootDisk(guest),
    message: (_change, { kind, before }) =>
      optionFindingMessages.bootDiskDropped({ key: bootDiskOf(kind, before) ?? '' }),
  },
  bootDevice: {
    code: 'may_not_boot',
    when: (_change, guest) => !dropsBootDisk(guest) && triesOtherDevice(guest),
    message: ({ after }, guest) =>
      messages.bootDevice({ after: bootOrderOf(guest.after)?.join(', ') || after }),
  },
  autostart: { code: 'may_not_boot', when: turnsOff, message: () => messages.autostart() },
  screen: {
    code: 'may_cut_off',
    when: ({ after }) => after === 'none' || after === 'serial0',
    message: messages.screen,
  },
  hostGpu: { code: 'may_not_boot', when: ({ after }) => after === 'virtio-gl', message: messages.hostGpu },
  serialPort: { ...installedSystem, when: isRemoved, message: () => optionFindingMessages.serialRemoved() },
  agent: { code: 'may_cut_off', when: turnsOff, message: () => messages.agent() },
  nestingOff: { ...installedSystem, when: turnsOff, message: () => optionFindingMessages.nestingOff() },
  nestingOn: { code: 'may_expose', when: turnsOn, message: () => messages.nestingOn() },
  protection: {
    code: 'may_expose',
    when: turnsOff,
    message: () => messages.protectionOff(),
    includesClones: true,
  },
  platform: { code: 'may_not_boot', message: messages.platform },
  hostDevice: { code: 'may_not_boot', message: messages.hostDevice },
  consoleShell: {
    code: 'may_expose',
    when: ({ after }) => after === 'shell',
    message: () => messages.consoleShell(),
  },
  dns: { code: 'may_cut_off', message: messages.dns },
  login: { code: 'may_cut_off', message: messages.login },
  address: { code: 'may_cut_off', message: messages.network },

  network: { code: 'may_cut_off', when: (change) => !isRemoved(change), message: messages.network },
  networkOptionRemoved: {
    code: 'network_options_removed',
    when: isRemoved,
    message: ({ key, name }) =>
      optionFindingMessages.linkOptionsRemoved({ key, options: name.slice(key.length + 1) }),
  },
  mtu: { code: 'may_cut_off', message: messages.mtu },
  nicIdentity: { code: 'may_cut_off', message: messages.nicIdentity },
  firewallOff: { code: 'may_expose', when: turnsOff, message: messages.firewallOff, includesClones: true },
  firewallOn: { code: 'may_cut_off', when: turnsOn, message: messages.firewallOn },
  linkDown: { code: 'may_cut_off', when: turnsOn, message: messages.linkDown },
  linkUp: { code: 'may_expose', when: turnsOff, message: messages.linkUp },

  readOnly: {
    code: 'may_not_boot',
    // `bootFindings` reports a read-only boot disk, also for a new guest.
    when: (change, { kind, after }) => turnsOn(change) && change.key !== bootDiskOf(kind, after),
    message: messages.readOnly,
  },
  writable: { code: 'may_expose', when: turnsOff, message: messages.writable },
  diskIdentity: { code: 'may_not_boot', message: messages.diskIdentity },
  mountPath: { ...installedSystem, message: messages.mountPath },
  filePermissions: { code: 'may_expose', message: messages.filePermissions },
  mountRestrictions: {
    code: 'may_not_boot',
    when: ({ before, after }) =>
      ['nodev', 'noexec', 'nosuid'].some((name) => before.includes(name) !== after.includes(name)),
    message: messages.filePermissions,
  },
  quota: { ...installedSystem, when: turnsOn, message: messages.quota },
  shared: { code: 'may_not_boot', message: messages.shared },
  nativeIo: {
    ...installedSystem,
    when: ({ key }, { after }) => {
      const { pairs } = parsePropertyString(after[key] ?? '');
      return pairs.get('aio') === 'native' && !['none', 'directsync'].includes(pairs.get('cache') ?? 'none');
    },
    message: messages.nativeIo,
  },
  unsafeIo: {
    code: 'may_not_boot',
    when: ({ after }) => after === 'unsafe' || after === 'ignore',
    message: messages.unsafeIo,
  },
};

/** Each of these has the features of those before it. */
const cpuLevels = ['kvm64', 'qemu64', 'x86-64-v2', 'x86-64-v2-AES', 'x86-64-v3', 'x86-64-v4'];

function isCpuUpgrade({ before, after }: ValueChange): boolean {
  if (after === 'host' || after === 'max') return true;
  return cpuLevels.includes(before) && cpuLevels.indexOf(after) > cpuLevels.indexOf(before);
}

function dropsBootDisk({ kind, before, after }: ConfigTransition): boolean {
  const key = bootDiskOf(kind, before);
  return (
    key !== undefined &&
    bootOrderOf(before)?.includes(key) !== false &&
    bootOrderOf(after)?.includes(key) !== true &&
    after.bootdisk !== key
  );
}

function triesOtherDevice({ before, after }: ConfigTransition): boolean {
  return bootCandidates(before).join() !== bootCandidates(after).join();
}

/** Returns the devices that a VM tries up to its boot disk, other than empty drives. */
export function bootCandidates(config: GuestConfigValues): string[] {
  const disk = bootDiskOf('qemu', config) ?? '';
  const order = (bootOrderOf(config) ?? [disk]).filter((key) => cdMedium(config[key]) !== 'none');
  return order.includes(disk) ? order.slice(0, order.indexOf(disk) + 1) : order;
}
