import { type GuestKind, maxDiskGib } from '../../contract/intent/guestPayload.ts';
import type {
  CreationSource,
  CreationSources,
  GuestSettings,
  NodeSuggestion,
  PlacementSuggestion,
} from '../../contract/intent/guidedChanges.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import type { FormFields, InputParser } from '../forms/formFields.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { creationMessages as messages } from './creationMessages.ts';
import { editMessages } from './editMessages.ts';
import {
  defaultBridge,
  defaultSize,
  type Firmware,
  firmwareOf,
  firstNicOf,
  guessSystem,
  type NewGuest,
  type System,
} from './newGuest.ts';
import {
  gibFieldText,
  optional,
  parseCores,
  parseMemory,
  parseName,
  parsePassword,
  parseSshKey,
  parseTagList,
  parseUser,
  parseVmid,
  wholeNumber,
} from './settingInputs.ts';
import { addressFields, linkFields, type MembershipChoices, membershipFields } from './sharedFields.ts';
import { choiceOption, sourceOption, sourceProblem } from './sourceOptions.ts';

/** The fields of Create VM and Create Container. */

/** What the server has reported so far. */
export interface CreationChoices extends MembershipChoices, CreationSources {
  readonly kind: GuestKind;
  readonly clusterId: string;
  /** The settings of the templates that were selected, by VMID. */
  readonly templates: ReadonlyMap<number, GuestSettings>;
  readonly placement: PlacementSuggestion | null;
}

type Base = Pick<NewGuest, 'kind' | 'source' | 'template'>;

/** Declares the fields, and returns the guest that they describe. Returns `null` if no source is selected. */
export function creationFields(fields: FormFields, choices: CreationChoices): NewGuest | null {
  const source = sourceField(fields, choices);
  const name = fields.text('name', { label: editMessages.name(), parse: parseName }) ?? '';
  if (source === undefined) return null;
  const template = (source.type === 'template' && choices.templates.get(source.vmid)) || null;
  const base = { kind: choices.kind, source, template };
  const nodes = choices.placement?.nodes ?? [];
  const node = nodes.find(({ value }) => value === fields.chosen('node')) ?? nodes[0];
  const system = systemFields(fields, source, node);
  return {
    ...base,
    name,
    ...system,
    ...sizeFields(fields, base, system.system),
    ...locationFields(fields, base, choices.placement, node),
    ...networkFields(fields, base, node),
    ...loginFields(fields, base),
    ...optionFields(fields, base, choices),
  };
}

function sourceField(
  fields: FormFields,
  { kind, clusterId, sources, problems }: CreationChoices,
): CreationSource | undefined {
  const options = sources.map(sourceOption);
  const chosen = options.find(({ value }) => value === fields.chosen('source')) ?? options[0];
  const value = fields.select('source', {
    label: messages.source(),
    options,
    hint: sourceProblem(sources.length, problems) ?? `${chosen?.detail}.`,
    link: {
      ...operationButton(kind === 'qemu' ? 'download_iso' : 'download_template', [clusterId]),
      label: messages.download(),
    },
  });
  return sources[options.findIndex((option) => option.value === value)];
}

const systems: readonly System[] = ['linux', 'windows', 'other'];
const systemLabels = { linux: messages.linux, windows: messages.windows, other: messages.otherSystem };
const firmwares: readonly Firmware[] = ['bios', 'uefi', 'uefiWithTpm'];

function systemFields(
  fields: FormFields,
  source: CreationSource,
  node: NodeSuggestion | undefined,
): Pick<NewGuest, 'system' | 'firmware'> {
  if (source.type !== 'iso') return {};
  const systemValue = fields.select('system', {
    label: messages.system(),
    options: systems.map((value) => ({ value, label: systemLabels[value]() })),
    initial: guessSystem(source.volume),
  });
  const system = systems.find((value) => value === systemValue);
  const architecture = node?.architecture ?? null;
  const firmwareValue = fields.select('firmware', {
    label: messages.firmware(),
    options: firmwares
      .filter((value) => value !== 'bios' || architecture !== 'aarch64')
      .map((value) => ({ value, label: messages[value]() })),
    initial: firmwareOf({ system }, architecture),
  });
  const firmware =
    fields.chosen('firmware') === undefined ? undefined : firmwares.find((value) => value === firmwareValue);
  return { system, firmware };
}

function sizeFields(
  fields: FormFields,
  { kind, source, template }: Base,
  system: System | undefined,
): Pick<NewGuest, 'cores' | 'memoryMib' | 'diskGib'> {
  fields.section(messages.size());
  const isClone = source.type === 'template';
  const [onlyDisk] = template?.disks.length === 1 ? template.disks : [];
  const initial = isClone
    ? { cores: template?.cores, memoryMib: template?.memory_mib, diskGib: onlyDisk?.size_gib }
    : defaultSize(kind, system);
  // A clone inherits each value that the user has not changed.
  const declare = isClone ? 'changedText' : 'text';
  const orInherited = (parse: InputParser<number>) => (isClone ? optional(parse) : parse);
  const common = { width: 'third', placeholder: isClone ? messages.sameAsTemplate() : undefined } as const;
  return {
    cores: fields[declare]('cores', {
      ...common,
      label: (template?.sockets ?? 1) > 1 ? editMessages.coresPerSocket() : editMessages.cores(),
      initial: initial.cores,
      parse: orInherited(parseCores),
    }),
    memoryMib: fields[declare]('memory', {
      ...common,
      label: editMessages.memory(),
      unit: 'GiB',
      initial: initial.memoryMib && gibFieldText(initial.memoryMib),
      parse: orInherited(parseMemory),
    }),
    diskGib: fields[declare]('disk', {
      ...common,
      label: messages.disk(),
      unit: 'GiB',
      initial: initial.diskGib,
      parse: orInherited(wholeNumber(Math.ceil(onlyDisk?.size_gib ?? 1), maxDiskGib)),
    }),
  };
}

function locationFields(
  fields: FormFields,
  { source }: Base,
  placement: PlacementSuggestion | null,
  node: NodeSuggestion | undefined,
): Pick<NewGuest, 'node' | 'storage' | 'isLinkedClone' | 'vmid'> {
  fields.section(messages.location());
  const isClone = source.type === 'template';
  const nodes = placement?.nodes ?? [];
  const suggested = {
    value: '',
    label:
      nodes[0] === undefined ? commonMessages.checking() : messages.suggestedNode({ node: nodes[0].value }),
  };
  const nodeName = fields.select('node', {
    label: messages.node(),
    options: [suggested, ...nodes.map(choiceOption)],
  });
  const vmid = fields.text('vmid', {
    label: messages.vmid(),
    placeholder: placement === null ? undefined : messages.nextFreeVmid({ vmid: placement.vmid }),
    parse: optional(parseVmid),
  });
  const modes = [
    { value: 'full', label: messages.fullClone() },
    { value: 'linked', label: messages.linkedClone() },
  ];
  const isLinkedClone =
    isClone && fields.select('mode', { label: messages.cloneMode(), options: modes }) === 'linked';
  const unset = {
    value: '',
    label:
      node === undefined ? commonMessages.checking() : isClone ? messages.sameAsTemplate() : messages.none(),
  };
  const storage = isLinkedClone
    ? undefined
    : fields.select('storage', {
        label: messages.storage(),
        options: [
          ...(isClone || node?.storage == null ? [unset] : []),
          ...(node?.storages ?? []).map(choiceOption),
        ],
        initial: node?.storage,
      });
  // Until the user chooses, the server suggests a storage for each node.
  return {
    node: nodeName || undefined,
    vmid,
    isLinkedClone,
    storage: (fields.chosen('storage') && storage) || undefined,
  };
}

function networkFields(
  fields: FormFields,
  { kind, source, template }: Base,
  node: NodeSuggestion | undefined,
): Pick<NewGuest, 'bridge' | 'vlan' | 'address' | 'hasOwnNetwork'> {
  fields.section(messages.network());
  const isClone = source.type === 'template';
  const bridges = node?.bridges ?? [];
  const nic = firstNicOf(template);
  // An older server does not report a template's devices.
  const link =
    isClone && nic.size === 0
      ? null
      : linkFields(fields, '', bridges, { bridge: defaultBridge(template, bridges), tag: nic.get('tag') });
  const hasAddress = kind === 'lxc' ? link !== null : template?.has_cloud_init === true;
  const address = hasAddress
    ? addressFields(fields, isClone ? '' : 'dhcp', isClone ? messages.sameAsTemplate() : messages.none())
    : undefined;
  return {
    bridge: fields.chosen('bridge') === undefined ? undefined : link?.bridge,
    vlan: link?.vlan,
    address,
    hasOwnNetwork: isClone && (link?.hasChanged === true || (kind === 'lxc' && address !== undefined)),
  };
}

function loginFields(
  fields: FormFields,
  { source, template }: Base,
): Pick<NewGuest, 'user' | 'password' | 'sshKey'> {
  const isContainer = source.type === 'ostemplate';
  if (!isContainer && template?.has_cloud_init !== true) return {};
  fields.section(messages.login());
  const placeholder = isContainer ? messages.none() : messages.sameAsTemplate();
  const account = isContainer
    ? {
        password: fields.text('password', {
          label: messages.password(),
          control: 'password',
          placeholder,
          hint: messages.passwordHint(),
          parse: optional(parsePassword),
        }),
      }
    : { user: fields.text('user', { label: messages.user(), placeholder, parse: optional(parseUser) }) };
  const sshKey = fields.text('sshKey', {
    label: messages.sshKey(),
    control: 'lines',
    placeholder,
    parse: optional(parseSshKey),
  });
  return { ...account, sshKey };
}

function optionFields(fields: FormFields, { template }: Base, choices: MembershipChoices): Partial<NewGuest> {
  fields.section(messages.options());
  const tags = fields.changedText('tags', {
    label: messages.tags(),
    initial: template?.tags.join(' '),
    placeholder: messages.tagsHint(),
    parse: parseTagList,
  });
  const membership = membershipFields(fields, choices);
  // Proxmox ignores this setting for a guest that HA manages.
  if (membership.ha !== undefined) return { tags, ...membership };
  const initial = template?.onboot ?? false;
  const onboot = fields.checkbox('onboot', { label: editMessages.onboot(), initial, width: 'half' });
  return { tags, ...membership, onboot: onboot === initial ? undefined : onboot };
}
