import { cdMedium } from '../../../../base/cdDrive.ts';
import { busOf } from '../../../../base/deviceKeys.ts';
import { parseDisks } from '../../../../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../../../../base/propertyString.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import type { OptionRisk } from '../../../../contract/intent/options/optionRisks.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { bootDiskOf, bootOrderOf } from '../settings/bootDisk.ts';
import type { DeviceRisk } from '../settings/deviceOptions.ts';
import { noVlan } from '../settings/mergeDevice.ts';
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
  readonly finding: (change: ValueChange, guest: ConfigTransition) => ExplainedFinding;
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
  firmware: { ...installedSystem, finding: () => optionFindingMessages.firmwareChanged.finding() },
  machine: {
    ...installedSystem,
    when: ({ before, after }, guest) =>
      isWindows(guest.before.ostype) || before.includes('q35') !== after.includes('q35'),
    finding: () => optionFindingMessages.machineChanged.finding(),
  },
  controller: {
    ...installedSystem,
    when: ({ before, after }, guest) =>
      !(before.startsWith('virtio') && after.startsWith('virtio')) &&
      parseDisks(guest.before).some(({ role, key }) => role === 'data' && busOf(key) === 'scsi'),
    finding: ({ after }) => optionFindingMessages.controllerChanged.finding({ controller: after }),
  },
  cpuDowngrade: {
    ...installedSystem,
    when: (change) => !isCpuUpgrade(change),
    finding: ({ after }) => optionFindingMessages.cpuChanged.finding({ type: after }),
  },
  cpuUpgrade: {
    code: 'may_not_boot',
    when: (change) => isCpuUpgrade(change) && /-v[34]$/.test(change.after),
    finding: messages.cpuUpgrade.finding,
  },
  system: {
    ...installedSystem,
    when: ({ before, after }, { kind }) => kind === 'lxc' || isWindows(before) !== isWindows(after),
    finding: () => optionFindingMessages.systemChanged.finding(),
  },
  memory: {
    code: 'may_not_boot',
    when: ({ before, after }) => Number(after) <= Number(before) / 2,
    finding: messages.memory.finding,
  },
  bootDiskDropped: {
    ...installedSystem,
    when: (_change, guest) => dropsBootDisk(guest),
    finding: (_change, { kind, before }) =>
      optionFindingMessages.bootDiskDropped.finding({ key: bootDiskOf(kind, before) ?? '' }),
  },
  bootDevice: {
    code: 'may_not_boot',
    when: (_change, guest) => !dropsBootDisk(guest) && triesOtherDevice(guest),
    finding: ({ after }, guest) =>
      messages.bootDevice.finding({ after: bootOrderOf(guest.after)?.join(', ') || after }),
  },
  autostart: { code: 'may_not_boot', when: turnsOff, finding: () => messages.autostart.finding() },
  screen: {
    code: 'may_cut_off',
    when: ({ after }) => after === 'none' || after === 'serial0',
    finding: messages.screen.finding,
  },
  hostGpu: {
    code: 'may_not_boot',
    when: ({ after }) => after === 'virtio-gl',
    finding: messages.hostGpu.finding,
  },
  serialPort: {
    ...installedSystem,
    when: isRemoved,
    finding: () => optionFindingMessages.serialRemoved.finding(),
  },
  agent: { code: 'may_cut_off', when: turnsOff, finding: () => messages.agent.finding() },
  nestingOff: {
    ...installedSystem,
    when: turnsOff,
    finding: () => optionFindingMessages.nestingOff.finding(),
  },
  nestingOn: { code: 'may_expose', when: turnsOn, finding: () => messages.nestingOn.finding() },
  protection: {
    code: 'may_expose',
    when: turnsOff,
    finding: () => messages.protectionOff.finding(),
    includesClones: true,
  },
  platform: { code: 'may_not_boot', finding: messages.platform.finding },
  hostDevice: { code: 'may_not_boot', finding: messages.hostDevice.finding },
  consoleShell: {
    code: 'may_expose',
    when: ({ after }) => after === 'shell',
    finding: () => messages.consoleShell.finding(),
  },
  dns: { code: 'may_cut_off', finding: messages.dns.finding },
  login: { code: 'may_cut_off', finding: messages.login.finding },
  address: { code: 'may_cut_off', finding: messages.network.finding },

  network: { code: 'may_cut_off', when: (change) => !isRemoved(change), finding: messages.network.finding },
  networkOptionRemoved: {
    code: 'network_options_removed',
    when: isRemoved,
    finding: ({ key, name }) =>
      optionFindingMessages.linkOptionsRemoved.finding({ key, options: name.slice(key.length + 1) }),
  },
  mtu: { code: 'may_cut_off', finding: messages.mtu.finding },
  nicIdentity: { code: 'may_cut_off', finding: messages.nicIdentity.finding },
  firewallOff: {
    code: 'may_expose',
    when: turnsOff,
    finding: messages.firewallOff.finding,
    includesClones: true,
  },
  firewallOn: { code: 'may_cut_off', when: turnsOn, finding: messages.firewallOn.finding },
  linkDown: { code: 'may_cut_off', when: turnsOn, finding: messages.linkDown.finding },
  linkUp: { code: 'may_expose', when: turnsOff, finding: messages.linkUp.finding },

  readOnly: {
    code: 'may_not_boot',
    // `bootFindings` reports a read-only boot disk, also for a new guest.
    when: (change, { kind, after }) => turnsOn(change) && change.key !== bootDiskOf(kind, after),
    finding: messages.readOnly.finding,
  },
  writable: { code: 'may_expose', when: turnsOff, finding: messages.writable.finding },
  diskIdentity: { code: 'may_not_boot', finding: messages.diskIdentity.finding },
  mountPath: { ...installedSystem, finding: messages.mountPath.finding },
  filePermissions: { code: 'may_expose', finding: messages.filePermissions.finding },
  mountRestrictions: {
    code: 'may_not_boot',
    when: ({ before, after }) =>
      ['nodev', 'noexec', 'nosuid'].some((name) => before.includes(name) !== after.includes(name)),
    finding: messages.filePermissions.finding,
  },
  quota: { ...installedSystem, when: turnsOn, finding: messages.quota.finding },
  shared: { code: 'may_not_boot', finding: messages.shared.finding },
  nativeIo: {
    ...installedSystem,
    when: ({ key }, { after }) => {
      const { pairs } = parsePropertyString(after[key] ?? '');
      return pairs.get('aio') === 'native' && !['none', 'directsync'].includes(pairs.get('cache') ?? 'none');
    },
    finding: messages.nativeIo.finding,
  },
  unsafeIo: {
    code: 'may_not_boot',
    when: ({ after }) => after === 'unsafe' || after === 'ignore',
    finding: messages.unsafeIo.finding,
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
