import { randomUUID } from 'node:crypto';
import { formatNameList } from '../../base/format.ts';
import type { PlannedGuest, RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import { guestLabel, nameText } from '../../domain/text/labels.ts';
import { guestsWithDowntime, messageText, stepLabels } from '../../domain/text/rollingLabels.ts';
import { formatRollingError } from '../../ui/rolling/rollingErrors.ts';
import type { RollingUpdateHost } from '../../ui/rolling/rollingUpdateHost.ts';
import type { ChangeViews } from '../changes/changeViews.ts';
import { UserFacingError } from '../commands/commandRegistry.ts';
import { checkClusterAccess, confirmOnCluster } from '../commands/operations/clusterAccess.ts';
import { showModal } from '../dialogs.ts';
import { openNodeShell } from './nodeShell.ts';
import { rollingCommandMessages as messages } from './rollingCommandMessages.ts';

/** Confirmation dialogs for starting, canceling and skipping steps of a rolling update. */

const maxListedNames = 20;

/** Creates the dialogs and terminals behind the pages of a rolling update. */
export function createRollingUpdateHost(views: ChangeViews): RollingUpdateHost {
  return {
    poller: views.poller,
    start: (clusterId, preview) => start(views, clusterId, preview),
    confirm: (action, run, cluster) => (action === 'cancel' ? confirmCancel(cluster) : confirmSkip(run)),
    openShell: (request) => openNodeShell(views, request),
  };
}

async function start(
  views: ChangeViews,
  clusterId: string,
  preview: RollingPreview,
): Promise<RollingUpdate | null> {
  const { model } = views.services;
  const access = await checkClusterAccess(views, clusterId, messages.operation(), 'operate_nodes');
  const entry = model.clusterEntry(clusterId);
  if (access === null || entry === undefined) return null;
  const title = (preview.mode === 'reboot' ? messages.startReboot : messages.startUpdate)({
    cluster: clusterDisplayName(model, entry),
  });
  const lines = [
    ...consequences(preview),
    ...(entry.connection.kind === 'proxmox' ? [messages.keepEditorOpen()] : []),
  ];
  const button =
    preview.shutdown_vmids.length === 0 ? messages.startButton() : messages.startWithShutdownButton();
  if ((await confirmOnCluster(views, clusterId, { title, lines }, button)) !== button) return null;
  const runUuid = randomUUID();
  views.startedRollingUpdates.add(runUuid);
  return access.active.intent.rolling
    .start({
      run_uuid: runUuid,
      cluster: access.cluster,
      preview_id: preview.preview_id,
      allow_shutdown: preview.shutdown_vmids,
    })
    .catch((error: unknown) => {
      throw new UserFacingError(formatRollingError(error, access.connection.name));
    })
    .finally(() => void views.poller.refresh());
}

function consequences(preview: RollingPreview): string[] {
  const affected = guestsWithDowntime(preview);
  const guestListParams = (guests: readonly PlannedGuest[]) => ({
    count: guests.length,
    guests: formatNameList(guests.map(guestLabel), maxListedNames),
  });
  const restarts = affected.filter(({ downtime }) => downtime === 'restart');
  const shutdowns = affected.filter(({ downtime }) => downtime !== 'restart');
  return [
    messages.order({
      nodes: formatNameList(
        preview.nodes.map(({ node }) => nameText(node)),
        maxListedNames,
      ),
    }),
    ...(shutdowns.length === 0 ? [] : [messages.shutdowns(guestListParams(shutdowns))]),
    ...(restarts.length === 0 ? [] : [messages.restarts(guestListParams(restarts))]),
    ...(affected.length === 0 ? [messages.noDowntime()] : []),
  ];
}

async function confirmCancel(cluster: string): Promise<boolean> {
  const button = messages.cancelButton();
  return (await showModal(messages.cancelQuestion({ cluster }), messages.cancelDetail(), button)) === button;
}

async function confirmSkip({ current, reason }: RollingUpdate): Promise<boolean> {
  if (current === null) return false;
  const button = messages.skipButton();
  const detail = [
    ...(reason === null ? [] : [messageText(reason)]),
    messages.skipDetail({ step: stepLabels[current.step]() }),
    ...(current.step === 'update' ? [messages.skipUpdateDetail()] : []),
  ].join('\n');
  return (
    (await showModal(messages.skipQuestion({ node: nameText(current.node) }), detail, button)) === button
  );
}
