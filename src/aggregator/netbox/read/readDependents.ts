import { isRecord } from '../../../base/parseJson.ts';
import { plainText } from '../../../base/text.ts';
import { type ActualObjects, toWritableValue } from '../../../netbox/actual.ts';
import { isSyncTag } from '../../../netbox/desired/sharedObjects.ts';
import { objectTypes } from '../../../netbox/kinds.ts';
import { isBlank } from '../../../netbox/reconcile/ownership.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { dependentMessages } from '../netboxSyncMessages.ts';
import { queryChunks } from './queryChunks.ts';

/** Reads the NetBox objects that a deletion would delete or unlink. */

type OwnerKind = 'vm' | 'disk' | 'vmInterface' | 'deviceInterface' | 'ipAddress';
type Row = Readonly<Record<string, unknown>>;

/** IDs of objects that may be deleted, by kind. */
export type DeletionCandidates = Readonly<Record<OwnerKind, readonly number[]>>;

/** How a dependent object refers to its owner. */
interface Reference {
  readonly filter: string;
  /** The field that holds the owner's ID, or a list of IDs. */
  readonly idField: string;
  /** The field that holds the owner's type, if there can be several. */
  readonly typeField?: string;
  readonly owners: readonly OwnerKind[];
}

interface DependentKind extends Reference {
  readonly path: string;
  readonly noun: string;
  /** For a kind that the sync creates too: the fields that only a user fills. */
  readonly userFields?: readonly string[];
}

function generic(prefix: string, ...owners: OwnerKind[]): Reference {
  return { filter: `${prefix}_id`, idField: `${prefix}_id`, typeField: `${prefix}_type`, owners };
}

function direct(idField: string, owner: OwnerKind, filter = `${idField}_id`): Reference {
  return { filter, idField, owners: [owner] };
}

function dependentKind(path: string, noun: string, ...references: Reference[]): DependentKind[] {
  return references.map((reference) => ({ path, noun, ...reference }));
}

const nicKinds = ['vmInterface', 'deviceInterface'] as const;

const dependentKinds: readonly DependentKind[] = [
  dependentKind(
    '/ipam/services/',
    dependentMessages.service(),
    generic('parent_object', 'vm'),
    direct('ipaddresses', 'ipAddress', 'ip_address_id'),
  ),
  dependentKind(
    '/extras/journal-entries/',
    dependentMessages.journalEntry(),
    generic('assigned_object', 'vm', 'disk', 'ipAddress', ...nicKinds),
  ),
  dependentKind(
    '/tenancy/contact-assignments/',
    dependentMessages.contactAssignment(),
    generic('object', 'vm', 'ipAddress'),
  ),
  dependentKind(
    '/dcim/inventory-items/',
    dependentMessages.inventoryItem(),
    generic('component', 'deviceInterface'),
  ),
  dependentKind('/extras/image-attachments/', dependentMessages.image(), generic('object', 'vm')),
  dependentKind(
    '/ipam/fhrp-group-assignments/',
    dependentMessages.fhrpGroupAssignment(),
    generic('interface', ...nicKinds),
  ),
  dependentKind(
    '/vpn/tunnel-terminations/',
    dependentMessages.tunnelTermination(),
    generic('termination', ...nicKinds),
    direct('outside_ip', 'ipAddress'),
  ),
  dependentKind(
    '/vpn/l2vpn-terminations/',
    dependentMessages.l2vpnTermination(),
    generic('assigned_object', ...nicKinds),
  ),
  dependentKind(
    '/circuits/virtual-circuit-terminations/',
    dependentMessages.circuitTermination(),
    direct('interface', 'deviceInterface'),
  ),
  dependentKind('/dcim/devices/', dependentMessages.outOfBandAddress(), direct('oob_ip', 'ipAddress')),
  {
    path: '/dcim/mac-addresses/',
    noun: dependentMessages.macAddress(),
    ...generic('assigned_object', 'vmInterface'),
    userFields: ['description', 'comments', 'owner', 'tags'],
  },
].flat();

/**
 * Reads the services, journal entries and other objects that deleting these objects would delete or unlink. A kind
 * that the token cannot list is recorded on each object that could have one.
 */
export async function readDependents(
  client: NetBoxClient,
  actual: ActualObjects,
  candidates: DeletionCandidates,
): Promise<void> {
  await Promise.all(
    dependentKinds.map(async ({ path, noun, filter, idField, typeField, owners, userFields }) => {
      const ids = [...new Set(owners.flatMap((kind) => candidates[kind]))];
      const fields = ['id', 'display', idField, typeField ?? [], userFields ?? []].flat().join();
      try {
        const pages = await Promise.all(
          queryChunks(filter, ids).map((chunk) => client.list(path, [['fields', fields], ...chunk])),
        );
        const rows = new Map(
          pages
            .flat()
            .filter(isRecord)
            .map((row) => [row.id, row]),
        );
        for (const row of rows.values()) {
          if (userFields?.some((field) => hasUserValue(row, field)) === false) continue;
          // Check each row, because NetBox ignores unknown filters and IDs repeat across types.
          const kind = owners.find(
            (owner) => typeField === undefined || objectTypes[owner] === row[typeField],
          );
          for (const id of [toWritableValue(row[idField])].flat().map(Number))
            if (kind !== undefined && candidates[kind].includes(id))
              actual.addDependent(kind, id, `${noun} ${plainText(String(row.display ?? row.id), 80)}`);
        }
      } catch (error) {
        if (!(error instanceof NetBoxRejectionError)) throw error;
        for (const kind of owners) for (const id of candidates[kind]) actual.addUnlistedKind(kind, id, noun);
      }
    }),
  );
}

function hasUserValue(row: Row, field: string): boolean {
  return [row[field]]
    .flat()
    .some((value) => !isBlank(value) && !(isRecord(value) && isSyncTag(String(value.slug))));
}
