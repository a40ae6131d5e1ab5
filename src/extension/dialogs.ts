import * as vscode from 'vscode';
import { escapeEditorMessage } from '../base/escapeEditorMessage.ts';

/*
 * Wrappers for VS Code's notifications, dialogs and input boxes. VS Code renders links and icons in these texts,
 * which can contain untrusted input, so the wrappers sanitize them. A test ensures that no other file calls the VS
 * Code functions directly.
 */

/** Shows an information message and resolves to the selected button. */
export function showInfo<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return vscode.window.showInformationMessage(escapeEditorMessage(text), ...buttons);
}

/** Shows a warning and resolves to the selected button. */
export function showWarning<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return vscode.window.showWarningMessage(escapeEditorMessage(text), ...buttons);
}

/** Shows an error and resolves to the selected button. */
export function showError<Button extends string>(
  text: string,
  ...buttons: readonly Button[]
): Thenable<Button | undefined> {
  return vscode.window.showErrorMessage(escapeEditorMessage(text), ...buttons);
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

/** Runs a task with a progress notification. */
export function withProgressNotification<T>(
  title: string,
  task: (
    report: (message: string, increment?: number) => void,
    token: vscode.CancellationToken,
  ) => Thenable<T>,
  { cancellable = false } = {},
): Thenable<T> {
  return vscode.window.withProgress(
    { location: vscode.ProgressLocation.Notification, title: escapeEditorMessage(title), cancellable },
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
