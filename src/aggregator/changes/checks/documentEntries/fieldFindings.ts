import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import { optionOfField } from '../../../../contract/intent/options/guestOptions.ts';
import type { optionRows } from '../../../../contract/intent/options/optionTable.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { ipConfigOf } from '../settings/cloudInit.ts';
import { desiredDisks, isClone } from '../settings/guestParams.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { resetFindings } from './resetFindings.ts';

/** Finds payload fields that would have no effect. */

type Field = keyof GuestPayload;
type ChangeMode = 'create' | 'clone' | 'update';

/** Where the fields that are not in the option table take effect. `create` builds a guest from scratch. */
const scopes: Readonly<Record<Exclude<Field, keyof typeof optionRows>, FieldScope>> = {
  vmid: {},
  node: {},
  hostname: {},
  memory: {},
  identity: {},
  disks: {},
  nics: {},
  storage: {},
  disk_gb: {},
  cloud_init: {},
  reset: {},
  complete: {},
  unmanaged: {},
  baseline: {},
  pool: { modes: ['create', 'clone'] },
  template: { modes: ['clone'] },
  template_vmid: { modes: ['clone'] },
  full_clone: { modes: ['clone'] },
  iso: { kind: 'qemu', modes: ['create'] },
  ostemplate: { kind: 'lxc', modes: ['create'] },
  rootfs: { kind: 'lxc', modes: ['create'] },
  password: { kind: 'lxc', modes: ['create'] },
  password_secret: { modes: ['create', 'clone'] },
  make_template: { modes: ['create', 'clone'] },
  disk_total_mb: { modes: ['clone', 'update'] },
  cpu_total: { modes: ['update'] },
  notes_title: { modes: ['update'] },
  netbox_name: { modes: ['update'] },
  netbox_tags: { modes: ['update'] },
  add_tags: { modes: ['update'] },
  remove_tags: { modes: ['update'] },
  expect: { modes: ['update'] },
  allow_pending: { modes: ['update'] },
  keep_replicas: { modes: [] },
};

interface FieldScope {
  readonly kind?: GuestKind;
  readonly modes?: readonly ChangeMode[];
}

function takesEffect(field: Field, kind: GuestKind, mode: ChangeMode): boolean {
  const scope: FieldScope | undefined = Reflect.get(scopes, field);
  if (scope === undefined) return optionOfField(kind, field) !== undefined;
  // A container gets its SSH keys and its password when its root disk is unpacked.
  if ((field === 'cloud_init' || field === 'password_secret') && kind === 'lxc') return mode === 'create';
  return (scope.kind ?? kind) === kind && scope.modes?.includes(mode) !== false;
}

const noEffectMessages = {
  qemu: {
    create: planFindingMessages.notForNewVm,
    clone: planFindingMessages.notForClonedVm,
    update: planFindingMessages.notForExistingVm,
  },
  lxc: {
    create: planFindingMessages.notForNewContainer,
    clone: planFindingMessages.notForClonedContainer,
    update: planFindingMessages.notForExistingContainer,
  },
} as const;

/**
 * Returns findings for fields that would not be part of any call. They block the change instead of being ignored,
 * because a plan that reports "no change" must have considered every field.
 */
export function fieldFindings({
  op,
  kind,
  payload,
  isEnsure,
}: Pick<ParsedDiff, 'op' | 'kind' | 'payload' | 'isEnsure'>): CheckResult[] {
  if (op === 'delete') return [];
  const mode: ChangeMode = op === 'update' ? 'update' : isClone(payload) ? 'clone' : 'create';
  const has = (field: Field): boolean => payload[field] !== undefined;
  const findings: CheckResult[] = [];
  const reportIgnored = (field: string, message: string): void => {
    findings.push(blocked('field_not_applied', message, field));
  };
  const reportOverridden = (field: Field, other: Field): void =>
    reportIgnored(field, planFindingMessages.fieldOverridden({ field, other }));
  for (const field of Object.keys(payload) as Field[])
    if (has(field) && !(isEnsure && field === 'allow_pending') && !takesEffect(field, kind, mode))
      reportIgnored(field, noEffectMessages[kind][mode]({ field }));

  findings.push(...resetFindings({ kind, payload }));
  for (const [field, value] of Object.entries(payload))
    if (value !== undefined && optionOfField(kind, field)?.schema.safeParse(value).success === false)
      reportIgnored(
        field,
        (kind === 'qemu' ? optionFindingMessages.invalidForVm : optionFindingMessages.invalidForContainer)({
          field,
        }),
      );
  if (has('password') && has('password_secret')) reportOverridden('password', 'password_secret');
  if (has('template') && has('template_vmid')) reportOverridden('template', 'template_vmid');

  const checkConflict = (field: Field, other: Field): void => {
    if (has(field) && has(other) && payload[field] !== payload[other])
      reportIgnored(field, planFindingMessages.fieldConflict({ field, other }));
  };
  if (kind === 'lxc') checkConflict('name', 'hostname');
  else checkConflict('hostname', 'name');
  checkConflict('memory', 'memory_mib');
  if (has('cpu_total') && has('cores')) reportOverridden('cpu_total', 'cores');
  if (has('netbox_name') && (has('name') || has('hostname')))
    reportOverridden('netbox_name', has('name') ? 'name' : 'hostname');
  if (has('netbox_tags') && has('tags')) reportOverridden('netbox_tags', 'tags');
  for (const field of ['add_tags', 'remove_tags'] as const)
    for (const other of ['tags', 'netbox_tags'] as const)
      if (has(field) && has(other)) reportOverridden(field, other);
  if (payload.add_tags?.some((tag) => payload.remove_tags?.includes(tag)) === true)
    reportIgnored(
      'remove_tags',
      planFindingMessages.fieldConflict({ field: 'remove_tags', other: 'add_tags' }),
    );
  if (has('notes_title') && has('description')) reportOverridden('notes_title', 'description');

  // The default storage applies only to disks that specify no storage of their own.
  const usesDefaultStorage = desiredDisks(kind, { ...payload, disk_gb: undefined }).some(
    ({ source }) => source?.kind === 'new' && source.isDefault,
  );
  const isStorageUsed =
    usesDefaultStorage ||
    (kind === 'qemu' && mode === 'create' && has('disk_gb') && !has('disks')) ||
    (kind === 'lxc' && mode === 'create') ||
    (mode === 'clone' && payload.full_clone !== false);
  if (has('storage') && !isStorageUsed) reportIgnored('storage', planFindingMessages.storageUnused());
  if (has('disk_gb')) {
    if (kind === 'qemu' && has('disks')) reportOverridden('disk_gb', 'disks');
    if (kind === 'lxc' && has('rootfs')) reportOverridden('disk_gb', 'rootfs');
    else if (kind === 'lxc' && mode === 'create' && !has('storage'))
      findings.push(blocked('disk_without_storage', planFindingMessages.diskSizeWithoutStorage(), 'disk_gb'));
  }
  const network = payload.cloud_init?.network;
  if (kind === 'qemu' && network !== undefined) {
    const { ipconfig0, ...parts } = network;
    const hasSeparateFields = Object.keys(parts).length > 0;
    if (ipconfig0 !== undefined && hasSeparateFields)
      reportIgnored('cloud_init.network', planFindingMessages.ipConfigOverrides());
    else if (ipconfig0 === undefined && ipConfigOf(network) === undefined)
      reportIgnored('cloud_init.network', planFindingMessages.networkWithoutAddress());
    else if (parts.gw !== undefined && parts.gateway !== undefined && parts.gw !== parts.gateway)
      reportIgnored(
        'cloud_init.network',
        planFindingMessages.fieldConflict({ field: 'cloud_init.network.gw', other: 'gateway' }),
      );
  }
  return findings;
}
