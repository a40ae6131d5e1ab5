import type { AttentionItem } from '../../contract/attentionRoutes.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { nameText } from '../../domain/text/labels.ts';
import { drainButton, operationButton } from '../../domain/text/operationButtons.ts';
import { attentionListMessages as messages } from './attentionListMessages.ts';

/** The way to fix an item. `instruction` says what to do there, unless the label says it. */
export interface AttentionStep extends ActionButton {
  readonly instruction?: string;
}

/** Returns the fix of an item, or the page of Proxbox or Proxmox on which the user makes it. */
export function attentionStep(model: FleetModel, { id }: ClusterEntry, item: AttentionItem): AttentionStep {
  const { kind, nodes, vmids, query } = item;
  const ids = vmids.slice(0, 1_000).map((vmid) => model.guestId(id, vmid));
  const [firstId = id] = ids;
  const backupJobs = (instruction: string): AttentionStep => ({
    label: messages.editJobs(),
    action: { kind: 'openInProxmox', id, page: 'backupJobs' },
    instruction,
  });
  switch (kind) {
    case 'storageFilling':
      return storageStep(model, id, item);
    case 'failureTolerance':
      return { label: messages.showFixes(), action: { kind: 'whatIf', id } };
    case 'rebootPending':
      return rebootStep(model, id, nodes);
    case 'noBackup':
      return model.cluster(id)?.backups?.uncoveredCount
        ? backupJobs(messages.addToJob())
        : operationButton('backup', ids);
    case 'unsavedDisks':
      return operationButton('backup', ids);
    case 'backupOnSameHardware':
      return backupJobs('');
    case 'stoppedCopies':
    case 'backupLocationUnknown':
      return {
        label: messages.showBackups(),
        action: { kind: 'open', id: ids.length === 1 ? firstId : id, tab: 'backups' },
      };
    case 'excludedDisks':
      return {
        label: messages.editHardware(),
        action: { kind: 'editGuest', setting: 'disk', ids: [firstId] },
        instruction: ids.length > 1 ? messages.oneAtATime() : '',
      };
    case 'testCopies':
      return { label: messages.showRequest(), action: { kind: 'request', id: firstId } };
    case 'oldSnapshots':
    case 'expiredSnapshots':
      return ids.length === 1 || query === null
        ? { label: messages.showSnapshots(), action: { kind: 'open', id: firstId, tab: 'snapshots' } }
        : { label: messages.showGuests(), action: { kind: 'guests', id, query } };
    default:
      return { label: messages.showCluster(), action: { kind: 'open', id } };
  }
}

/** Returns the record of the storage that an item is about. A backup server's datastore has none. */
function storageIdOf(
  model: FleetModel,
  clusterId: string,
  { storage, nodes }: AttentionItem,
): string | undefined {
  return [...model.index(clusterId).ids.storage].find((id) => {
    const record = model.storage(id);
    return record?.name === storage && record.node === (nodes[0] ?? null);
  });
}

function storageStep(model: FleetModel, clusterId: string, item: AttentionItem): AttentionStep {
  const id = storageIdOf(model, clusterId, item);
  return id === undefined
    ? {
        label: messages.showBackups(),
        action: { kind: 'open', id: clusterId, tab: 'backups' },
        instruction: messages.pruneDatastore(),
      }
    : { label: messages.showStorage(), action: { kind: 'open', id, tab: 'storage' } };
}

/** Offers to drain the first of these nodes, or to reboot it if it is empty or the only one. */
export function rebootStep(
  model: FleetModel,
  clusterId: string,
  [node = '']: readonly string[],
): ActionButton {
  const { ids } = model.index(clusterId);
  const id = model.nodeId(clusterId, node);
  const isInUse = [...ids.guest].some((guestId) => {
    const guest = model.guest(guestId);
    return guest?.node === node && guest.status !== 'stopped';
  });
  return isInUse && ids.node.size > 1
    ? { ...drainButton(id), label: messages.drain({ node: nameText(node) }) }
    : { ...operationButton('reboot_node', [id]), label: messages.reboot({ node: nameText(node) }) };
}
