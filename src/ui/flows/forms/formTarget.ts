import { compareNatural, plainText } from '../../../base/text.ts';
import { noPool } from '../../../contract/operate/guest/setPool.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { isClustered } from '../../../domain/summary/fleetShape.ts';
import type { MembershipChoices } from '../../drafts/sharedFields.ts';
import type { Form } from '../../forms/form.ts';
import { checkPrivileges } from '../../operations/operationChecks.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, readAccessTo } from '../operations/clusterAccess.ts';

/** Loads a form. Resolves to `null` while its subject is not listed, and rejects with a user-facing error. */
export type FormLoader = (
  context: FlowContext,
  subject: string,
  presets: Readonly<Record<string, string>>,
) => Promise<Form<unknown> | null>;

/** The cluster that a form changes. */
export interface FormTarget {
  readonly context: FlowContext;
  readonly entry: ClusterEntry;
  readonly access: ClusterAccess;
  /** The display name of the cluster. */
  readonly cluster: string;
}

/** Returns the cluster of a record; `null` until the record and the cluster's guests are listed. */
export function formTarget(context: FlowContext, id: string): FormTarget | null {
  const { model } = context;
  const entry = model.entryOf(id);
  if (entry === undefined || model.record(id) === undefined || model.staleReason(entry.id) === 'neverLoaded')
    return null;
  return {
    context,
    entry,
    access: readAccessTo(context, entry),
    cluster: plainText(clusterDisplayName(model, entry), 60),
  };
}

/** Lists the pools and the HA groups that a new guest can join. */
export async function readMembershipChoices({
  context: { model },
  entry,
  access,
}: FormTarget): Promise<MembershipChoices> {
  const { ids } = model.index(entry.id);
  const guests = [...ids.guest].flatMap((id) => model.guest(id) ?? []);
  const guest = guests.find(({ status }) => status === 'running') ?? guests[0];
  // Only the server knows the empty pools, and it lists pools only for an existing guest.
  const listed =
    guest && (await access.active.intent.optionChoices(guest, 'set_pool', 'pool', {}).catch(() => undefined));
  const pools = [
    ...(listed?.choices.map(({ value }) => value) ?? []),
    ...guests.flatMap(({ pool }) => pool ?? []),
  ];
  const names = [...new Set(pools)].filter((pool) => pool !== noPool).sort(compareNatural);
  return {
    pools: names,
    // Such a token usually has no privileges outside its pool.
    defaultPool: entry.record.onlyMyGuests ? (guest?.pool ?? names[0]) : undefined,
    haGroups:
      isClustered(entry) && checkPrivileges('add_to_ha', entry.record) === null
        ? [...ids.group].flatMap((id) => model.group(id)?.name ?? [])
        : null,
  };
}
