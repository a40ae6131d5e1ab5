import { Document, isMap, isPair, visit } from 'yaml';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { formatNameList } from '../../../base/format.ts';
import { compareNatural, joinSentences, plainText } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { maxDiffs, parseDiff } from '../../../contract/intent/diff.ts';
import type { GuestPayload } from '../../../contract/intent/guestPayload.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import { redactedConfig } from '../../../pve/guestDetail.ts';
import { hasCopySettings } from '../../collect/testCopies/copyMark.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { deviceFindings } from '../guest/deviceRules.ts';
import { fieldsOfSetting, mergeFields } from '../guest/documentFields.ts';
import { identityFieldOf } from '../guest/entryIdentity.ts';
import { defaultSettings } from '../guest/guestChanges.ts';
import { networkFindings } from '../guest/networkValidation.ts';
import { isInLine, maxConcurrentEntries } from '../plan/resolveEntry.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import type { GuestState } from '../probe/guestState.ts';
import { documentMessages } from './documentMessages.ts';
import { exportMembership, exportSections } from './exportHa.ts';

/** Writes existing guests as an intent document whose plan has no changes. */

/** Which guests to export. Default: all. */
export interface ExportSelection {
  readonly vmids?: readonly number[] | undefined;
  readonly pool?: string | undefined;
}

/** Proxmox maintains these itself. */
const internalKeys: ReadonlySet<string> = new Set(['lock', 'meta', 'parent', 'smbios1', 'vmgenid']);
const fieldOrder = [
  'name',
  'identity',
  'cores',
  'memory_mib',
  'swap',
  'onboot',
  'tags',
  'boot_order',
  'disks',
  'nics',
  'cloud_init',
] as const;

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
  await forEachBounded(selected, maxConcurrentEntries, async (guest) => {
    const { next } = await probe.guestState(guest.node, guest.kind, guest.vmid);
    if (selection.vmids !== undefined || !hasCopySettings(guest.vmid, next)) settings.set(guest, next);
  });
  const guests = selected.filter((guest) => settings.has(guest));
  const exported = guests.map((guest) => exportGuest(guest, settings.get(guest) ?? {}));
  const isWholeCluster = selection.vmids === undefined && selection.pool === undefined;
  const { sections, note } = exportSections(facts, isWholeCluster ? null : guests);
  const entries = exported.map(({ entry }) => ({ ...entry, ...exportMembership(facts, entry) }));
  const document = new Document({ version: 1, cluster, guests: entries, ...sections });
  const isComplete = !isWholeCluster || (await holdsPrivilege(api, '/vms', 'VM.Audit'));
  document.commentBefore = ` ${joinSentences(documentMessages.header({ cluster }), isComplete ? null : documentMessages.partial(), note)}`;
  for (const [index, { unmanaged }] of exported.entries()) {
    const node = document.getIn(['guests', index]);
    if (!isMap(node)) continue;
    node.spaceBefore = index > 0;
    if (unmanaged.length > 0)
      node.comment = ` ${documentMessages.notManaged({ keys: plainText(unmanaged.join(', '), 2_000) })}`;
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

function exportGuest(guest: GuestAddress, settings: GuestState['next']) {
  const { kind, vmid } = guest;
  const withDefaults = { ...defaultSettings[kind], ...settings };
  const visible = redactedConfig(withDefaults) ?? {};
  const parts: Partial<GuestPayload>[] = [{ identity: identityFieldOf(settings) }];
  const unmanaged: string[] = [];
  for (const [key, value] of Object.entries(withDefaults).sort(([a], [b]) => compareNatural(a, b))) {
    // Notes are free text, in which a secret cannot be recognized reliably.
    const fields = key === 'description' || visible[key] !== value ? null : fieldsOfSetting(kind, key, value);
    if (fields !== null && survivesPlanning(guest, fields, settings)) parts.push(fields);
    else if (!internalKeys.has(key)) unmanaged.push(key);
  }
  const fields = mergeFields(parts);
  return {
    entry: {
      op: 'ensure',
      kind,
      vmid,
      ...Object.fromEntries(fieldOrder.map((name) => [name, fields[name]])),
    },
    unmanaged,
  };
}

/** Older tools wrote values that a document does not accept, or would write differently. */
function survivesPlanning(
  { kind, vmid, node }: GuestAddress,
  fields: Partial<GuestPayload>,
  settings: GuestState['next'],
): boolean {
  const diff = parseDiff({ op: 'update', kind, payload: { ...fields, vmid, node } }, 0);
  if ('problem' in diff) return false;
  return (
    deviceFindings(diff).length === 0 &&
    networkFindings(diff).every(({ verdict }) => verdict !== 'blocked') &&
    isInLine(diff, settings)
  );
}
