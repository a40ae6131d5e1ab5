import { isRecord } from '../../../base/parseJson.ts';
import { plainText } from '../../../base/text.ts';
import type { ActualObjects } from '../../../netbox/actual.ts';
import { objectTypes } from '../../../netbox/kinds.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { dependentMessages } from '../netboxSyncMessages.ts';
import { queryChunks } from './queryChunks.ts';

/** Reads the NetBox objects that a deletion would cascade to. */

type OwnerKind = 'vm' | 'vmInterface' | 'deviceInterface' | 'ipAddress';

/** IDs of objects that may be deleted, by kind. */
export type DeletionCandidates = Readonly<Record<OwnerKind, readonly number[]>>;

/**
 * Objects that NetBox deletes with their owner. `relation` is the prefix of the fields that hold the owner's type and
 * ID.
 */
const dependentKinds: readonly {
  path: string;
  noun: string;
  relation: string;
  owners: readonly OwnerKind[];
}[] = [
  { path: '/ipam/services/', noun: dependentMessages.service(), relation: 'parent_object', owners: ['vm'] },
  {
    path: '/extras/journal-entries/',
    noun: dependentMessages.journalEntry(),
    relation: 'assigned_object',
    owners: ['vm', 'vmInterface', 'deviceInterface', 'ipAddress'],
  },
  {
    path: '/tenancy/contact-assignments/',
    noun: dependentMessages.contactAssignment(),
    relation: 'object',
    owners: ['vm', 'ipAddress'],
  },
  {
    path: '/dcim/inventory-items/',
    noun: dependentMessages.inventoryItem(),
    relation: 'component',
    owners: ['deviceInterface'],
  },
  { path: '/extras/image-attachments/', noun: dependentMessages.image(), relation: 'object', owners: ['vm'] },
  {
    path: '/ipam/fhrp-group-assignments/',
    noun: dependentMessages.fhrpGroupAssignment(),
    relation: 'interface',
    owners: ['vmInterface', 'deviceInterface'],
  },
  {
    path: '/vpn/tunnel-terminations/',
    noun: dependentMessages.tunnelTermination(),
    relation: 'termination',
    owners: ['vmInterface', 'deviceInterface'],
  },
  {
    path: '/vpn/l2vpn-terminations/',
    noun: dependentMessages.l2vpnTermination(),
    relation: 'assigned_object',
    owners: ['vmInterface', 'deviceInterface'],
  },
];

/** Reads the services, journal entries and other objects that deleting these objects would delete too. */
export async function readDependents(
  client: NetBoxClient,
  actual: ActualObjects,
  candidates: DeletionCandidates,
): Promise<void> {
  await Promise.all(
    dependentKinds.map(async ({ path, noun, relation, owners }) => {
      const type = `${relation}_type`;
      const id = `${relation}_id`;
      const ids = [...new Set(owners.flatMap((kind) => candidates[kind]))];
      try {
        const pages = await Promise.all(
          queryChunks(id, ids).map((chunk) =>
            client.list(path, [['fields', `id,display,${type},${id}`], ...chunk]),
          ),
        );
        // Check each row, because NetBox ignores unknown filters and IDs repeat across types.
        for (const row of new Map(
          pages
            .flat()
            .filter(isRecord)
            .map((candidate) => [candidate.id, candidate]),
        ).values()) {
          const kind = owners.find(
            (owner) => objectTypes[owner] === row[type] && candidates[owner].includes(Number(row[id])),
          );
          if (kind !== undefined)
            actual.addDependent(
              kind,
              Number(row[id]),
              `${noun} ${plainText(String(row.display ?? row.id), 80)}`,
            );
        }
      } catch (error) {
        if (!(error instanceof NetBoxRejectionError)) throw error;
        actual.unreadableDependents.add(noun);
      }
    }),
  );
}
