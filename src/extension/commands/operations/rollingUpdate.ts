import { actorName } from '../../../domain/text/actorName.ts';
import { rollingTitle } from '../../../domain/text/rollingLabels.ts';
import {
  parseRollingPageKey,
  previewPageKey,
  rollingChoiceNames,
  rollingChoices,
  runPageKey,
} from '../../../ui/rolling/rollingPageKey.ts';
import { rollingPageMessages } from '../../../ui/rolling/rollingPageMessages.ts';
import { activeRollingUpdate, progressText, rollingUpdateState } from '../../../ui/rolling/rollingStates.ts';
import { escapeIcons } from '../../../ui/text/markdown.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showInfo } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import { rollingCommandMessages as messages } from '../../rolling/rollingCommandMessages.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickClusterId } from '../pickCluster.ts';

/** Opens the preview of a rolling update, or the progress of the one that the cluster already has. */
export async function startRollingUpdate(
  views: ChangeViews,
  pages: PageManager,
  argument: unknown,
): Promise<void> {
  const clusterId = await pickClusterId(views.services.model, argument, messages.selectCluster());
  if (clusterId === undefined) return;
  const running = activePageKey(views, clusterId);
  if (running !== undefined) return void (await pages.open('proxbox.rollingUpdate', running));
  const picked = await showQuickPick(
    rollingChoiceNames.map((choice) => ({
      choice,
      label: rollingChoices[choice].label,
      detail: rollingChoices[choice].detail,
    })),
    { placeHolder: messages.selectMode() },
  );
  if (picked !== undefined)
    await pages.open('proxbox.rollingUpdate', previewPageKey({ clusterId, choice: picked.choice }));
}

/**
 * Opens the progress page of a rolling update.
 *
 * @param argument the key of that page, or a record of a cluster with a run in progress. Otherwise the user selects a run.
 */
export async function openRollingUpdate(
  views: ChangeViews,
  pages: PageManager,
  argument: unknown,
): Promise<void> {
  const { model } = views.services;
  const clusterId = model.clusterIdOf(knownRecordId(model, argument) ?? '');
  const pageKey =
    typeof argument === 'string' && parseRollingPageKey(argument) !== null
      ? argument
      : (activePageKey(views, clusterId ?? '') ?? (await pickRun(views)));
  if (pageKey !== undefined) await pages.open('proxbox.rollingUpdate', pageKey);
}

function activePageKey({ services, poller }: ChangeViews, clusterId: string): string | undefined {
  const entry = services.model.clusterEntry(clusterId);
  if (entry === undefined) return undefined;
  const connectionId = entry.connection.id;
  const run = activeRollingUpdate(poller.snapshot(connectionId), entry.record.key);
  return run === undefined ? undefined : runPageKey({ connectionId, runUuid: run.run_uuid });
}

async function pickRun({ poller }: ChangeViews): Promise<string | undefined> {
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
  if (items.length === 0) void showInfo(messages.noRuns());
  return items.length <= 1
    ? items[0]?.pageKey
    : (await showQuickPick(items, { placeHolder: messages.selectRun() }))?.pageKey;
}
