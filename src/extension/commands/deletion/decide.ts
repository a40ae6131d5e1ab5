import * as vscode from 'vscode';
import { systemClock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import { capitalized } from '../../../base/text.ts';
import type { DeletionRequest, DeletionTarget } from '../../../contract/intent/deletionRequest.ts';
import {
  approveConfirmation,
  deletionObstacle,
  executeConfirmation,
} from '../../../ui/approvals/deletionConfirmations.ts';
import { aboutDeletion } from '../../../ui/approvals/deletionPage.ts';
import type { DeletionAddress } from '../../../ui/approvals/deletionRows.ts';
import { endSentence } from '../../../ui/changes/deletionStates.ts';
import { asShown, guestLabel } from '../../../ui/changes/guestLabel.ts';
import { wordsOf } from '../../../ui/changes/requestWords.ts';
import { taskOfRequest } from '../../../ui/changes/taskLogText.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { confirmed } from '../../intent/typedConfirmation.ts';
import { watchInNotice } from '../../intent/watchInNotice.ts';
import { showError, showInfo, showWarning } from '../../messages.ts';
import type { ConsolePages } from '../../webviews/consolePages.ts';
import { OperatorError } from '../commandRegistry.ts';
import { ask, type Chosen, chooseAddress, readChosen, selectedAddresses, send } from './chosenRequest.ts';

/** Opens the page of a request. */
export async function openDeletion(views: WriteViews, pages: ConsolePages, argument: unknown): Promise<void> {
  const address = await chooseAddress(views, argument, null);
  if (address !== undefined) await pages.open('proxbox.deletion', aboutDeletion(address));
}

export async function compareDeletion(views: WriteViews, argument: unknown): Promise<void> {
  const address = await chooseAddress(views, argument, null);
  if (address !== undefined) await views.comparisons.open(address);
}

/** Agrees to a deletion that somebody else asked for, after the VMID was typed. */
export async function approveDeletion(views: WriteViews, argument: unknown, all: unknown): Promise<void> {
  const chosen = await choose(views, argument, all, 'approve');
  if (chosen === undefined) return;
  if (!(await confirmed(approveConfirmation(chosen.request, serverNowOf(views, chosen.address))))) return;
  await send(views, chosen, (intent) => intent.approveDeletion(chosen.request.id, targetOf(chosen.request)));
  const { noun, done } = wordsOf(chosen.request);
  void showInfo(
    `${guestLabel(chosen.request)}: ${noun} approved. Nothing is ${done} before somebody executes it.`,
  );
}

/** Destroys the guest of an approved request, after its name was typed, and follows to the end. */
export async function executeDeletion(views: WriteViews, argument: unknown, all: unknown): Promise<void> {
  const chosen = await choose(views, argument, all, 'execute');
  if (
    chosen === undefined ||
    !(await confirmed(executeConfirmation(chosen.request, serverNowOf(views, chosen.address))))
  )
    return;
  const { request, address } = chosen;
  await send(views, chosen, (intent) => intent.executeDeletion(request.id, targetOf(request)));
  const seen = watchEnd(views, address);
  const watched = await watchInNotice(`${capitalized(wordsOf(request).doing)} ${guestLabel(request)}`, {
    who: guestLabel(request),
    ended: seen.ended,
    task: () => {
      const now = views.desk.request(address.connectionId, address.requestId);
      return now === undefined ? null : taskOfRequest(address.connectionId, now);
    },
    progress: {
      tell: () => ({ words: views.desk.picture(address.connectionId)?.failure ?? '', share: 0 }),
      onDidChange: views.desk.onDidChange,
    },
  });
  seen.dispose();
  // The view and the page go on showing it; no end is claimed that was not seen.
  if (watched === 'stopped') return;
  const last = views.desk.request(address.connectionId, address.requestId);
  const isOn = views.services.registry.active.has(address.connectionId);
  if (isOn && last?.state === 'approved') {
    const why = last.error ?? last.history.at(-1)?.note ?? `Nothing was ${wordsOf(request).done}.`;
    void showWarning(`${guestLabel(request)}: ${why} The request stays approved and can be executed again.`);
    return;
  }
  if (last === undefined || last.state === 'executing' || last.state === 'approved') {
    void showWarning(
      `${guestLabel(request)}: not followed any more, because its connection was switched off. Whether it was ${wordsOf(request).done} is not known; look at the request once it is on again.`,
    );
    return;
  }
  const task = taskOfRequest(address.connectionId, last);
  const isGood = last.state === 'succeeded';
  const show = !isGood ? showError : last.outcome === 'done_with_warnings' ? showWarning : showInfo;
  // The notice may stand for long; what was asked for is over.
  void show(
    endSentence(asShown(views.services.model, address.connectionId, last)),
    ...(task === null ? [] : ['Open Task Log']),
  ).then((choice) =>
    choice === undefined ? undefined : vscode.commands.executeCommand('proxbox.intent.openTaskLog', task),
  );
}

/** Its end is the request not executing any more. A server that is silent is waited for. */
function watchEnd(
  views: WriteViews,
  { connectionId, requestId }: DeletionAddress,
): Disposable & { readonly ended: Promise<void> } {
  const owned = new DisposableStore();
  let hasBegun = false;
  const ended = new Promise<void>((resolve) => {
    const look = (): void => {
      const isOn = views.services.registry.active.has(connectionId);
      const { state, executed_at: orderedS } = views.desk.request(connectionId, requestId) ?? {};
      hasBegun ||= state === 'executing';
      // A server that was restarted goes on with an order that it did not give.
      const isOrdered = state === 'approved' && (!hasBegun || orderedS !== null);
      if (isOn && (state === 'executing' || isOrdered)) return;
      owned.dispose();
      resolve();
    };
    owned.add(views.desk.watch());
    owned.add(views.desk.onDidChange(look));
    look();
  });
  return { ended, dispose: () => owned.dispose() };
}

/** The time by the clock of a request's server. */
function serverNowOf(views: WriteViews, { connectionId }: DeletionAddress): number {
  return systemClock.now() - views.services.model.clockOffsetMs(connectionId);
}

/** What is repeated to the server is what was on screen, not what it holds meanwhile. */
function targetOf({ vmid, node, kind, action, snapshot }: DeletionRequest): DeletionTarget {
  if (node === null || kind === 'unknown' || action === 'unknown')
    throw new OperatorError('The server did not report which guest this is. Nothing was sent.');
  // Older servers know deletions alone, and refuse words that they do not know.
  return action === 'destroy'
    ? { vmid, node, kind }
    : { vmid, node, kind, action, ...(snapshot === null ? {} : { snapshot: snapshot.name }) };
}

/**
 * The request to approve or execute, compared with its guest. Never several at once: each is looked at, typed and answered
 * for by itself.
 */
async function choose(
  views: WriteViews,
  argument: unknown,
  all: unknown,
  verb: 'approve' | 'execute',
): Promise<Chosen | undefined> {
  if (selectedAddresses(all).length > 1)
    throw new OperatorError(`Only one request at a time can be ${verb}d. Select one.`);
  const address = await chooseAddress(views, argument, verb);
  if (address === undefined) return undefined;
  const chosen = await readChosen(views, address, verb);
  // The page may have been open for long; what is asked to be typed is about the guest as it is now.
  const comparison = await ask(views, address, (intent) => intent.compareDeletion(address.requestId));
  const obstacle = deletionObstacle(chosen.request, comparison);
  if (obstacle !== null) throw new OperatorError(obstacle);
  return chosen;
}
