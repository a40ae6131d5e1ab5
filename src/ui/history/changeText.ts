import { capitalize, plainText } from '../../base/text.ts';
import { listActions } from '../../contract/intent/listActions.ts';
import { isReplicaAction } from '../../contract/intent/replicaActions.ts';
import {
  activationPrefix,
  type HistoryEntry,
  isFreeTextKey,
  type SettingChange,
} from '../../contract/model/history.ts';
import { operationNames, operations } from '../../contract/operate/operations.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { taskName } from '../../domain/text/taskNames.ts';
import { activityMessages } from '../activity/activityMessages.ts';
import { journalState } from '../activity/journalStates.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { taskState } from '../changes/guestTasks.ts';
import { settingText, withMemoryUnits } from '../plans/changesText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { actionLabelMessages as labels } from './actionLabelMessages.ts';
import { historyPageMessages as messages } from './historyPageMessages.ts';
import { labelWriteSettings } from './writeSettingText.ts';

/** Describes the entries of the history that a user can cause: tasks, changed settings and actions. */

/** Whether an entry is a task, a change of settings or an action, rather than a state. */
export function isChange({ kind }: Pick<HistoryEntry, 'kind'>): boolean {
  return kind === 'task' || kind === 'config' || kind === 'action';
}

/** Returns who made a change: "mira via root@pam". It is empty for a state. */
export function whoText(entry: HistoryEntry): string {
  const [actor, user] = [entry.actor, entry.user].map((name) => (name == null ? null : plainText(name, 90)));
  if (actor != null && user != null) return commonMessages.actorVia({ actor, user });
  return (
    actor ??
    user ??
    (isChange(entry) && !entry.subject.startsWith(activationPrefix) ? commonMessages.unknown() : '')
  );
}

/** Returns what was changed: "memory 4 GiB → 8 GiB", "Snapshot". */
export function describeChange({ kind, detail, settings, node, targetNode }: HistoryEntry): string {
  if (detail === 'upload' || (detail && listActions.some((action) => detail.startsWith(`${action}_`))))
    return messages.actionWithValues({
      action: actionLabel(detail),
      values: plainText(settings?.[0]?.after ?? '', 300),
    });
  if (settings !== undefined) {
    const isPartlyPending = settings.some(({ isPending }) => !isPending);
    const values = (detail === 'settings_change' ? labelWriteSettings(settings) : settings)
      .map((change) =>
        isPartlyPending && change.isPending
          ? messages.pendingSetting({ change: describeSetting(change) })
          : describeSetting(change),
      )
      .join(', ');
    return detail?.startsWith('operate_') || detail === 'settings_change'
      ? messages.actionWithValues({ action: actionLabel(detail), values })
      : values;
  }
  if (node !== null && targetNode !== undefined)
    return messages.migration({ source: plainText(node, 80), target: plainText(targetNode, 80) });
  if (kind === 'task') return detail === null ? messages.task() : taskName(detail);
  return detail === null ? activityMessages.unknownAction() : actionLabel(detail);
}

/** Returns the result of a change. */
export function changeResult({
  subject,
  kind,
  detail,
  to,
  atMs,
  endMs,
  settings,
  result = 'unknown',
}: HistoryEntry): StateView {
  if (kind === 'task') {
    const times = { startSeconds: atMs / 1000, endSeconds: endMs === null ? null : endMs / 1000 };
    return { ...taskState({ type: detail ?? '', status: to, ...times }), sinceMs: null };
  }
  if (result === 'requested')
    return stateView(messages.unconfirmed, 'unknown', 'question', messages.unconfirmedExplanation());
  if (result === 'pending')
    return stateView(messages.pending, 'notice', 'clock', messages.pendingExplanation());
  if (subject.startsWith(activationPrefix))
    return stateView(messages.activated, 'neutral', 'pass', messages.activatedExplanation());
  if (settings?.length && settings.every(({ isReverted }) => isReverted))
    return stateView(messages.reverted, 'neutral', 'pass', messages.revertedExplanation());
  if (kind === 'config' && result === 'succeeded')
    return stateView(messages.applied, 'neutral', 'pass', messages.appliedExplanation());
  return journalState({ result, outcome: null });
}

function describeSetting({ key, before, after, isReverted }: SettingChange): string {
  if (isReverted) return messages.revertedSetting({ key: plainText(key, 60) });
  if (isFreeTextKey(key) && after !== null) return messages.textChanged({ key });
  if (before !== undefined) return settingText({ key, before, after });
  const value = withMemoryUnits({ key, before: null, after }).after;
  if (value === null) return changeTextMessages.keyRemoved({ key: plainText(key, 60) });
  return messages.settingSet({ key: plainText(key, 60), value: plainText(value, 100) });
}

const actionLabels: Readonly<Record<string, () => string>> = {
  intent_create: labels.createGuest,
  intent_update: labels.updateGuest,
  intent_apply: labels.apply,
  operate: labels.operate,
  console_open: labels.console,
  upload: labels.upload,
  guest_confirm: labels.confirmGuest,
  alarm_acknowledge: labels.acknowledge,
  alarm_acknowledgement_end: labels.endAcknowledgement,
  settings_change: labels.changeSettings,
  config_reload: labels.reloadConfig,
};

const requestSteps = {
  create: labels.request,
  approve: labels.approve,
  reject: labels.reject,
  unapprove: labels.unapprove,
  execute: labels.execute,
} as const;

function actionLabel(action: string): string {
  const operation = operationNames.find((name) => action === `operate_${name}`);
  if (operation !== undefined) return operations[operation].title;
  const [, subject, step] = /^(\w+)_request_(\w+)$/.exec(action) ?? [];
  const format = Object.entries(requestSteps).find(([name]) => name === step)?.[1];
  if (format !== undefined && (subject === 'deletion' || subject === 'rollback' || subject === 'restore'))
    return format({ action: labels[subject]() });
  if (format !== undefined && subject === 'set_retention') return format({ action: labels.retention() });
  if (format !== undefined && subject === 'confirm_guest') return format({ action: labels.confirmation() });
  if (format !== undefined && subject === 'delete_copies') return format({ action: labels.deletion() });
  if (format !== undefined && isReplicaAction(subject)) return format({ action: labels.replicaDeletion() });
  if (format !== undefined && subject === 'delete_volumes')
    return format({ action: labels.volumeDeletion() });
  const name = action.replace(/_(?:qemu|lxc)$/, '');
  return Object.hasOwn(actionLabels, name)
    ? (actionLabels[name]?.() ?? name)
    : capitalize(plainText(action.replaceAll('_', ' '), 60));
}
