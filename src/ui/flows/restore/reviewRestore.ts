import type {
  ListedBackup,
  RestorePreview,
  RestorePreviewRequest,
} from '../../../contract/operate/restore.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { backupTime } from '../../restore/backupItems.ts';
import { restoreViewMessages as messages } from '../../restore/restoreViewMessages.ts';
import { defaultRestoreFlags, isBlocking, type RestoreFlags, reviewRows } from '../../restore/reviewItems.ts';
import { submitRequest } from '../approvals/submitRequest.ts';
import type { FlowContext } from '../flowContext.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { pickName } from '../pickers.ts';
import { callWithProgress, pickRow, pickStorage, promptForVmid } from './restorePrompts.ts';

/** Reviews the restore of a selected backup, and then runs it or requests an overwrite. */

/** The cluster in which a backup is restored. */
export interface RestoreScope {
  readonly access: ClusterAccess;
  readonly clusterId: string;
}

type Choices = Pick<RestorePreviewRequest, 'vmid' | 'node' | 'storage' | 'overwrite'>;

function optionsOf({ volume }: ListedBackup, { shouldKeepMacs, isDisconnected }: RestoreFlags) {
  return {
    backup: volume,
    ...(shouldKeepMacs ? { keep_mac_addresses: true } : {}),
    ...(isDisconnected ? { disconnect_network: true } : {}),
  };
}

function preview(
  context: FlowContext,
  { access }: RestoreScope,
  backup: ListedBackup,
  choices: Choices,
  flags = defaultRestoreFlags,
): Promise<RestorePreview> {
  const request = { cluster: access.cluster, ...optionsOf(backup, flags), ...choices };
  return callWithProgress(context, access, messages.checking(), access.active.intent.restorePreview(request));
}

/** Shows the suggested restore until the user confirms or cancels it. Every change is checked again. */
export async function reviewRestore(
  context: FlowContext,
  scope: RestoreScope,
  backup: ListedBackup,
): Promise<void> {
  const { model } = context;
  const existing = model.guest(model.guestId(scope.clusterId, backup.vmid ?? 0));
  const existingLabel = existing?.kind === backup.kind ? formatGuestLabel(existing) : null;
  let flags = defaultRestoreFlags;
  let choices: Choices = backup.node === null ? {} : { node: backup.node };
  for (;;) {
    const previewResult = await preview(context, scope, backup, choices, flags);
    const choice = await pickRow(context, reviewRows(backup, previewResult, flags, existingLabel), {
      title: messages.reviewTitle({
        guest: formatGuestLabel({ ...backup, name: previewResult.name }),
        time: backupTime(backup, context.clock.now()),
      }),
      placeHolder: previewResult.findings.some(isBlocking)
        ? messages.blockedPlaceholder()
        : messages.reviewPlaceholder(),
    });
    if (choice === undefined) return;
    if (choice === 'restore') return runRestore(context, scope, backup, previewResult, flags);
    if (choice === 'overwrite') return requestOverwrite(context, scope, backup);
    if (choice === 'vmid') {
      const vmid = await promptForVmid(context, messages.vmidPrompt(), String(previewResult.vmid));
      choices = { ...choices, vmid: vmid ?? choices.vmid };
    } else if (choice === 'node') {
      const node = await pickName(context, previewResult.nodes, { placeHolder: messages.selectNode() });
      // The other node may not have the chosen storage.
      if (node !== undefined && node !== previewResult.node) choices = { vmid: choices.vmid, node };
    } else if (choice === 'storage') {
      if (previewResult.storages.length === 0)
        void context.host.notify('warning', messages.noStorage({ node: previewResult.node }));
      else choices = { ...choices, storage: (await pickStorage(context, previewResult)) ?? choices.storage };
    } else if (typeof choice === 'string') flags = { ...flags, [choice]: !flags[choice] };
    else
      void context.host.notify(
        choice.finding.verdict === 'permitted' ? 'info' : 'warning',
        choice.finding.message,
      );
  }
}

async function runRestore(
  context: FlowContext,
  { access, clusterId }: RestoreScope,
  backup: ListedBackup,
  { vmid, node, storage, name }: RestorePreview,
  flags: RestoreFlags,
): Promise<void> {
  const target = {
    connection: access.connection,
    cluster: access.cluster,
    targetLabel: formatGuestLabel({ kind: backup.kind, vmid, name }),
  };
  // The guest is started in a separate run, because the VMID may belong to another guest if the restore fails.
  const start = (): Promise<void> =>
    startAndTrackRun(context, {
      ...target,
      steps: [{ operation: 'start', vmid, name }],
      progressTitle: operationLabels.start.progressTitle,
      isCancellable: false,
    });
  await startAndTrackRun(context, {
    ...target,
    steps: [
      {
        operation: 'restore',
        vmid,
        node,
        options: { ...optionsOf(backup, flags), ...(storage === null ? {} : { storage }) },
      },
    ],
    progressTitle: operationLabels.restore.progressTitle,
    isCancellable: true,
    async report({ results: [result] }, summary) {
      if (result?.outcome !== 'done') return false;
      if (flags.shouldStart) await start();
      else if ((await context.host.notify('info', summary, { open: messages.openGuest() })) !== undefined)
        await context.host.runCommand('proxbox.guest.open', context.model.guestId(clusterId, vmid));
      return true;
    },
  });
}

/** Overwrites a guest with its backup, or requests that. */
export async function requestOverwrite(
  context: FlowContext,
  scope: RestoreScope,
  backup: ListedBackup,
): Promise<void> {
  const { access } = scope;
  let previewResult = await preview(context, scope, backup, { overwrite: true });
  let blocker = previewResult.findings.find(isBlocking);
  while (blocker?.field === 'storage' && previewResult.storages.length > 1) {
    void context.host.notify('warning', blocker.message);
    const storage = await pickStorage(context, previewResult);
    if (storage === undefined) return;
    previewResult = await preview(context, scope, backup, { overwrite: true, storage });
    blocker = previewResult.findings.find(isBlocking);
  }
  if (blocker !== undefined) throw new UserFacingError(blocker.message);
  const { vmid, node, storage } = previewResult;
  const { model } = context;
  const name = model.guest(model.guestId(scope.clusterId, vmid))?.name ?? null;
  const title = messages.overwriteTitle({ guest: formatGuestLabel({ kind: backup.kind, vmid, name }) });
  const guest = { cluster: access.cluster, vmid, node, kind: backup.kind };
  await submitRequest(
    context,
    access,
    { ...guest, action: 'restore', backup: backup.volume, storage: storage ?? undefined },
    title,
  );
}
