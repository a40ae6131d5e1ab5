import { type ActualObject, type ActualObjects, fieldOf, textOf } from '../actual.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import type { NetBoxKind } from '../kinds.ts';
import type { Matching } from '../matching/matching.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import type { Change } from './plan.ts';

/** Finds the NetBox plugin's records whose Proxmox objects no longer exist. */

/** The plugin records that can become stale, with their name field and owner field. */
const recordKinds = {
  snapshot: { name: 'name', ownerField: 'virtual_machine' },
  backup: { name: 'volume_id', ownerField: 'virtual_machine' },
  replication: { name: 'replication_id', ownerField: 'endpoint' },
  backupJob: { name: 'job_id', ownerField: 'endpoint' },
} as const satisfies Partial<Record<NetBoxKind, unknown>>;

/**
 * Returns changes for plugin records whose Proxmox objects no longer exist, provided that the Proxmox list was read
 * completely. Records are marked as stale, as the plugin does. Backups have no status and are removed.
 */
export function findStaleRecords(
  desired: DesiredObjects,
  actual: ActualObjects,
  matching: Matching,
): Change[] {
  const clusters = desired.listByKind('pluginCluster');
  const ownerOf = (kind: keyof typeof recordKinds, object: ActualObject): DesiredObject | undefined => {
    const id = fieldOf(object, recordKinds[kind].ownerField);
    if (recordKinds[kind].ownerField === 'endpoint')
      return clusters.find(({ fields }) => fields.endpoint?.value === id);
    const vm = desired.get(matching.keyOf('vm', Number(id)) ?? '');
    return kind === 'snapshot'
      ? desired.get(`vmState:${vm?.sourceInfo?.id}`)
      : clusters.find(({ cluster }) => cluster === vm?.cluster);
  };
  return (Object.keys(recordKinds) as (keyof typeof recordKinds)[]).flatMap((kind) =>
    actual.all(kind).flatMap((object): Change[] => {
      if (matching.keyOf(kind, object.id) !== null || fieldOf(object, 'status') === 'stale') return [];
      const owner = ownerOf(kind, object);
      if (owner?.completeKinds.includes(kind) !== true) return [];
      const isRemoved = kind === 'backup';
      return [
        {
          action: isRemoved ? 'remove' : 'update',
          kind,
          key: `${kind}#${object.id}`,
          id: object.id,
          cluster: owner.cluster,
          subject: desired.subjectOf(owner.key),
          label: textOf(object, recordKinds[kind].name),
          reason: netboxChangeMessages.deletedInProxmox(),
          fields: isRemoved
            ? []
            : [{ field: 'status', before: 'active', after: 'stale', afterText: 'stale', isDeferred: false }],
        },
      ];
    }),
  );
}
