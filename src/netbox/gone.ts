import { addressRecordsByMachine, removalOf } from './insideLeftovers.ts';
import type { Matching } from './matching.ts';
import type { Change, GoneGuest, NetBoxPlan } from './plan.ts';
import { fieldOf, type PresentObjects, tagsOf, textOf } from './present.ts';
import { goneSlug, goneTag, goneTagFields } from './sharedObjects.ts';

const goneStatus = 'decommissioning';

/** Why a sweep changes a machine. */
export const goneReason = 'is gone from Proxmox';

/**
 * Virtual machines that we keep for guests that their cluster does not name any more. Before anything is done about one, ask the
 * cluster whether its number is free: a list leaves out what our token may not see.
 */
export function goneGuests(present: PresentObjects, matching: Matching): GoneGuest[] {
  const goneId = present.all('tag').find((tag) => textOf(tag, 'slug') === goneSlug)?.id;
  const addressRecords = addressRecordsByMachine(present);
  return present.all('vm').flatMap((vm): GoneGuest[] => {
    const guest = matching.goneGuest(vm);
    if (guest === null) return [];
    const status = String(fieldOf(vm, 'status'));
    const tags = tagsOf(vm);
    const isMarked = status === goneStatus && goneId !== undefined && tags.includes(goneId);
    const owner = { cluster: guest.cluster, subject: `vm:${guest.cluster}/${guest.vmid}` };
    const obstacles = (addressRecords.get(vm.id) ?? []).map((record) =>
      removalOf(record, owner, 'its guest is gone from Proxmox'),
    );
    return [{ id: vm.id, ...guest, label: textOf(vm, 'name'), status, tags, isMarked, obstacles }];
  });
}

/**
 * What is done about guests that are gone: marked at first, and those that were marked before deleted when that is wanted. The
 * changes stand in place of those of the plan that the guests are from.
 */
export function sweepPlan(gone: readonly GoneGuest[], deletes: boolean, plan: NetBoxPlan): NetBoxPlan {
  const changes = gone.flatMap((guest): Change[] => {
    const common = {
      kind: 'vm',
      key: `vm#${guest.id}`,
      id: guest.id,
      cluster: guest.cluster,
      subject: `vm:${guest.cluster}/${guest.vmid}`,
      label: guest.label,
      reason: goneReason,
    } as const;
    if (guest.isMarked) return deletes ? [{ ...common, action: 'remove', fields: [] }] : [];
    const tags = [...guest.tags, { ref: goneTag }];
    return [
      {
        ...common,
        action: 'update',
        fields: [
          {
            field: 'status',
            before: guest.status,
            after: goneStatus,
            afterText: goneStatus,
            isLate: false,
          },
          {
            field: 'tags',
            before: null,
            after: tags,
            afterText: `with ${goneTagFields.name}`,
            isLate: false,
          },
        ],
      },
    ];
  });
  const isTagNeeded = !plan.ids.has(goneTag) && changes.some(({ action }) => action === 'update');
  // Already when it is marked: people may delete it in NetBox then.
  const obstacles = gone.flatMap((guest) => guest.obstacles);
  return {
    ...plan,
    changes: [...(isTagNeeded ? [goneTagChange] : []), ...changes, ...obstacles],
    releases: [],
  };
}

const goneTagChange: Change = {
  action: 'create',
  kind: 'tag',
  key: goneTag,
  id: null,
  cluster: null,
  subject: null,
  label: goneTagFields.name,
  reason: 'is not in NetBox',
  fields: Object.entries(goneTagFields).map(([field, after]) => ({
    field,
    before: null,
    after,
    afterText: after,
    isLate: false,
  })),
};
