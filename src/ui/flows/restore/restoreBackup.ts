import { operations } from '../../../contract/operate/operations.ts';
import type { BackupQuery, ListedBackup } from '../../../contract/operate/restore.ts';
import { withFormerBackups } from '../../../contract/operate/restore.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import type { PickOptions } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { backupKey, backupRows, canSearchByVmid } from '../../restore/backupItems.ts';
import { restoreViewMessages as messages } from '../../restore/restoreViewMessages.ts';
import { guestIdFor } from '../chooseGuests.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, checkClusterAccess } from '../operations/clusterAccess.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callWithProgress, pickRow, promptForVmid } from './restorePrompts.ts';

/** The Restore Backup command. */

/** Lets the user select a backup of a guest, on a storage or in a cluster, and opens the form that restores it. */
export async function restoreBackup(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const clusterId = await pickClusterId(context, argument, messages.selectCluster());
  if (clusterId === undefined) return;
  const access = await checkClusterAccess(context, clusterId, operations.restore.title, 'restore');
  if (access === null) return;
  const { name } = access.connection;
  const me = await access.active.intent.me().catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, name));
  });
  if (!me.guarded_actions.includes('restore')) throw new UserFacingError(messages.unsupported({ name }));

  const guest = model.guest(guestIdFor(context, argument) ?? '');
  const storage = model.storage(knownRecordId(model, argument) ?? '');
  const query: BackupQuery = {
    ...(guest === undefined ? {} : { vmid: guest.vmid }),
    // Filter by the selected storage only if it can hold backups.
    ...(storage?.content.includes('backup') === true
      ? { storage: storage.name, ...(storage.node === null ? {} : { node: storage.node }) }
      : {}),
  };
  const scope = { access, clusterId };
  // A backup row passes `<storage>/<taken_at>`.
  const backup = await pickBackup(context, scope, query, argumentText(argument, 'backup'));
  if (backup === undefined) return;
  await context.host.form({
    kind: 'restore',
    subject: `${clusterId}/${backup.vmid ?? backup.storage}`,
    // A draft must never preselect overwriting.
    presets: {
      backup: backupKey(backup),
      mode: argumentText(argument, 'mode') === 'overwrite' ? 'overwrite' : 'new',
    },
    focus: 'vmid',
  });
}

async function pickBackup(
  context: FlowContext,
  scope: { readonly access: ClusterAccess; readonly clusterId: string },
  query: BackupQuery,
  requested?: string,
): Promise<ListedBackup | undefined> {
  const { access, clusterId } = scope;
  const { model } = context;
  const list = await callWithProgress(
    context,
    access,
    messages.listing(),
    access.active.intent.backups(access.cluster, query),
  );
  const backups = withFormerBackups(list);
  const [match, secondMatch] = backups.filter(
    ({ storage, taken_at }) => `${storage}/${taken_at}` === requested,
  );
  if (match !== undefined && secondMatch === undefined) return match;
  if (backups.length === 0 && (query.vmid !== undefined || !canSearchByVmid(list))) {
    const reason = list.problems.map(({ message }) => message).join(' ');
    void (reason === ''
      ? context.host.notify('info', messages.noBackups())
      : context.host.notify('warning', messages.noneVisible({ reason })));
    return undefined;
  }
  const nowMs = context.clock.now() - model.clockOffsetMs(access.connection.id);
  const rows = backupRows(list, (vmid) => model.guest(model.guestId(clusterId, vmid)), nowMs);
  const options: PickOptions = {
    title: operations.restore.title,
    placeHolder: messages.selectBackup(),
    matchOnDescription: true,
    matchOnDetail: true,
  };
  for (;;) {
    const choice = await pickRow(context, rows, options);
    if (choice === 'older') {
      const vmid = await promptForVmid(context, messages.guestVmidPrompt());
      if (vmid !== undefined) return pickBackup(context, scope, { ...query, vmid });
    } else if (choice === undefined || 'backup' in choice) return choice?.backup;
    else void context.host.notify('warning', choice.problem);
  }
}
