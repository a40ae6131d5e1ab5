import { joinSentences } from '../../../base/text.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { rollingTitle } from '../../../domain/text/rollingLabels.ts';
import type { RollingEvent } from '../../rolling/rollingEvents.ts';
import { runPageKey } from '../../rolling/rollingPageKey.ts';
import { rollingPageMessages } from '../../rolling/rollingPageMessages.ts';
import { rollingUpdateState, stepKey } from '../../rolling/rollingStates.ts';
import type { FlowContext } from '../flowContext.ts';
import { openNodeShell } from './nodeShell.ts';
import { rollingCommandMessages as messages } from './rollingCommandMessages.ts';

/**
 * Notifies the user of a manual step or of the end of a run. The window that started the run also opens the terminal.
 *
 * @param claim resolves to whether this window should show the notification, instead of another one.
 */
export async function notifyOfRollingEvent(
  context: FlowContext,
  { kind, snapshot, run }: RollingEvent,
  claim?: (eventId: string) => Promise<boolean>,
): Promise<void> {
  const { connectionId } = snapshot;
  const title = rollingTitle(run.mode, snapshot.clusterNameOf(run.cluster));
  const state = rollingUpdateState(run);
  const step = kind === 'manualStep' ? run.manual_step : null;
  const count = run.leftovers.length;
  const text =
    step === null
      ? joinSentences(
          messages.ended({ title, state: state.label }),
          count === 0 ? null : rollingPageMessages.unrevertedChangeCount({ count }),
        )
      : messages.manualStep({ title, node: nameText(step.node) });
  // The step can end while another window has its turn.
  const ended = step === null ? undefined : stepEnded(context, connectionId, run.run_uuid, stepKey(step));
  const notify = () =>
    context.host.notify(
      state.tone === 'warn' ? 'warning' : 'info',
      text,
      { show: rollingPageMessages.showProgress() },
      ended,
    );
  const eventId = `rolling ${connectionId}/${run.run_uuid} ${step === null ? kind : stepKey(step)}`;
  const choice =
    claim === undefined ? notify() : claim(eventId).then((isOwn) => (isOwn ? notify() : undefined));
  const entry = context.model
    .clusters()
    .find(({ connection, record }) => connection.id === connectionId && record.key === run.cluster);
  // Without a terminal, the command would appear in a dialog that interrupts the user. The run's page shows it.
  const shouldOpenShell =
    context.host.terminal !== undefined && context.startedRollingUpdates.has(run.run_uuid);
  if (step !== null && entry !== undefined && shouldOpenShell) {
    const via = entry.connection.kind === 'demo' ? 'console' : 'ssh';
    // A failure is only logged. The page shows the error if the user retries from there.
    void openNodeShell(
      context,
      { clusterId: entry.id, node: step.node, command: step.command, via },
      true,
    ).catch((error: unknown) =>
      context.logger.warn('Failed to open the terminal of a manual step', { error }),
    );
  }
  if ((await choice) !== undefined)
    await context.host.runCommand(
      'proxbox.rollingUpdate.open',
      runPageKey({ connectionId, runUuid: run.run_uuid }),
    );
}

/** Resolves when a run no longer waits at a manual step. */
function stepEnded(
  { poller }: FlowContext,
  connectionId: string,
  runUuid: string,
  key: string,
): Promise<void> {
  return new Promise((resolve) => {
    const subscription = poller.onDidChange(() => {
      const run = poller.snapshot(connectionId)?.rollingUpdates?.find(({ run_uuid }) => run_uuid === runUuid);
      if (run?.ended_at === null && run.manual_step !== null && stepKey(run.manual_step) === key) return;
      subscription.dispose();
      resolve();
    });
  });
}
