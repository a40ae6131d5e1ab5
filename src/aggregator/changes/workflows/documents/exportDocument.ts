import { Document, isMap, isPair, visit } from 'yaml';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { formatNameList } from '../../../../base/format.ts';
import { joinSentences, plainText } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { maxDiffs } from '../../../../contract/intent/diff.ts';
import { holdsPrivilege } from '../../../../pve/api/holdsPrivilege.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { hasCopySettings } from '../../../collect/testCopies/copyMark.ts';
import { maxConcurrentEntries } from '../../checks/documentEntries/resolveEntry.ts';
import { configSettings, toBaseline } from '../../checks/settings/baseline.ts';
import { readIdentityField } from '../../checks/settings/entryIdentity.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { membershipSettings } from './addedMembership.ts';
import { documentMessages } from './documentMessages.ts';
import { exportGuest } from './exportGuest.ts';
import { exportMembership, exportSections, unexportedHaSettings } from './exportHa.ts';

/** Writes existing guests as an intent document whose plan has no changes. */

/** Which guests to export. Default: all. */
export interface ExportSelection {
  readonly vmids?: readonly number[] | undefined;
  readonly pool?: string | undefined;
  /** Whether to write complete entries, which clients before 0.6.0 cannot read. */
  readonly isComplete?: boolean;
  /** Whether entries get all options and, unless they are complete, a `baseline`. Clients before 0.7.0 cannot read them. */
  readonly hasBaseline?: boolean;
}

/** Returns the document in YAML, with test copies only if they are named. Rejects with `HttpFailure` or `ChangeRejectedError` rather than omit a guest. */
export async function exportDocument(
  api: ClusterApi,
  cluster: string,
  selection: ExportSelection,
): Promise<string> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const selected = selectGuests(facts, cluster, selection);
  const settings = new Map<GuestAddress, GuestState['next']>();
  const rawKeys = new Map<GuestAddress, string[]>();
  const identities = new Map<GuestAddress, string>();
  await forEachBounded(selected, maxConcurrentEntries, async (guest) => {
    const { next } = await probe.guestState(guest.node, guest.kind, guest.vmid);
    if (selection.vmids !== undefined || !hasCopySettings(guest.vmid, next)) settings.set(guest, next);
    rawKeys.set(guest, await rawContainerKeys(probe, guest));
    identities.set(guest, await readIdentityField(probe, guest.vmid, next));
  });
  const guests = selected.filter((guest) => settings.has(guest));
  const { isComplete = false } = selection;
  const hasAllOptions = isComplete || selection.hasBaseline === true;
  const seesPools = hasAllOptions && (await probe.holdsPrivilege('/pool', 'Pool.Audit'));
  const exported = guests.map((guest) => {
    const { kind, vmid } = guest;
    const config = settings.get(guest) ?? {};
    const { fields, unmanaged } = exportGuest(guest, config, hasAllOptions, selection.hasBaseline);
    const entry = {
      op: 'ensure',
      kind,
      vmid,
      ...fields,
      identity: identities.get(guest),
      ...exportMembership(facts, guest),
    };
    const raw = rawKeys.get(guest) ?? [];
    if (!hasAllOptions) return { entry, omitted: [...unmanaged, ...raw] };
    unmanaged.push(
      ...unexportedHaSettings(facts, guest),
      ...(seesPools || entry.pool !== undefined ? [] : ['pool']),
    );
    const scope = isComplete
      ? { complete: true }
      : {
          baseline: toBaseline(
            [...configSettings(kind, config), ...membershipSettings(facts, guest)],
            unmanaged,
          ),
        };
    return { entry: { ...entry, ...scope, ...(unmanaged.length > 0 && { unmanaged }) }, omitted: raw };
  });
  const isWholeCluster = selection.vmids === undefined && selection.pool === undefined;
  const { sections, note } = exportSections(facts, isWholeCluster ? null : guests);
  const entries = exported.map(({ entry }) => entry);
  const document = new Document({ version: 1, cluster, guests: entries, ...sections });
  const header = isComplete ? documentMessages.completeHeader : documentMessages.header;
  const seesAllGuests = !isWholeCluster || (await holdsPrivilege(api, '/vms', 'VM.Audit'));
  document.commentBefore = ` ${joinSentences(header({ cluster }), seesAllGuests ? null : documentMessages.partial(), note)}`;
  for (const [index, { omitted }] of exported.entries()) {
    const node = document.getIn(['guests', index]);
    if (!isMap(node)) continue;
    node.spaceBefore = index > 0;
    if (omitted.length > 0)
      node.comment = ` ${documentMessages.notManaged({ keys: plainText(omitted.join(', '), 2_000) })}`;
  }
  // A device or a list of words takes one line.
  visit(document, {
    Collection(_key, node, path) {
      const isNodeList = path.some((parent) => isPair(parent) && String(parent.key) === 'nodes');
      node.flow = isNodeList || (isMap(node) ? node.has('key') : !node.items.some(isMap));
    },
  });
  return document.toString({ lineWidth: 0 });
}

function selectGuests(
  facts: ClusterFacts,
  cluster: string,
  { vmids, pool }: ExportSelection,
): GuestAddress[] {
  const missing = vmids?.filter((vmid) => !facts.guests.has(vmid)) ?? [];
  if (missing.length > 0)
    throw new ChangeRejectedError(
      404,
      'guest_missing',
      documentMessages.guestsMissing({ cluster, vmids: formatNameList(missing.map(String), 10) }),
    );
  const selected = new Set(vmids ?? facts.guests.keys());
  const guests = [...facts.guests.values()]
    .filter((guest) => selected.has(guest.vmid) && (pool ?? guest.pool) === guest.pool)
    .sort((a, b) => a.vmid - b.vmid);
  if (pool !== undefined && guests.length === 0)
    throw new ChangeRejectedError(404, 'pool_empty', documentMessages.poolEmpty({ cluster, pool }));
  if (guests.length > maxDiffs)
    throw new ChangeRejectedError(
      409,
      'too_many_guests',
      documentMessages.tooMany({ max: maxDiffs, count: guests.length }),
    );
  return guests.map((guest) => {
    const { node, kind, vmid } = guest;
    if (node === null || facts.nodes.some(({ name, online }) => name === node && online === false))
      throw new ChangeRejectedError(
        409,
        'node_offline',
        documentMessages.nodeOffline({ guest: guestLabel(guest) }),
      );
    return { node, kind, vmid };
  });
}

/** Returns the keys of a container's raw LXC settings, which Proxmox omits from the pending configuration. */
async function rawContainerKeys(probe: ClusterProbe, { node, kind, vmid }: GuestAddress): Promise<string[]> {
  if (kind !== 'lxc') return [];
  const lines: unknown = Reflect.get(Object(await probe.rawGuestConfig(node, kind, vmid, false)), 'lxc');
  return Array.isArray(lines)
    ? [...new Set(lines.flatMap((line: unknown) => (Array.isArray(line) ? String(line[0]) : [])))]
    : [];
}
