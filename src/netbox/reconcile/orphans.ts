import { type ActualObjects, fieldOf, tagsOf, textOf } from '../actual.ts';
import type { SyncFinding } from '../desired/desired.ts';
import { orphanSlug, orphanTag, orphanTagFields } from '../desired/sharedObjects.ts';
import type { Matching } from '../matching/matching.ts';
import { netboxChangeMessages } from '../netboxChangeMessages.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { DeletionPreviews } from './deletionPreview.ts';
import { addressRecordsByVm, removalOf } from './obsoleteAgentRecords.ts';
import type { Change, NetBoxPlan, OrphanedVm } from './plan.ts';

/** Finds, marks and deletes the NetBox VMs whose guests no longer exist in Proxmox. */

const orphanStatus = 'decommissioning';

/**
 * Returns the synced VMs whose guests are missing from their cluster's list. That list omits guests that the token
 * cannot see, so callers must confirm that the VMID is free before acting.
 */
export function findOrphanedVms(actual: ActualObjects, matching: Matching): OrphanedVm[] {
  const orphanTagId = actual.all('tag').find((tag) => textOf(tag, 'slug') === orphanSlug)?.id;
  const addressRecords = addressRecordsByVm(actual);
  const previews = new DeletionPreviews(actual, matching);
  return actual.all('vm').flatMap((vm): OrphanedVm[] => {
    const orphanInfo = matching.objectMatches.orphanInfo(vm);
    const guest = { cluster: orphanInfo?.cluster ?? '', vmid: Number(orphanInfo?.name) };
    if (orphanInfo === null || !Number.isInteger(guest.vmid)) return [];
    const status = String(fieldOf(vm, 'status'));
    const tags = tagsOf(vm);
    const isMarked = status === orphanStatus && orphanTagId !== undefined && tags.includes(orphanTagId);
    const owner = { cluster: guest.cluster, subject: `vm:${guest.cluster}/${guest.vmid}` };
    const blockingRecords = (addressRecords.get(vm.id) ?? []).map((record) =>
      removalOf(record, owner, netboxChangeMessages.guestDeleted()),
    );
    const label = textOf(vm, 'name');
    const { isReplaced } = orphanInfo;
    return [
      {
        id: vm.id,
        ...guest,
        label,
        status,
        tags,
        isMarked,
        blockingRecords,
        isReplaced,
        deletion: previews.forVm(vm),
      },
    ];
  });
}

/**
 * Reports the devices of nodes that have left their cluster. The hardware may still exist, so a sweep never changes
 * them.
 */
export function reportOrphanedDevices(actual: ActualObjects, matching: Matching): SyncFinding[] {
  return actual.all('device').flatMap((device): SyncFinding[] => {
    const orphanInfo = matching.objectMatches.orphanInfo(device);
    if (orphanInfo === null || fieldOf(device, 'cluster') === null) return [];
    const message = orphanInfo.isReplaced
      ? netboxFindingMessages.deviceReplaced.message({ node: orphanInfo.name, id: device.id })
      : netboxFindingMessages.nodeRemoved.message({ id: device.id });
    return [
      {
        cluster: orphanInfo.cluster,
        label: textOf(device, 'name'),
        ...message,
      },
    ];
  });
}

/**
 * Returns a plan that marks orphaned VMs and, if requested, deletes those that were already marked. Its changes
 * replace those of the given plan.
 */
export function sweepPlan(
  orphans: readonly OrphanedVm[],
  shouldDelete: boolean,
  plan: NetBoxPlan,
): NetBoxPlan {
  const marked = orphans.filter(({ isMarked }) => shouldDelete && isMarked);
  const deleted = marked.filter(({ deletion }) => deletion.blockedReason === null);
  const changes = orphans.flatMap((guest): Change[] => {
    const common = {
      kind: 'vm',
      key: `vm#${guest.id}`,
      id: guest.id,
      cluster: guest.cluster,
      subject: `vm:${guest.cluster}/${guest.vmid}`,
      label: guest.label,
      reason: netboxChangeMessages.deletedInProxmox(),
      isSweep: true,
    } as const;
    if (guest.isMarked) {
      if (!deleted.includes(guest)) return [];
      const unassignments = guest.deletion.keptAddresses.map((address) =>
        unassignAddressChange(address, common),
      );
      return [
        ...unassignments,
        { ...common, action: 'remove', fields: [], prerequisiteKeys: unassignments.map(({ key }) => key) },
      ];
    }
    const tags = [...guest.tags, { ref: orphanTag }];
    return [
      {
        ...common,
        action: 'update',
        fields: [
          {
            field: 'status',
            before: guest.status,
            after: orphanStatus,
            afterText: orphanStatus,
            isDeferred: false,
          },
          {
            field: 'tags',
            before: null,
            after: tags,
            afterText: netboxChangeMessages.tagAdded({ tag: orphanTagFields.name }),
            isDeferred: false,
          },
        ],
      },
    ];
  });
  const isTagNeeded = !plan.ids.has(orphanTag) && changes.some(({ action }) => action === 'update');
  // Blocking records are removed as soon as the VM is marked, so that a user can delete it in NetBox.
  const blockingRecords = orphans.flatMap((guest) => guest.blockingRecords);
  return {
    ...plan,
    changes: [...(isTagNeeded ? [orphanTagChange] : []), ...changes, ...blockingRecords],
    primaryIpsToClear: deleted.flatMap(({ deletion }) => deletion.primaryIpsToClear),
    problems: [
      ...plan.problems,
      ...marked.flatMap(({ cluster, label, deletion: { blockedReason } }) =>
        blockedReason === null ? [] : [{ cluster, label, ...blockedReason }],
      ),
    ],
  };
}

function unassignAddressChange(
  { id, address }: OrphanedVm['deletion']['keptAddresses'][number],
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
    reason: netboxChangeMessages.addressPreserved(),
    fields: ['assigned_object_type', 'assigned_object_id'].map((field) => ({
      field,
      before: label,
      after: null,
      afterText: netboxChangeMessages.noValue(),
      isDeferred: false,
    })),
  };
}

const orphanTagChange: Change = {
  action: 'create',
  kind: 'tag',
  key: orphanTag,
  id: null,
  cluster: null,
  subject: null,
  label: orphanTagFields.name,
  reason: netboxChangeMessages.notInNetBox(),
  fields: Object.entries(orphanTagFields).map(([field, after]) => ({
    field,
    before: null,
    after,
    afterText: after,
    isDeferred: false,
  })),
};
