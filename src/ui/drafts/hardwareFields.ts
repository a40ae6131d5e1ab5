import { cdMedium } from '../../base/cdDrive.ts';
import { parseDisk } from '../../base/guestDisk.ts';
import { parsePropertyString } from '../../base/propertyString.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import { type DevicePayload, maxDiskGib } from '../../contract/intent/guestPayload.ts';
import type {
  CreationSources,
  GuestHardware,
  GuestSettings,
  NodeResources,
} from '../../contract/intent/guidedChanges.ts';
import { bootDevicePattern } from '../../contract/intent/options/valueSchemas.ts';
import type { FormField } from '../../contract/pages/form.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import type { FormFields, InputParser } from '../forms/formFields.ts';
import { hardwareMessages } from '../hardware/hardwareMessages.ts';
import { cloudInitFields } from './cloudInitFields.ts';
import { creationMessages } from './creationMessages.ts';
import { editMessages as messages } from './editMessages.ts';
import { mappedDeviceFields } from './mappedDeviceFields.ts';
import { defaultBridge, defaultDiskGib, formatOption } from './newGuest.ts';
import { advancedOptionFields, diskSwitchFields, type OptionEdits } from './optionFields.ts';
import { diskSize, formatGib, gibFieldText, parseCores, parseMemory, wholeNumber } from './settingInputs.ts';
import { addressFields, linkFields } from './sharedFields.ts';
import { choiceOption, nameOptions, sourceOption, sourceProblem } from './sourceOptions.ts';

/** The fields of Edit Hardware. Those of an existing device are named after its key. */

/** A guest's settings, and what its node offers. */
export interface HardwareChoices {
  readonly settings: GuestSettings;
  readonly nodeId: string;
  readonly resources: NodeResources;
  /** The ISO images that the node can read. */
  readonly images: CreationSources;
  readonly proxmoxLink?: (page: 'mappings' | 'cloudInit') => FormField['link'];
}

/** A device to add or change. */
export interface DeviceEdit {
  readonly key: string;
  readonly options: DevicePayload;
  /** The field that shows the findings about it. */
  readonly field: string;
  /** What the user should know before applying it. */
  readonly notes?: readonly string[];
}

/** The values that differ from the guest's settings. */
export interface HardwareEdit {
  readonly cores: number | undefined;
  readonly memoryMib: number | undefined;
  readonly options: OptionEdits;
  /** The existing disks that get another size or other options. */
  readonly disks: readonly DeviceEdit[];
  readonly drives: readonly DeviceEdit[];
  readonly nics: readonly DeviceEdit[];
  readonly bootOrder: readonly string[] | undefined;
}

type Choices = HardwareChoices & { readonly hardware: GuestHardware };

/** Declares the fields, and returns what the user has changed. */
export function hardwareFields(fields: FormFields, base: HardwareChoices): HardwareEdit {
  const { settings } = base;
  const { sockets, hardware } = settings;
  fields.section(messages.cpuAndMemory());
  const cores = fields.changedText('cores', {
    label: sockets > 1 ? messages.coresPerSocket() : messages.cores(),
    hint: sockets > 1 ? messages.sockets({ count: sockets }) : undefined,
    initial: settings.cores,
    placeholder: messages.unlimited(),
    parse: parseCores,
  });
  const memoryMib = fields.changedText('memory', {
    label: messages.memory(),
    unit: 'GiB',
    initial: gibFieldText(settings.memory_mib),
    parse: parseMemory,
  });
  fields.section(messages.disks());
  const disks = diskFields(fields, settings);
  // An older server reports no devices.
  const devices =
    hardware === undefined
      ? { drives: [], nics: [], bootOrder: undefined }
      : deviceFields(fields, { ...base, hardware });
  const cloudInit = cloudInitFields(fields, settings, base.proxmoxLink?.('cloudInit'));
  const mapped = mappedDeviceFields(
    fields,
    settings,
    base.resources.mappings,
    base.proxmoxLink?.('mappings'),
  );
  fields.section(messages.advanced());
  const isAdvanced =
    settings.options !== undefined &&
    fields.checkbox('advanced', { label: messages.editAdvanced(), width: 'full' });
  const options = { ...cloudInit, ...mapped, ...(isAdvanced && advancedOptionFields(fields, settings)) };
  const editedDisks = disks.flatMap((disk) => {
    const switches = diskSwitchFields(
      fields,
      disk.key,
      hardware?.devices[disk.key],
      isAdvanced ? ['discard', 'ssd', 'iothread'] : [],
    );
    const edits = { ...disk.options, ...switches };
    return Object.keys(edits).length === 0 ? [] : { ...disk, options: edits };
  });
  return { cores, memoryMib, options, disks: editedDisks, ...devices };
}

function deviceFields(
  fields: FormFields,
  choices: Choices,
): Pick<HardwareEdit, 'drives' | 'nics' | 'bootOrder'> {
  const newDisks = newDiskFields(fields, choices);
  fields.section(creationMessages.network());
  const nics = [...nicFields(fields, choices), ...newNicFields(fields, choices)];
  if (choices.settings.kind !== 'qemu') return { drives: newDisks, nics, bootOrder: undefined };
  fields.section(messages.boot());
  const drives = [...newDisks, ...cdDriveFields(fields, choices)];
  return { drives, nics, bootOrder: bootOrderField(fields, choices.hardware, [...drives, ...nics]) };
}

/** Returns the keys of a VM's CD/DVD drives, or the key for its first one. */
export function cdDriveKeys({ devices, free_keys: { cd_drive: freeKey } }: GuestHardware): string[] {
  const keys = Object.keys(devices).filter((key) => cdMedium(devices[key]) !== null);
  return keys.length === 0 && freeKey !== null ? [freeKey] : keys.sort(compareNatural);
}

/** Returns an edit for every disk, which may be empty. */
function diskFields(fields: FormFields, { disks, kind, hardware }: GuestSettings): DeviceEdit[] {
  return disks.map(({ key, storage, size_gib: current }) => {
    const size = fields.changedText(key, {
      label: messages.disk({ key: plainText(key, 40) }),
      unit: 'GiB',
      initial: gibFieldText(Math.round(current * 1024)),
      hint: messages.diskHint({ size: formatGib(current), storage: plainText(storage, 60) }),
      parse: diskSize(current),
    });
    const notes = [
      messages.cannotShrinkLater({ key }),
      ...(kind === 'qemu' ? [messages.growPartition()] : []),
    ];
    const options = diskSwitchFields(fields, key, hardware?.devices[key], ['backup']);
    return size === undefined
      ? { key, field: key, options }
      : { key, field: key, options: { ...options, size_gib: size }, notes };
  });
}

/** Declares the checkbox that adds a device. Returns the device's key if it is checked. */
function addCheckbox(
  fields: FormFields,
  name: string,
  label: typeof messages.addDisk,
  key: string | null,
): string | null {
  if (key !== null) return fields.checkbox(name, { label: label({ key }), width: 'full' }) ? key : null;
  if (fields.chosen(name) === 'true')
    fields.checkbox(name, {
      label: label({ key: creationMessages.none() }),
      hint: messages.noFreeKey(),
      width: 'full',
    });
  return null;
}

function newDiskFields(fields: FormFields, { settings, hardware, resources }: Choices): DeviceEdit[] {
  const key = addCheckbox(fields, 'addDisk', messages.addDisk, hardware.free_keys.disk);
  if (key === null) return [];
  const isVm = settings.kind === 'qemu';
  const storages = resources.storages.filter(({ content }) => content.includes(isVm ? 'images' : 'rootdir'));
  const sizeGib = fields.text('newDisk', {
    label: creationMessages.size(),
    unit: 'GiB',
    initial: defaultDiskGib[isVm ? 'qemu' : 'lxc'],
    parse: wholeNumber(1, maxDiskGib),
  });
  const name = fields.select('newStorage', {
    label: creationMessages.storage(),
    options: storages.map(choiceOption),
    initial: storages.find(({ value }) => value === settings.disks[0]?.storage)?.value,
  });
  const path = isVm
    ? undefined
    : fields.text('mountPath', {
        label: messages.mountPath(),
        placeholder: '/srv/data',
        parse: mountPath(hardware),
      });
  const storage = storages.find(({ value }) => value === name);
  if (storage === undefined || sizeGib === undefined) return [];
  const disk = { storage: storage.value, size_gib: sizeGib };
  if (path !== undefined)
    return [
      {
        key,
        field: 'newDisk',
        options: { ...disk, mp: path, backup: true },
        notes: [messages.mountHidesFiles({ path })],
      },
    ];
  return [
    {
      key,
      field: 'newDisk',
      options: {
        ...disk,
        ...formatOption(storage.disk_format),
        ...(hardware.iothread ? { iothread: true } : {}),
      },
    },
  ];
}

function mountPath({ devices }: GuestHardware): InputParser<string> {
  const normalize = (path = ''): string => path.trim().replace(/\/$/, '');
  return (text) => {
    const value = normalize(text);
    if (!/^(?:\/[^/,=]+)+$/.test(value)) return { error: messages.mountPathPrompt() };
    const [key] =
      Object.entries(devices).find(
        ([, device]) => normalize(parsePropertyString(device).pairs.get('mp')) === value,
      ) ?? [];
    return key === undefined ? { value } : { error: messages.mountPathInUse({ key }) };
  };
}

function nicFields(fields: FormFields, { hardware: { devices }, resources }: Choices): DeviceEdit[] {
  const keys = Object.keys(devices).filter((key) => key.startsWith('net'));
  return keys.sort(compareNatural).flatMap((key) => {
    const { pairs } = parsePropertyString(devices[key] ?? '');
    const initial = { bridge: pairs.get('bridge') ?? '', tag: pairs.get('tag'), device: key };
    const { bridge, vlan, hasChanged } = linkFields(fields, `${key}.`, resources.bridges, initial);
    const options = { ...(bridge ? { bridge } : {}), tag: vlan ?? 'none' };
    return hasChanged ? { key, field: `${key}.bridge`, options, notes: [messages.networkInterrupted()] } : [];
  });
}

function newNicFields(fields: FormFields, { hardware, resources: { bridges } }: Choices): DeviceEdit[] {
  const key = addCheckbox(fields, 'addNic', messages.addNetworkDevice, hardware.free_keys.nic);
  if (key === null) return [];
  const { bridge = '', vlan } = linkFields(fields, 'newNic.', bridges, {
    bridge: defaultBridge(null, bridges),
    device: key,
  });
  const { nic_model: model } = hardware;
  const specific = model === null ? addressFields(fields, 'dhcp', creationMessages.none()) : { model };
  return [
    {
      key,
      field: 'newNic.bridge',
      options: { bridge, ...(vlan === undefined ? {} : { tag: vlan }), firewall: true, ...specific },
    },
  ];
}

function cdDriveFields(fields: FormFields, { hardware, images, nodeId }: Choices): DeviceEdit[] {
  const listed = images.sources.map((source) => ({ ...sourceOption(source), group: '' }));
  return cdDriveKeys(hardware).flatMap((key) => {
    const medium = cdMedium(hardware.devices[key]);
    const initial = medium ?? 'none';
    const none = { value: 'none', label: medium === null ? messages.noDrive() : hardwareMessages.noMedia() };
    const isListed = [none, ...listed].some(({ value }) => value === initial);
    const iso = fields.select(key, {
      label: messages.cdDrive({ key }),
      options: [none, ...(isListed ? [] : nameOptions([initial])), ...listed],
      initial,
      hint: sourceProblem(listed.length, images.problems),
      link: operationButton('download_iso', [nodeId]),
    });
    return iso === undefined || iso === initial ? [] : { key, field: key, options: { iso } };
  });
}

function bootOrderField(
  fields: FormFields,
  { devices, boot_order: current }: GuestHardware,
  edits: readonly DeviceEdit[],
): string[] | undefined {
  const existing = Object.keys(devices).filter(
    (key) =>
      bootDevicePattern.test(key) &&
      (current.includes(key) || parseDisk(key, devices[key] ?? '').role !== 'cloudInit'),
  );
  const keys = [...new Set([...existing, ...edits.map(({ key }) => key)])];
  if (keys.length === 0) return undefined;
  return fields.changedText('bootOrder', {
    label: hardwareMessages.bootOrder(),
    // A VM without an explicit order must still be able to boot from its disks.
    initial: (current.length === 0 ? existing : current.filter((key) => key in devices)).join(' '),
    hint: messages.bootOrderHint({ keys: keys.join(', ') }),
    parse(text) {
      const value = text.split(/[\s,;]+/).filter((key) => key !== '');
      const isValid = value.length > 0 && keys.filter((key) => value.includes(key)).length === value.length;
      return isValid ? { value } : { error: messages.bootOrderPrompt({ keys: keys.join(', ') }) };
    },
  });
}
