import { DeletionPreviews } from './deletionPreview.ts';
import { addressRecordsByMachine, removalOf } from './insideLeftovers.ts';
import type { Matching } from './matching.ts';
import type { Change, GoneGuest, NetBoxPlan } from './plan.ts';
import { fieldOf, type PresentObjects, tagsOf, textOf } from './present.ts';
import { goneSlug, goneTag, goneTagFields } from './sharedObjects.ts';
import type { Remark } from './wanted.ts';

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
  const previews = new DeletionPreviews(present, matching);
  return present.all('vm').flatMap((vm): GoneGuest[] => {
    const gone = matching.subjects.gone(vm);
    const guest = { cluster: gone?.cluster ?? '', vmid: Number(gone?.name) };
    if (gone === null || !Number.isInteger(guest.vmid)) return [];
    const status = String(fieldOf(vm, 'status'));
    const tags = tagsOf(vm);
    const isMarked = status === goneStatus && goneId !== undefined && tags.includes(goneId);
    const owner = { cluster: guest.cluster, subject: `vm:${guest.cluster}/${guest.vmid}` };
    const obstacles = (addressRecords.get(vm.id) ?? []).map((record) =>
      removalOf(record, owner, 'its guest is gone from Proxmox'),
    );
    const label = textOf(vm, 'name');
    const { isReplaced } = gone;
    return [
      {
        id: vm.id,
        ...guest,
        label,
        status,
        tags,
        isMarked,
        obstacles,
        isReplaced,
        deletion: previews.of(vm),
      },
    ];
  });
}

/** Names the devices of nodes that have left their cluster. The hardware may still exist, so no sweep touches them. */
export function goneNodes(present: PresentObjects, matching: Matching): Remark[] {
  return present.all('device').flatMap((device): Remark[] => {
    const gone = matching.subjects.gone(device);
    if (gone === null || fieldOf(device, 'cluster') === null) return [];
    const why = gone.isReplaced ? `was replaced by another device for the node ${gone.name}` : goneReason;
    return [
      {
        cluster: gone.cluster,
        label: textOf(device, 'name'),
        text: `${why}. Delete device ${device.id} in NetBox or remove it from the cluster`,
      },
    ];
  });
}

/**
 * What is done about guests that are gone: marked at first, and those that were marked before deleted when that is wanted. The
 * changes stand in place of those of the plan that the guests are from.
 */
export function sweepPlan(gone: readonly GoneGuest[], deletes: boolean, plan: NetBoxPlan): NetBoxPlan {
  const due = gone.filter(({ isMarked }) => deletes && isMarked);
  const deleted = due.filter(({ deletion }) => deletion.refusal === null);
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
    if (guest.isMarked) {
      if (!deleted.includes(guest)) return [];
      const unassignments = guest.deletion.keeps.map((address) => unassignment(address, common));
      return [
        ...unassignments,
        { ...common, action: 'remove', fields: [], requires: unassignments.map(({ key }) => key) },
      ];
    }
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
    releases: deleted.flatMap(({ deletion }) => deletion.releases),
    problems: [
      ...plan.problems,
      ...due.flatMap(({ cluster, label, deletion: { refusal } }) =>
        refusal === null ? [] : [{ cluster, label, text: refusal }],
      ),
    ],
  };
}

function unassignment(
  { id, address }: GoneGuest['deletion']['keeps'][number],
  { cluster, subject, label }: Pick<Change, 'cluster' | 'subject' | 'label'>,
): Change {
  return {
    action: 'update',
    kind: 'ipAddress',
    key: `ipAddress#${id}`,
    id,
    cluster,
    subject,
    label: address,
    reason: 'has user data, and stays when its VM is deleted',
    fields: ['assigned_object_type', 'assigned_object_id'].map((field) => ({
      field,
      before: label,
      after: null,
      afterText: 'nothing',
      isLate: false,
    })),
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
