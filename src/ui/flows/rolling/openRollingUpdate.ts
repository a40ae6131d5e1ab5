import { actorName } from '../../../domain/text/actorName.ts';
import { rollingTitle } from '../../../domain/text/rollingLabels.ts';
import {
  parseRollingPageKey,
  previewPageKey,
  rollingChoiceNames,
  rollingChoices,
  runPageKey,
} from '../../rolling/rollingPageKey.ts';
import { rollingPageMessages } from '../../rolling/rollingPageMessages.ts';
import { activeRollingUpdate, progressText, rollingUpdateState } from '../../rolling/rollingStates.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickMonitoredClusterId } from '../pickCluster.ts';
import { rollingCommandMessages as messages } from './rollingCommandMessages.ts';

/** Opens the preview of a rolling update, or the progress of the one that the cluster already has. */
export async function startRollingUpdate(context: FlowContext, argument: unknown): Promise<void> {
  const clusterId = await pickMonitoredClusterId(context, argument, messages.selectCluster());
  if (clusterId === undefined) return;
  if (context.model.cluster(clusterId)?.mode === 'standalone')
    return context.host.runCommand('proxbox.showUpdates', clusterId);
  const running = activePageKey(context, clusterId);
  if (running !== undefined) return void (await context.host.openPage('proxbox.rollingUpdate', running));
  const picked = await context.host.pick(
    rollingChoiceNames.map((choice) => ({
      choice,
      label: rollingChoices[choice].label,
      detail: rollingChoices[choice].detail,
    })),
    { placeHolder: messages.selectMode() },
  );
  if (picked !== undefined)
    await context.host.openPage(
      'proxbox.rollingUpdate',
      previewPageKey({ clusterId, choice: picked.choice }),
    );
}

/** Opens the preview of a rolling reboot of some nodes, or the progress of the run that the cluster already has. */
export async function previewReboot(context: FlowContext, clusterId: string, nodes: string[]): Promise<void> {
  await context.host.openPage(
    'proxbox.rollingUpdate',
    activePageKey(context, clusterId) ?? previewPageKey({ clusterId, choice: 'reboot', nodes }),
  );
}

/**
 * Opens the progress page of a rolling update.
 *
 * @param argument the key of that page, or a record of a cluster with a run in progress. Otherwise the user selects a run.
 */
export async function openRollingUpdate(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const clusterId = model.clusterIdOf(knownRecordId(model, argument) ?? '');
  const pageKey =
    typeof argument === 'string' && parseRollingPageKey(argument) !== null
      ? argument
      : (activePageKey(context, clusterId ?? '') ?? (await pickRun(context)));
  if (pageKey !== undefined) await context.host.openPage('proxbox.rollingUpdate', pageKey);
}

function activePageKey(context: FlowContext, clusterId: string): string | undefined {
  const { poller } = context;
  const entry = context.model.clusterEntry(clusterId);
  if (entry === undefined) return undefined;
  const connectionId = entry.connection.id;
  const run = activeRollingUpdate(poller.snapshot(connectionId), entry.record.key);
  return run === undefined ? undefined : runPageKey({ connectionId, runUuid: run.run_uuid });
}

async function pickRun(context: FlowContext): Promise<string | undefined> {
  const { poller } = context;
  await poller.refresh();
  const items = poller.snapshots
    .flatMap((snapshot) => (snapshot.rollingUpdates ?? []).map((run) => ({ snapshot, run })))
    .sort(
      (a, b) =>
        Number(b.run.ended_at === null) - Number(a.run.ended_at === null) ||
        (b.run.created_at ?? 0) - (a.run.created_at ?? 0),
    )
    .map(({ snapshot: { connectionId, clusterNameOf }, run }) => {
      const { icon, label } = rollingUpdateState(run);
      return {
        label: `$(${icon}) ${escapeIcons(rollingTitle(run.mode, clusterNameOf(run.cluster)))}`,
        description: `${label} · ${progressText(run)}`,
        detail: escapeIcons(rollingPageMessages.startedBy({ actor: actorName(run.actor) })),
        pageKey: runPageKey({ connectionId, runUuid: run.run_uuid }),
      };
    });
  if (items.length === 0) void context.host.notify('info', messages.noRuns());
  return items.length <= 1
    ? items[0]?.pageKey
    : (await context.host.pick(items, { placeHolder: messages.selectRun() }))?.pageKey;
}
