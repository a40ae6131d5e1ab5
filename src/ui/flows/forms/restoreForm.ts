import { joinSentences } from '../../../base/text.ts';
import { operations } from '../../../contract/operate/operations.ts';
import type { ListedBackup, RestorePreview } from '../../../contract/operate/restore.ts';
import { levelFor } from '../../access/accessButton.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { planHeading, summaryFacts } from '../../drafts/planSummary.ts';
import type { Form, FormPlan } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { backupTime } from '../../restore/backupItems.ts';
import { type Restore, restoreFields } from '../../restore/restoreFields.ts';
import { restoreViewMessages as messages } from '../../restore/restoreViewMessages.ts';
import { submitRequest } from '../approvals/submitRequest.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { type FormLoader, type FormTarget, formTarget } from './formTarget.ts';
import { accessNotices, checkNotices } from './intentPlan.ts';

/** The form of Restore Backup. Its subject is the cluster's ID, followed by a VMID or, for a renamed file, a storage. */

export const loadRestoreForm: FormLoader = async (context, subject) => {
  const { model, clock } = context;
  const [, clusterId = '', owner = ''] = /^(.*)\/([^/]*)$/.exec(subject) ?? [];
  const target = formTarget(context, clusterId);
  if (target === null) return null;
  const vmid = /^\d+$/.test(owner) ? Number(owner) : null;
  const list = await fetchFrom(target.access, (client, key) =>
    client.backups(key, vmid === null ? { storage: owner } : { vmid }),
  );
  const backups = list.backups.filter((backup) => backup.vmid === vmid);
  const [newest] = backups;
  if (newest === undefined)
    throw new UserFacingError(
      joinSentences(messages.backupGone(), ...list.problems.map(({ message }) => message)),
    );
  const existingGuest = (backup: ListedBackup): string | null => {
    // The user has selected a renumbered guest's backup, and must not be led to overwrite the guest with its old VMID.
    if (backup.owner?.vmid != null) return null;
    const guest = model.guest(model.guestId(clusterId, backup.vmid ?? 0));
    return guest?.kind === backup.kind ? formatGuestTitle(guest) : null;
  };
  let preview: RestorePreview | null = null;
  const prepare = async (restore: Restore | null): Promise<RestorePreview | null> => {
    if (restore === null) return null;
    const { vmid: newVmid, node, storage, shouldOverwrite } = restore;
    const choices = shouldOverwrite ? { overwrite: true, storage } : { vmid: newVmid, node, storage };
    preview = await fetchFrom(target.access, (client, cluster) =>
      client.restorePreview({ cluster, ...optionsOf(restore), ...choices }),
    );
    return preview;
  };
  return {
    subtitle: formMessages.onCluster({
      subject:
        (backups.some((backup) => backup.owner) ? null : existingGuest(newest)) ??
        formatGuestTitle({ ...newest, name: null }),
      cluster: target.cluster,
    }),
    submitLabel: messages.restoreButton(),
    read: (fields) => restoreFields(fields, { backups, existingGuest, preview, nowMs: clock.now() }),
    prepare,
    async plan(restore) {
      const checked = await prepare(restore);
      if (restore === null || checked === null) throw new UserFacingError(messages.backupGone());
      return planRestore(target, restore, checked, existingGuest(restore.backup));
    },
  } satisfies Form<Restore | null>;
};

function optionsOf({ backup, shouldKeepMacs, isDisconnected, shouldSkipBindMounts }: Restore) {
  return {
    backup: backup.volume,
    keep_mac_addresses: shouldKeepMacs,
    ...(shouldSkipBindMounts ? { skip_bind_mounts: true } : {}),
    ...(isDisconnected ? { disconnect_network: true } : {}),
  };
}

function planRestore(
  target: FormTarget,
  restore: Restore,
  preview: RestorePreview,
  existingGuest: string | null,
): FormPlan {
  const { context, access } = target;
  const { backup, shouldOverwrite, shouldStart } = restore;
  const { vmid, node, name, storage, findings } = preview;
  const label = formatGuestTitle({ kind: backup.kind, vmid, name });
  const guest = existingGuest ?? label;
  const effect = shouldOverwrite
    ? messages.overwriteDetail()
    : shouldStart
      ? messages.willStart()
      : messages.staysStopped();
  const heading = shouldOverwrite ? messages.overwrite({ guest }) : messages.restoreAs({ guest: label });
  return {
    view: () => ({
      blocks: [
        planHeading(heading, node, messages.fromBackup({ time: backupTime(backup, context.clock.now()) })),
        summaryFacts([[messages.storage(), storage ?? messages.originalStorages()]]),
      ],
      notices: [
        ...checkNotices(preview, ({ field }) => field ?? undefined),
        ...accessNotices(target.entry.id, levelFor(findings)),
        // The preview of an overwrite already leads with its loss.
        ...(shouldOverwrite && preview.ranked_findings
          ? []
          : [{ tone: shouldOverwrite ? 'warn' : 'neutral', text: effect } as const]),
      ],
      submitLabel: shouldOverwrite ? messages.overwriteButton() : undefined,
      isDestructive: shouldOverwrite,
    }),
    async submit(didStart) {
      if (!shouldOverwrite) return runRestore(target, restore, preview, didStart);
      const request = {
        cluster: access.cluster,
        vmid,
        node,
        kind: backup.kind,
        backup: backup.volume,
        storage: storage ?? undefined,
      };
      if (
        await submitRequest(
          context,
          access,
          { ...request, action: 'restore' },
          messages.overwriteTitle({ guest }),
        )
      )
        didStart(null);
    },
  };
}

function runRestore(
  { context, access, entry }: FormTarget,
  restore: Restore,
  { vmid, node, storage, name }: RestorePreview,
  didStart: (runPageKey: string) => void,
): Promise<void> {
  const { host, model } = context;
  const guest = { kind: restore.backup.kind, vmid, name };
  return startAndTrackRun(context, {
    connection: access.connection,
    cluster: access.cluster,
    didStart,
    steps: [
      {
        operation: 'restore',
        vmid,
        node,
        options: { ...optionsOf(restore), ...(storage === null ? {} : { storage }) },
      },
      ...(restore.shouldStart ? [{ operation: 'start', guest_from: 0, name } as const] : []),
    ],
    progressTitle: operations.restore.progressTitle,
    targetLabel: formatGuestTitle(guest),
    isCancellable: true,
    async report({ results }, summary) {
      if (results.some(({ outcome }) => outcome !== 'done')) return false;
      if ((await host.notify('info', summary, { open: messages.openGuest() })) !== undefined)
        await host.runCommand('proxbox.guest.open', model.guestId(entry.id, vmid));
      return true;
    },
  });
}
