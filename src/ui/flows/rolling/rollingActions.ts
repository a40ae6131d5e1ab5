import { formatNameList } from '../../../base/format.ts';
import { risksIn } from '../../../contract/operate/risks.ts';
import type { PlannedGuest, RollingPreview } from '../../../contract/rolling/rollingPreview.ts';
import type { RollingUpdate } from '../../../contract/rolling/rollingUpdate.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { guestLabel, nameText } from '../../../domain/text/labels.ts';
import { guestsWithDowntime, messageText, stepLabels } from '../../../domain/text/rollingLabels.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { formatRollingError } from '../../rolling/rollingErrors.ts';
import type { RollingUpdateHost } from '../../rolling/rollingUpdateHost.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from '../operations/clusterAccess.ts';
import { openNodeShell } from './nodeShell.ts';
import { rollingCommandMessages as messages } from './rollingCommandMessages.ts';

/** Confirmation dialogs for starting, canceling and skipping steps of a rolling update. */

const maxListedNames = 20;

/** Creates the dialogs and terminals behind the pages of a rolling update. */
export function createRollingUpdateHost(context: FlowContext): RollingUpdateHost {
  return {
    poller: context.poller,
    hasTerminal: context.host.terminal !== undefined,
    start: (clusterId, preview) => start(context, clusterId, preview),
    confirm: (action, run, cluster) =>
      action === 'cancel' ? confirmCancel(context, cluster) : confirmSkip(context, run),
    checkAccess: async (clusterId) =>
      (await checkClusterAccess(context, clusterId, messages.operation(), 'operate_nodes')) !== null,
    openShell: (request) => openNodeShell(context, request),
  };
}

async function start(
  context: FlowContext,
  clusterId: string,
  preview: RollingPreview,
): Promise<RollingUpdate | null> {
  const { model } = context;
  const access = await checkClusterAccess(context, clusterId, messages.operation(), 'operate_nodes');
  const entry = model.clusterEntry(clusterId);
  if (access === null || entry === undefined) return null;
  const title = (preview.mode === 'reboot' ? messages.startReboot : messages.startUpdate)({
    cluster: clusterDisplayName(model, entry),
  });
  const { ranked_findings: ranked } = preview;
  const notes = consequences(preview);
  const dialog = {
    title,
    preview: ranked && toPreview(ranked, { vmids: [], notes }),
    lines: [
      ...(ranked === undefined ? notes : []),
      ...(entry.connection.kind === 'proxmox' ? [messages.keepEditorOpen()] : []),
    ],
  };
  const button =
    preview.shutdown_vmids.length === 0 ? messages.startButton() : messages.startWithShutdownButton();
  if ((await confirmOnCluster(context, clusterId, dialog, { start: button })) === undefined) return null;
  const runUuid = context.newUuid();
  context.startedRollingUpdates.add(runUuid);
  return access.active.intent.rolling
    .start({
      run_uuid: runUuid,
      cluster: access.cluster,
      preview_id: preview.preview_id,
      allow_shutdown: preview.shutdown_vmids,
      accept_risks: risksIn(preview.ranked_findings),
    })
    .catch((error: unknown) => {
      throw new UserFacingError(formatRollingError(error, access.connection.name));
    })
    .finally(() => void context.poller.refresh());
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

async function confirmCancel(context: FlowContext, cluster: string): Promise<boolean> {
  const button = messages.cancelButton();
  return context.host.confirm({
    kind: 'modal',
    title: messages.cancelQuestion({ cluster }),
    detail: messages.cancelDetail(),
    button,
  });
}

async function confirmSkip(context: FlowContext, { current, reason }: RollingUpdate): Promise<boolean> {
  if (current === null) return false;
  const button = messages.skipButton();
  const detail = [
    ...(reason === null ? [] : [messageText(reason)]),
    messages.skipDetail({ step: stepLabels[current.step]() }),
    ...(current.step === 'update' ? [messages.skipUpdateDetail()] : []),
  ].join('\n');
  return context.host.confirm({
    kind: 'modal',
    title: messages.skipQuestion({ node: nameText(current.node) }),
    detail,
    button,
  });
}
