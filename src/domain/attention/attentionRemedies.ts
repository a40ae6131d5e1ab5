import type { AttentionItem, AttentionKind } from '../../contract/attentionRoutes.ts';
import { defaultBackupSchedule } from '../../contract/operate/guest/backupJobs.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { guestKinds } from '../alarms/kinds/guestKinds.ts';
import { type RemedyDeclaration, remedy } from '../alarms/kinds/kindDefinition.ts';
import { backupJobButtons, withStorageAdvice } from '../alarms/rules/backupJobButtons.ts';
import { failedNodes } from '../alarms/rules/failedNodes.ts';
import { proposeJobStorage, writesToSystemDisk } from '../alarms/rules/jobStorage.ts';
import { lostGuestButtons } from '../alarms/rules/lostGuestAlarms.ts';
import { recoverGuestsButton } from '../alarms/rules/recoverGuestsButton.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import { defaultStorage } from '../model/systemDisk.ts';
import { nameText } from '../text/labels.ts';
import {
  commandButtons,
  freeSpaceButton,
  operationButton,
  presetButton,
  retentionButton,
  withFollowUp,
} from '../text/operationButtons.ts';
import { attentionRemedyMessages as messages } from './attentionMessages.ts';

/** The remedy of each kind of attention item. */

/** The way to fix an item. `instruction` says what to do there, unless the label says it. */
export interface AttentionFix {
  /** The best first. */
  readonly buttons: readonly ActionButton[];
  readonly instruction?: string;
}

interface ItemContext {
  readonly model: FleetModel;
  readonly clusterId: string;
  readonly item: Pick<AttentionItem, 'id' | 'kind' | 'nodes' | 'vmids' | 'storage' | 'query' | 'command'>;
  /** The IDs of the item's guests. */
  readonly ids: readonly string[];
}

interface AttentionRemedy extends RemedyDeclaration {
  offer(context: ItemContext): AttentionFix;
}

const only = (button: ActionButton): AttentionFix => ({ buttons: [button] });

const backupJobsButton = (id: string): ActionButton => ({
  label: messages.editJobs(),
  action: { kind: 'openInProxmox', id, page: 'backupJobs' },
});

const showBackups = ({ clusterId, ids: [first, second] }: ItemContext): AttentionFix =>
  only({
    label: messages.showBackups(),
    action: { kind: 'open', id: second === undefined ? (first ?? clusterId) : clusterId, tab: 'backups' },
  });

/** Proposes only a storage that has no job yet, because a job's storage may be the one that shares their hardware. */
function secondJobButton({ model, clusterId, ids, item: { vmids } }: ItemContext): ActionButton {
  const used = model.cluster(clusterId)?.backups?.jobs?.map(({ storage }) => storage ?? defaultStorage);
  const proposal = used && proposeJobStorage(model, clusterId, vmids, used);
  const button =
    proposal?.vmids.length === ids.length
      ? presetButton('create_backup_job', ids, { storage: proposal.storage, schedule: defaultBackupSchedule })
      : operationButton('create_backup_job', ids);
  return withFollowUp(button, 'backup');
}

function snapshotsButton({ clusterId, ids, item: { query } }: ItemContext): ActionButton {
  return ids.length === 1 || query === null
    ? { label: messages.showSnapshots(), action: { kind: 'open', id: ids[0] ?? clusterId, tab: 'snapshots' } }
    : { label: messages.showGuests(), action: { kind: 'guests', id: clusterId, query } };
}

export const attentionRemedies: Readonly<Record<AttentionKind, AttentionRemedy>> = {
  guestsLost: {
    ...guestKinds.guestsLost.remedy,
    offer: ({ clusterId }) => ({ buttons: lostGuestButtons(clusterId) }),
  },
  emptyHost: {
    ...remedy.operation('Recover the guests from their backups.'),
    offer: ({ clusterId: id }) => ({
      buttons: [{ ...recoverGuestsButton(id), action: { kind: 'recoverFromBackups', id } }],
    }),
  },
  storageFilling: {
    ...remedy.operation(
      'Delete unused volumes and old snapshots. Otherwise move disks, or extend the storage.',
    ),
    offer: storageFix,
  },
  jobKeepsAll: {
    ...remedy.operation('Set a retention for the job.'),
    offer: ({ clusterId, item: { id } }) => ({
      buttons: [retentionButton(clusterId, id.slice(id.indexOf(':') + 1)), backupJobsButton(clusterId)],
    }),
  },
  noBackup: {
    ...remedy.operation('Back up the guests, and add them to a backup job.'),
    offer({ model, clusterId, item, ids }) {
      const { jobs, uncoveredVmids = [] } = model.cluster(clusterId)?.backups ?? {};
      const vmids = uncoveredVmids.filter((vmid) => item.vmids.includes(vmid));
      const jobButtons = backupJobButtons(model, clusterId, jobs ?? [], vmids);
      return {
        buttons: [operationButton('backup', ids), ...jobButtons],
        ...(vmids.length > 0 && { instruction: withStorageAdvice(messages.addToJob(), jobButtons) }),
      };
    },
  },
  backupOnSameHardware: {
    ...remedy.operation('Add a backup job that writes to other hardware.'),
    offer: (context) => ({ buttons: [secondJobButton(context), backupJobsButton(context.clusterId)] }),
  },
  survivingDisks: {
    ...remedy.step(
      'Attach the disk to the guest as `root`, and then rename it. Delete it if it is not needed.',
    ),
    offer: ({ clusterId: id }) => ({
      buttons: [{ label: messages.showStorages(), action: { kind: 'open', id, tab: 'storage' } }],
      instruction: messages.attachSurvivor(),
    }),
  },
  misnamedDisks: {
    ...remedy.operation('Rename the disk with the command for `root`, or move it to another storage.'),
    offer({ model, clusterId, ids, item: { command = null } }) {
      const nodeId = model.nodeId(clusterId, model.guest(ids[0] ?? '')?.node ?? '');
      return {
        buttons: [
          ...commandButtons(nodeId, command, messages.renameDisks(), messages.renameAdvice()),
          operationButton('move_disk', ids),
        ],
        ...(command === null && { instruction: messages.moveMisnamed() }),
      };
    },
  },
  stoppedCopies: {
    ...remedy.operation('Enable the backup job that made the copy. Restore a sync job on its backup server.'),
    offer(context) {
      const { model, clusterId, ids } = context;
      const enable = ids.flatMap((id) => {
        const guest = model.guest(id);
        const job = model
          .cluster(clusterId)
          ?.backups?.jobs?.find((each) => each.id === guest?.backup?.stoppedJob);
        if (!guest || !job || writesToSystemDisk(model, clusterId, job.storage, guest.vmid)) return [];
        return presetButton('enable_backup_job', [id], { job: job.id });
      });
      return { buttons: [...enable.slice(0, 1), ...showBackups(context).buttons] };
    },
  },
  failureTolerance: {
    ...remedy.step('Open What If, which offers a fix for each guest.'),
    offer: ({ clusterId: id }) => only({ label: messages.showFixes(), action: { kind: 'whatIf', id } }),
  },
  rebootPending: {
    ...remedy.operation(
      'Reboot the nodes. In a cluster, a rolling reboot drains each node, and brings its guests back.',
    ),
    offer: ({ model, clusterId, item }) => only(rebootButton(model, clusterId, item.nodes)),
  },
  backupLocationUnknown: {
    ...remedy.operation(
      'Add a backup job that writes to other hardware, or declare where the backups are in the location settings.',
    ),
    offer: (context) => ({ buttons: [secondJobButton(context), ...showBackups(context).buttons] }),
  },
  unsavedDisks: {
    ...remedy.operation('Back up the guests.'),
    offer: ({ ids }) => only(presetButton('backup', ids, { at_limit: 'exceed' })),
  },
  excludedDisks: {
    ...remedy.operation("Include the disk in backups, in the guest's hardware form."),
    offer: ({ ids }) => ({
      buttons: [
        {
          label: messages.editHardware(),
          action: { kind: 'editGuest', setting: 'disk', ids: ids.slice(0, 1) },
        },
      ],
      instruction: ids.length > 1 ? messages.oneAtATime() : '',
    }),
  },
  testCopies: {
    ...remedy.step("Approve the request for the copy's deletion."),
    offer: ({ clusterId, ids: [id = clusterId] }) =>
      only({ label: messages.showRequest(), action: { kind: 'request', id } }),
  },
  expiredSnapshots: {
    ...remedy.operation('Delete the snapshots.'),
    offer: (context) => ({
      buttons: [
        presetButton('delete_snapshot', context.ids, {
          name: context.item.id.slice(context.item.id.indexOf(':') + 1),
        }),
        snapshotsButton(context),
      ],
    }),
  },
  oldSnapshots: {
    ...remedy.operation('Delete the snapshots that are no longer needed.'),
    // Several guests rarely have a snapshot of the same name.
    offer: (context) => ({
      buttons: [
        ...(context.ids.length === 1 ? [operationButton('delete_snapshot', context.ids)] : []),
        snapshotsButton(context),
      ],
    }),
  },
};

/** Returns the fix of an item, or the page of Proxbox or Proxmox on which the user makes it. */
export function attentionFix(
  model: FleetModel,
  { id }: ClusterEntry,
  item: ItemContext['item'],
): AttentionFix {
  if (item.kind === 'unknown') return only({ label: messages.showCluster(), action: { kind: 'open', id } });
  const ids = item.vmids.slice(0, 1_000).map((vmid) => model.guestId(id, vmid));
  return attentionRemedies[item.kind].offer({ model, clusterId: id, item, ids });
}

function storageFix({ model, clusterId, item: { storage, nodes } }: ItemContext): AttentionFix {
  const id = [...model.index(clusterId).ids.storage].find((storageId) => {
    const record = model.storage(storageId);
    return record?.name === storage && record.node === (nodes[0] ?? null);
  });
  // A backup server's datastore has no record.
  return id === undefined
    ? {
        ...only({ label: messages.showBackups(), action: { kind: 'open', id: clusterId, tab: 'backups' } }),
        instruction: messages.pruneDatastore(),
      }
    : {
        buttons: [
          freeSpaceButton(id),
          { label: messages.showStorage(), action: { kind: 'open', id, tab: 'storage' } },
        ],
      };
}

/** Offers to reboot a single host, or the nodes of a cluster one after another, with the HA master last. */
export function rebootButton(model: FleetModel, clusterId: string, nodes: readonly string[]): ActionButton {
  const [first = ''] = nodes;
  const label =
    nodes.length === 1
      ? messages.reboot({ node: nameText(first) })
      : messages.rebootNodes({ count: nodes.length });
  if (model.index(clusterId).ids.node.size < 2)
    return { ...operationButton('reboot_node', [model.nodeId(clusterId, first)]), label };
  if (failedNodes(model, clusterId).length > 0)
    return { label: messages.showUpdates(), action: { kind: 'updates', id: clusterId } };
  const master = model.cluster(clusterId)?.master.node;
  const ordered = nodes.toSorted((a, b) => Number(a === master) - Number(b === master));
  return { label, action: { kind: 'rollingReboot', id: clusterId, nodes: ordered } };
}
