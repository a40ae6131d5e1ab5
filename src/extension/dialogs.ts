import * as vscode from 'vscode';
import { systemClock } from '../base/clock.ts';
import { escapeEditorMessage } from '../base/escapeEditorMessage.ts';
import { waitWithTimeout } from '../base/waitWithTimeout.ts';

/*
 * Wrappers for VS Code's notifications, dialogs and input boxes. VS Code renders links and icons in these texts,
 * which can contain untrusted input, so the wrappers sanitize them. A test ensures that no other file calls the VS
 * Code functions directly.
 */

/** VS Code hides a pop-up after at most this time, unless it is an error with buttons. */
const toastLifetimeMs = 15_000;
const minToastMs = 2_000;

interface Toast {
  readonly atMs: number;
  readonly closed: Promise<unknown>;
  untilMs: number;
}

let lastToast: Toast | null = null;

/** Shows a pop-up once our previous one could be read, and moves that to the notification center. */
function replaceToast<T>(show: () => Thenable<T>, isSticky: boolean): Promise<T> {
  const previous = lastToast;
  const nowMs = systemClock.monotonicMs();
  const isCovered = (): boolean => nowMs < (previous?.untilMs ?? 0);
  const waitMs = previous !== null && isCovered() ? Math.max(0, previous.atMs + minToastMs - nowMs) : 0;
  const showInTurn = async (): Promise<T> => {
    if (previous !== null && waitMs > 0) await waitWithTimeout(previous.closed, systemClock, waitMs);
    if (isCovered()) await hideToasts();
    return show();
  };
  const result = showInTurn();
  const toast: Toast = {
    atMs: nowMs + Math.min(waitMs, minToastMs),
    untilMs: isSticky ? Number.POSITIVE_INFINITY : nowMs + waitMs + toastLifetimeMs,
    closed: Promise.allSettled([result]).then(() => {
      toast.untilMs = 0;
    }),
  };
  lastToast = toast;
  return result;
}

/** Shows an information message and resolves to the selected button. */
export function showInfo<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return replaceToast(
    () => vscode.window.showInformationMessage(escapeEditorMessage(text), ...buttons),
    false,
  );
}

/** Shows a warning and resolves to the selected button. */
export function showWarning<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return replaceToast(() => vscode.window.showWarningMessage(escapeEditorMessage(text), ...buttons), false);
}

/** Shows an error and resolves to the selected button. */
export function showError<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return replaceToast(
    () => vscode.window.showErrorMessage(escapeEditorMessage(text), ...buttons),
    buttons.length > 0,
  );
}

const openDialogs = new Set<string>();

/**
 * Shows a modal dialog. Resolves to `undefined` if it is dismissed or the same dialog is already open: a double click
 * runs a command twice, which would otherwise prompt twice.
 */
export async function showModal<Button extends string>(
  text: string,
  detail: string,
  ...buttons: readonly Button[]
): Promise<Button | undefined> {
  const question = `${text}\n${detail}`;
  if (openDialogs.has(question)) return undefined;
  openDialogs.add(question);
  try {
    return await vscode.window.showWarningMessage(
      escapeEditorMessage(text),
      { modal: true, detail: escapeEditorMessage(detail) },
      ...buttons,
    );
  } finally {
    openDialogs.delete(question);
  }
}

/** Runs a task with a progress notification, or with a spinner in the status bar if a page shows its progress. */
export function withProgressNotification<T>(
  title: string,
  task: (
    report: (message: string, increment?: number) => void,
    token: vscode.CancellationToken,
  ) => Thenable<T>,
  { cancellable = false, isOnPage = false } = {},
): Thenable<T> {
  return vscode.window.withProgress(
    {
      location: isOnPage ? vscode.ProgressLocation.Window : vscode.ProgressLocation.Notification,
      title: escapeEditorMessage(title),
      cancellable,
    },
    (progress, token) =>
      task(
        (message, increment) =>
          progress.report({
            message: escapeEditorMessage(message),
            ...(increment === undefined ? {} : { increment }),
          }),
        token,
      ),
  );
}

/** Hides all notification toasts. Their notifications remain in the notification center. */
export async function hideToasts(): Promise<void> {
  await vscode.commands.executeCommand('notifications.hideToasts');
}

/** Hides our last pop-up if it would stay on the screen. A later one, such as the result of a fix, remains readable. */
export async function hideStickyToast(): Promise<void> {
  if (lastToast?.untilMs === Number.POSITIVE_INFINITY) await hideToasts();
}

/** Prompts for one line of text, and stays open when it loses focus. Resolves to `undefined` if the user cancels. */
export function promptForText(options: vscode.InputBoxOptions): Thenable<string | undefined> {
  const { title, prompt, validateInput } = options;
  return vscode.window.showInputBox({
    ...options,
    ignoreFocusOut: true,
    ...(title === undefined ? {} : { title: escapeEditorMessage(title) }),
    ...(prompt === undefined ? {} : { prompt: escapeEditorMessage(prompt) }),
    ...(validateInput === undefined
      ? {}
      : {
          validateInput: async (text: string) => {
            const error = await validateInput(text);
            return typeof error === 'string' ? escapeEditorMessage(error) : error;
          },
        }),
  });
}

/** The texts of an input box. */
export interface InputBoxText {
  readonly title?: string;
  readonly prompt?: string;
  readonly validationMessage?: string;
}

/** Sanitizes and sets the texts of an input box. */
export function setInputBoxText(
  box: vscode.InputBox,
  { title, prompt, validationMessage }: InputBoxText,
): void {
  if (title !== undefined) box.title = escapeEditorMessage(title);
  if (prompt !== undefined) box.prompt = escapeEditorMessage(prompt);
  if (validationMessage !== undefined) box.validationMessage = escapeEditorMessage(validationMessage);
}
