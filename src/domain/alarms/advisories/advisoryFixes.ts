import { defaultBackupSchedule } from '../../../contract/operate/guest/backupJobs.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { defaultStorage } from '../../model/systemDisk.ts';
import { nameText } from '../../text/labels.ts';
import {
  commandButtons,
  freeSpaceButton,
  operationButton,
  presetButton,
  retentionButton,
  withFollowUp,
} from '../../text/operationButtons.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { vmidOf } from '../guestNames.ts';
import { backupJobButtons, withStorageAdvice } from '../rules/backupJobButtons.ts';
import { failedNodes } from '../rules/failedNodes.ts';
import { proposeJobStorage, writesToSystemDisk } from '../rules/jobStorage.ts';
import { recoverGuestsButton } from '../rules/recoverGuestsButton.ts';
import type { Advisory, AdvisoryKind } from './advisory.ts';
import { advisoryFixMessages as messages } from './advisoryMessages.ts';
import { intendedButtons } from './intendedAdvisories.ts';

/** The buttons of each kind of advisory. */

/** The way to fix an advisory. `instruction` says what to do there, unless the label says it. */
export interface AdvisoryFix {
  /** The best first. */
  readonly buttons: readonly ActionButton[];
  readonly instruction?: string;
}

interface ItemContext {
  readonly model: AlarmSource;
  readonly clusterId: string;
  readonly item: Advisory;
  /** The IDs of the advisory's guests. */
  readonly ids: readonly string[];
}

const only = (button: ActionButton): AdvisoryFix => ({ buttons: [button] });

const backupJobsButton = (id: string): ActionButton => ({
  label: messages.editJobs(),
  action: { kind: 'openInProxmox', id, page: 'backupJobs' },
});

const showBackups = ({ clusterId, ids: [first, second] }: ItemContext): AdvisoryFix =>
  only({
    label: messages.showBackups(),
    action: { kind: 'open', id: second === undefined ? (first ?? clusterId) : clusterId, tab: 'backups' },
  });

/** Proposes only a storage that has no job yet, because a job's storage may be the one that shares their hardware. */
function secondJobButtons({ model, clusterId, ids, item: { vmids } }: ItemContext): ActionButton[] {
  const used = model.cluster(clusterId)?.backups?.jobs?.map(({ storage }) => storage ?? defaultStorage);
  const proposal = used && proposeJobStorage(model, clusterId, vmids, used);
  // A second job to a storage that already gets these guests would change nothing, and is refused.
  if (used !== undefined && proposal === undefined) return [];
  const button =
    proposal?.vmids.length === ids.length
      ? presetButton('create_backup_job', ids, { storage: proposal.storage, schedule: defaultBackupSchedule })
      : operationButton('create_backup_job', ids);
  return [withFollowUp(button, 'backup')];
}

function snapshotsButton({ clusterId, ids, item: { query } }: ItemContext): ActionButton {
  return ids.length === 1 || query === null
    ? { label: messages.showSnapshots(), action: { kind: 'open', id: ids[0] ?? clusterId, tab: 'snapshots' } }
    : { label: messages.showGuests(), action: { kind: 'guests', id: clusterId, query } };
}

/** Returns the buttons that put those of the guests that are in no job into one. */
function uncoveredGuestButtons({ model, clusterId, item }: ItemContext): ActionButton[] {
  const { jobs, uncoveredVmids = [] } = model.cluster(clusterId)?.backups ?? {};
  const own = new Set(item.vmids);
  return backupJobButtons(
    model,
    clusterId,
    jobs ?? [],
    uncoveredVmids.filter((vmid) => own.has(vmid)),
  );
}

const fixes: Readonly<Record<AdvisoryKind, (context: ItemContext) => AdvisoryFix>> = {
  emptyHost: ({ clusterId: id }) => ({
    buttons: [{ ...recoverGuestsButton(id), action: { kind: 'recoverFromBackups', id } }],
  }),
  storageFilling: storageFix,
  untestedVersion: () => ({ buttons: [] }),
  jobKeepsAll: ({ clusterId, item: { id } }) => ({
    buttons: [retentionButton(clusterId, id.slice(id.indexOf(':') + 1)), backupJobsButton(clusterId)],
  }),
  noBackup(context) {
    const jobButtons = uncoveredGuestButtons(context);
    return {
      buttons: [operationButton('backup', context.ids), ...jobButtons],
      ...(jobButtons.length > 0 && { instruction: withStorageAdvice(messages.addToJob(), jobButtons) }),
    };
  },
  backupsAtRisk(context) {
    const jobButtons = uncoveredGuestButtons(context);
    return {
      buttons: [...jobButtons, ...showBackups(context).buttons],
      instruction:
        jobButtons.length > 0 ? withStorageAdvice(messages.chooseJob(), jobButtons) : messages.findCause(),
    };
  },
  backupOnSameHardware(context) {
    const jobs = secondJobButtons(context);
    return {
      buttons: [...jobs, backupJobsButton(context.clusterId)],
      ...(jobs.length === 0 && { instruction: messages.addBackupStorage() }),
    };
  },
  survivingDisks: ({ clusterId: id }) => ({
    buttons: [{ label: messages.showStorages(), action: { kind: 'open', id, tab: 'storage' } }],
    instruction: messages.attachSurvivor(),
  }),
  misnamedDisks({ model, clusterId, ids, item: { command = null } }) {
    const nodeId = model.nodeId(clusterId, model.guest(ids[0] ?? '')?.node ?? '');
    return {
      buttons: [
        ...commandButtons(nodeId, command, messages.renameDisks(), messages.renameAdvice()),
        operationButton('move_disk', ids),
      ],
      ...(command === null && { instruction: messages.moveMisnamed() }),
    };
  },
  stoppedCopies(context) {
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
  failureTolerance: ({ clusterId: id }) =>
    only({ label: messages.showFixes(), action: { kind: 'whatIf', id } }),
  rebootPending: ({ model, clusterId, item }) => only(rebootButton(model, clusterId, item.nodes)),
  backupLocationUnknown: (context) => ({
    buttons: [...secondJobButtons(context), ...showBackups(context).buttons],
  }),
  unsavedDisks: ({ ids }) => only(presetButton('backup', ids, { at_limit: 'exceed' })),
  excludedDisks(context) {
    const ids = context.ids.filter((id) => !context.item.hostPathVmids?.includes(vmidOf(id)));
    if (ids.length === 0) return { ...showBackups(context), instruction: messages.backUpOnNode() };
    return {
      buttons: [
        {
          label: messages.editHardware(),
          action: { kind: 'editGuest', setting: 'disk', ids: ids.slice(0, 1) },
        },
      ],
      instruction: ids.length > 1 ? messages.oneAtATime() : '',
    };
  },
  testCopies: ({ clusterId, ids: [id = clusterId] }) =>
    only({ label: messages.showRequest(), action: { kind: 'request', id } }),
  expiredSnapshots: (context) => ({
    buttons: [
      presetButton('delete_snapshot', context.ids, {
        name: context.item.id.slice(context.item.id.indexOf(':') + 1),
      }),
      snapshotsButton(context),
    ],
  }),
  // Several guests rarely have a snapshot of the same name.
  oldSnapshots: (context) => ({
    buttons: [
      ...(context.ids.length === 1 ? [operationButton('delete_snapshot', context.ids)] : []),
      snapshotsButton(context),
    ],
  }),
};

/** Returns the fix of an advisory, or the page of Proxbox or Proxmox on which the user makes it. */
export function advisoryFix(
  model: AlarmSource,
  clusterId: string,
  item: Advisory,
  guests: readonly AlarmGuest[],
): AdvisoryFix {
  const ids = guests.slice(0, 1_000).map(({ id }) => id);
  const fix = fixes[item.kind]({ model, clusterId, item, ids });
  return { ...fix, buttons: [...fix.buttons, ...intendedButtons(model, clusterId, item.kind, ids)] };
}

/** Returns the ID of the storage that an advisory is about. A backup server's datastore has none. */
export function storageIdOf(
  model: AlarmSource,
  clusterId: string,
  { storage, nodes }: Advisory,
): string | undefined {
  return [...model.index(clusterId).ids.storage].find((id) => {
    const record = model.storage(id);
    return record?.name === storage && record.node === (nodes[0] ?? null);
  });
}

function storageFix({ model, clusterId, item }: ItemContext): AdvisoryFix {
  const id = storageIdOf(model, clusterId, item);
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
export function rebootButton(model: AlarmSource, clusterId: string, nodes: readonly string[]): ActionButton {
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
