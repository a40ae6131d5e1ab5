import { formatNameList } from '../../base/format.ts';
import { compareNatural } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import { hasServerFeature } from '../../contract/http/serverFeatures.ts';
import type {
  GuestChoices,
  PlannedGuest,
  RecoveryChoices,
  RecoveryPlan,
} from '../../contract/operate/recovery.ts';
import { planRowId } from '../../contract/operate/recovery.ts';
import type { RecoveryPlanRequest } from '../../contract/operate/recoveryRoutes.ts';
import type { FormOption } from '../../contract/pages/form.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { optional, parseVmid } from '../drafts/settingInputs.ts';
import { nameOptions } from '../drafts/sourceOptions.ts';
import { type FormFields, type ParseResult, textUpTo } from '../forms/formFields.ts';
import { formMessages } from '../forms/formMessages.ts';
import { restoreViewMessages } from '../restore/restoreViewMessages.ts';
import { otherClusters } from './proposeTarget.ts';
import { takenText } from './recoveryText.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

/** The fields of Recover Guests. An empty value leaves the choice to the server. */

/** The field that selects a guest whose own fields are shown. */
export const guestField = 'guest';
/** The value of `from_storage` that stands for `from_backups`. */
export const allStorages = '*';
/** No storage can have this name. */
const noJob = '-';
const concurrencies = Array.from({ length: 10 }, (_, index) => String(index + 1));

/**
 * Declares the fields, and returns the request that they describe.
 *
 * @param plan the last plan, which lists the alternatives.
 * @param proposedTarget the key of the cluster to preselect if the whole source is lost.
 */
export function recoveryFields(
  fields: FormFields,
  model: FleetModel,
  source: ClusterEntry,
  plan: RecoveryPlan | null,
  proposedTarget?: string,
): RecoveryPlanRequest {
  const guests = plan?.guests ?? [];
  const edited = fields.editedNames.filter((name) => !/\.(?:skip|start)$/.test(name) && fields.chosen(name));
  const shown = new Set([fields.unlisted(guestField), ...edited.map((name) => name.split('.')[0])]);
  const changed = guests.flatMap(
    (guest) => guestChoices(fields, guest, shown.has(planRowId(guest)), plan) ?? [],
  );
  fields.section(formMessages.general());
  const { lostNode, target } = placeFields(fields, model, source, proposedTarget);
  const drill = fields.checkbox('drill', {
    label: messages.drill(),
    hint: messages.drillHint(),
    width: 'full',
  });
  const usesSharedDisks =
    lostNode !== undefined &&
    target === source &&
    !drill &&
    hasServerFeature(source.connection.connection.capabilities?.version, 'sharedDiskRecovery') &&
    fields.checkbox('use_shared_disks', {
      label: messages.sharedDisks(),
      hint: messages.sharedDisksHint(),
      width: 'full',
      initial: true,
    });
  const backupStorages = [...model.index(target.id).ids.storage]
    .flatMap((id) => model.storage(id) ?? [])
    .flatMap(({ name, content }) => (content.includes('backup') ? name : []));
  fields.section(messages.allGuests());
  const storage = choose(
    fields,
    'storage',
    messages.storage(),
    unique(plan?.storages.map(({ name }) => name)),
    guests.map((guest) => guest.storage),
  );
  const bridges = bridgeFields(fields, '', guests, plan);
  const jobStorage = drill
    ? undefined
    : choose(
        fields,
        'backup_storage',
        messages.backupStorage(),
        [...unique(plan?.backup_storages), { value: noJob, label: messages.noJob() }],
        plan?.job_storages,
      );
  const choices = {
    source: source.record.key,
    source_node: lostNode,
    target: target.record.key,
    storage,
    bridges,
    backup_storage: jobStorage === noJob ? null : jobStorage,
    // Only a saved plan shows these two.
    ...(fields.chosen('backup_schedule') !== undefined && {
      backup_schedule: fields.text('backup_schedule', {
        label: messages.backupSchedule(),
        parse: optional(textUpTo(128)),
      }),
    }),
    ...(fields.chosen('at_once') !== undefined && {
      at_once: Number(choose(fields, 'at_once', messages.atOnce(), unique(concurrencies))) || undefined,
    }),
    only: fields.text('only', { label: messages.only(), parse: optional(parseVmids) }),
  };
  const fromStorage = fields.select('from_storage', {
    label: messages.fromStorage(),
    options: [
      { value: '', label: messages.none() },
      { value: allStorages, label: messages.allStorages() },
      ...unique(backupStorages),
    ],
    initial: plan?.suggests_backups ? allStorages : '',
  });
  const unlisted =
    fromStorage === allStorages ? { from_backups: true } : { from_storage: fromStorage || undefined };
  const limits = {
    overcommit_memory: flag(fields, 'overcommit_memory', messages.overcommitMemory()),
    overcommit_storage: flag(fields, 'overcommit_storage', messages.overcommitStorage()),
  };
  const offersFormerJobs =
    !drill &&
    !plan?.suggests_backups &&
    (Boolean(plan?.former_jobs.length) || fields.chosen('former_jobs') !== undefined);
  const usesFormerJobs =
    offersFormerJobs &&
    fields.checkbox('former_jobs', {
      label: messages.formerJobs(),
      hint: plan?.former_jobs.join(' '),
      width: 'full',
    });
  return {
    drill,
    choices: {
      ...choices,
      ...unlisted,
      ...limits,
      ...(usesSharedDisks && { use_shared_disks: true }),
      ...(usesFormerJobs && { former_jobs: true }),
      guests: changed,
    },
  };
}

/** Returns the values with which {@link recoveryFields} describes these choices. */
export function toFieldValues({
  source: _source,
  source_node: lost = '',
  guests = [],
  from_backups: isFromBackups,
  ...all
}: RecoveryChoices): Record<string, string> {
  const entries = (prefix: string, { bridges = {}, ...choices }: Pick<GuestChoices, 'bridges'>) => [
    ...Object.entries(choices).map(([name, value]) => [prefix + name, String(value ?? noJob)]),
    ...Object.entries(bridges).map(([bridge, value]) => [`${prefix}bridge.${bridge}`, value]),
  ];
  return Object.fromEntries([
    ['lost', lost],
    ['former_jobs', 'false'],
    ['use_shared_disks', 'false'],
    ...entries('', all),
    ['from_storage', isFromBackups ? allStorages : (all.from_storage ?? '')],
    ...guests.flatMap(({ vmid, key, ...own }) => entries(`${planRowId({ vmid, key })}.`, own)),
  ]);
}

function parseVmids(text: string): ParseResult<number[]> {
  const results = text
    .trim()
    .split(/[\s,]+/)
    .map(parseVmid);
  return (
    results.find((result) => 'error' in result) ?? {
      value: results.flatMap((result) => ('value' in result ? result.value : [])),
    }
  );
}

function placeFields(
  fields: FormFields,
  model: FleetModel,
  source: ClusterEntry,
  proposedTarget: string | undefined,
) {
  const cluster = clusterDisplayName(model, source);
  const nodes = [...model.index(source.id).ids.node].flatMap((id) => model.node(id)?.name ?? []);
  const lostNode =
    nodes.length > 1 || fields.editedNames.includes('lost')
      ? fields.select('lost', {
          label: messages.lost(),
          options: [
            { value: '', label: messages.everything({ cluster }) },
            ...unique(nodes.sort(compareNatural)),
          ],
        }) || undefined
      : undefined;
  const others = otherClusters(model, source);
  const key = fields.select('target', {
    label: messages.target(),
    options: [
      {
        value: source.record.key,
        label: (lostNode === undefined ? messages.reinstalled : messages.otherNodes)({ cluster }),
      },
      ...others.map((entry) => ({ value: entry.record.key, label: clusterDisplayName(model, entry) })),
    ],
    initial: lostNode === undefined ? proposedTarget : undefined,
  });
  return { lostNode, target: others.find(({ record }) => record.key === key) ?? source };
}

/** Returns `null` for a guest without a choice of its own. Its checkboxes are in the table. */
function guestChoices(
  fields: FormFields,
  guest: PlannedGuest,
  isShown: boolean,
  plan: RecoveryPlan | null,
): GuestChoices | null {
  const { vmid, key } = guest;
  const address = { vmid, ...(key !== undefined && { key }) };
  const start = fields.unlisted(`${planRowId(guest)}.start`);
  if (fields.unlisted(`${planRowId(guest)}.skip`) === 'true') return { ...address, skip: true };
  const own = {
    ...(isShown && guestFields(fields, guest, plan)),
    start: start === '' ? undefined : start === 'true',
  };
  return Object.values(own).some((value) => value !== undefined) ? { ...address, ...own } : null;
}

function guestFields(
  fields: FormFields,
  guest: PlannedGuest,
  plan: RecoveryPlan | null,
): Omit<GuestChoices, 'vmid'> {
  const { kind, findings } = guest;
  const prefix = `${planRowId(guest)}.`;
  /** Whether a rare choice would resolve a finding, or has been made. */
  const isRelevant = (name: string): boolean =>
    fields.chosen(prefix + name) !== undefined || findings.some(({ field }) => field === name);
  const yesOrNo = (name: string, label: string): boolean | undefined => {
    const value = choose(fields, prefix + name, label, [
      { value: 'true', label: messages.yes() },
      { value: 'false', label: messages.no() },
    ]);
    return value === undefined ? undefined : value === 'true';
  };
  fields.section(guestTitle(guest));
  const backups = guest.backups.map(({ volume, ...backup }) => ({
    value: volume,
    label: `${takenText(backup) ?? restoreViewMessages.unknownTime()}, ${volume.split(':')[0]}`,
  }));
  const storages = plan?.storages.flatMap(({ name, kinds }) => (kinds.includes(kind) ? name : []));
  return {
    backup: choose(fields, `${prefix}backup`, messages.backup(), backups, [takenText(guest)]),
    new_vmid: fields.text(`${prefix}new_vmid`, {
      label: messages.vmid(),
      placeholder: guest.new_vmid?.toString(),
      parse: optional(parseVmid),
    }),
    node: choose(fields, `${prefix}node`, messages.node(), unique(plan?.nodes.map(({ name }) => name)), [
      guest.node,
    ]),
    storage: choose(fields, `${prefix}storage`, messages.storage(), unique(storages), [guest.storage]),
    bridges: bridgeFields(fields, prefix, [guest], plan),
    use_shared_disks:
      guest.is_moved || isRelevant('use_shared_disks')
        ? yesOrNo('use_shared_disks', messages.sharedDisks())
        : undefined,
    use_existing: isRelevant('use_existing') ? yesOrNo('use_existing', messages.useExisting()) : undefined,
    skip_bind_mounts: isRelevant('skip_bind_mounts')
      ? flag(fields, `${prefix}skip_bind_mounts`, restoreViewMessages.skipBindMounts())
      : undefined,
  };
}

function bridgeFields(
  fields: FormFields,
  prefix: string,
  guests: readonly PlannedGuest[],
  plan: RecoveryPlan | null,
): Record<string, string> | undefined {
  const options = unique(plan?.nodes.flatMap(({ bridges }) => bridges));
  const pairs = [...new Set(guests.flatMap(({ bridges }) => Object.keys(bridges)))]
    .sort()
    .flatMap((bridge) => {
      const value = choose(
        fields,
        `${prefix}bridge.${bridge}`,
        messages.bridge({ bridge }),
        options,
        guests.map(({ bridges }) => bridges[bridge] ?? null),
      );
      return value === undefined ? [] : [[bridge, value] as const];
    });
  return pairs.length === 0 ? undefined : Object.fromEntries(pairs);
}

function choose(
  fields: FormFields,
  name: string,
  label: string,
  options: readonly FormOption[],
  planned: readonly (string | null)[] = [],
): string | undefined {
  // After a choice, the plan no longer shows what it would propose.
  const values = fields.chosen(name) ? [] : [...new Set(planned)].filter((value) => value !== null);
  const emptyLabel =
    values.length === 0 ? messages.automatic() : messages.proposed({ values: formatNameList(values, 3) });
  return fields.select(name, { label, options: [{ value: '', label: emptyLabel }, ...options] }) || undefined;
}

function flag(fields: FormFields, name: string, label: string): true | undefined {
  return fields.checkbox(name, { label }) || undefined;
}

function unique(names: readonly string[] = []): FormOption[] {
  return nameOptions([...new Set(names)]);
}
