import type * as vscode from 'vscode';
import * as z from 'zod';
import { systemClock } from '../../../base/clock.ts';
import type { BackupQuery, ListedBackup } from '../../../contract/operate/restore.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { backupRows, canSearchByVmid } from '../../../ui/restore/backupItems.ts';
import { restoreViewMessages as messages } from '../../../ui/restore/restoreViewMessages.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showInfo, showWarning } from '../../dialogs.ts';
import { guestIdFor } from '../chooseGuests.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callWithProgress, pickRow, promptForVmid } from './restorePrompts.ts';
import { type RestoreScope, reviewRestore } from './reviewRestore.ts';

/** The Restore Backup command. */

/** The argument from a backup row of the guest page. `backup` has the form `<storage>/<taken_at>`. */
const requestedBackupSchema = z.object({ backup: z.string().min(1) });

/** Lets the user select a backup of a guest, on a storage or in a cluster, and restores it. */
export async function restoreBackup(views: ChangeViews, argument: unknown): Promise<void> {
  const { model } = views.services;
  const clusterId = await pickClusterId(model, argument, messages.selectCluster());
  if (clusterId === undefined) return;
  const access = await checkClusterAccess(views, clusterId, operationLabels.restore.title, 'operate_guests');
  if (access === null) return;
  const { name } = access.connection;
  const me = await access.active.intent.me().catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, name));
  });
  if (!me.guarded_actions.includes('restore')) throw new UserFacingError(messages.unsupported({ name }));

  const guest = model.guest(guestIdFor(views.services, argument) ?? '');
  const storage = model.storage(knownRecordId(model, argument) ?? '');
  const query: BackupQuery = {
    ...(guest === undefined ? {} : { vmid: guest.vmid }),
    // Filter by the selected storage only if it can hold backups.
    ...(storage?.content.includes('backup') === true
      ? { storage: storage.name, ...(storage.node === null ? {} : { node: storage.node }) }
      : {}),
  };
  const scope = { views, access, clusterId };
  const backup = await pickBackup(scope, query, requestedBackupSchema.safeParse(argument).data?.backup);
  if (backup !== undefined) await reviewRestore(scope, backup);
}

async function pickBackup(
  scope: RestoreScope,
  query: BackupQuery,
  requested?: string,
): Promise<ListedBackup | undefined> {
  const { views, access, clusterId } = scope;
  const { model } = views.services;
  const list = await callWithProgress(
    access,
    messages.listing(),
    access.active.intent.backups(access.cluster, query),
  );
  const [match, secondMatch] = list.backups.filter(
    ({ storage, taken_at }) => `${storage}/${taken_at}` === requested,
  );
  if (match !== undefined && secondMatch === undefined) return match;
  if (list.backups.length === 0 && (query.vmid !== undefined || !canSearchByVmid(list))) {
    const reason = list.problems.map(({ message }) => message).join(' ');
    void (reason === '' ? showInfo(messages.noBackups()) : showWarning(messages.noneVisible({ reason })));
    return undefined;
  }
  const nowMs = systemClock.now() - model.clockOffsetMs(access.connection.id);
  const rows = backupRows(list, (vmid) => model.guest(model.guestId(clusterId, vmid)), nowMs);
  const options: vscode.QuickPickOptions = {
    title: operationLabels.restore.title,
    placeHolder: messages.selectBackup(),
    matchOnDescription: true,
    matchOnDetail: true,
  };
  for (;;) {
    const choice = await pickRow(rows, options);
    if (choice === 'older') {
      const vmid = await promptForVmid(messages.guestVmidPrompt());
      if (vmid !== undefined) return pickBackup(scope, { ...query, vmid });
    } else if (choice === undefined || 'backup' in choice) return choice?.backup;
    else void showWarning(choice.problem);
  }
}
