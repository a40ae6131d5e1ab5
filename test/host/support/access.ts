import { strict as assert } from 'node:assert';
import * as vscode from 'vscode';
import { confirmationInputs } from '../../../src/contract/pages/changePreview.ts';
import type { TestApi } from '../../../src/extension/extension.ts';
import { isConfirmationKey } from '../../../src/ui/flows/confirmationPages.ts';

/** Helpers to access the running extension and to stub VS Code's prompts in host tests. */

export const extensionId = 'proxbox.proxbox-operator-console';

/** Activates the extension and returns the internals that it exposes in test mode. */
export async function access(): Promise<TestApi> {
  const extension = vscode.extensions.getExtension<TestApi | undefined>(extensionId);
  assert.ok(extension, `${extensionId} is not installed`);
  const testAccess = await extension.activate();
  assert.ok(testAccess, 'the extension is not running in test mode');
  await testAccess.services.registry.ready;
  return testAccess;
}

/** Replaces the connection list in the user settings. */
export async function setConnections(list: unknown): Promise<void> {
  await vscode.workspace
    .getConfiguration('proxbox')
    .update('connections', list, vscode.ConfigurationTarget.Global);
}

/** Polls `read` until it returns a value other than `undefined`. On timeout, the error includes the last state. */
export async function eventually<T>(
  what: string,
  read: () => T | undefined | Promise<T | undefined>,
  describeState: () => unknown = () => '',
  deadlineMs = 90_000,
): Promise<T> {
  const until = Date.now() + deadlineMs;
  for (;;) {
    const value = await read();
    if (value !== undefined) return value;
    if (Date.now() > until)
      throw new Error(`Timed out waiting for ${what}. Last state: ${JSON.stringify(describeState())}`);
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}

type PromptFunction =
  | 'showQuickPick'
  | 'showInputBox'
  | 'showWarningMessage'
  | 'showErrorMessage'
  | 'showInformationMessage'
  | 'showOpenDialog'
  | 'showSaveDialog'
  | 'withProgress';

/** Stubs one of VS Code's prompt functions while `body` runs. The e2e suite tests the real prompts. */
export async function withStubbedPrompt<T>(
  promptFunction: PromptFunction,
  answer: (...args: readonly unknown[]) => unknown,
  body: () => Promise<T>,
): Promise<T> {
  // A new notification waits for the previous one, and would miss its stub.
  if (promptFunction.endsWith('Message')) await vscode.commands.executeCommand('notifications.clearAll');
  const original = Object.getOwnPropertyDescriptor(vscode.window, promptFunction);
  assert.ok(original, promptFunction);
  Object.defineProperty(vscode.window, promptFunction, {
    configurable: true,
    writable: true,
    value: async (...args: unknown[]) => answer(...args),
  });
  try {
    return await body();
  } finally {
    Object.defineProperty(vscode.window, promptFunction, original);
  }
}

/** Types a text into every input box and confirmation page that opens while `body` runs, and accepts it. */
export async function withTypedInput<T>(text: string, body: () => Promise<T>): Promise<T> {
  const original = vscode.window.createInputBox;
  const fake = (): vscode.InputBox => {
    const box = original();
    const accepted = new vscode.EventEmitter<void>();
    return new Proxy(box, {
      get(target, name) {
        if (name === 'onDidAccept') return accepted.event;
        if (name === 'show')
          return () => {
            target.show();
            target.value = text;
            accepted.fire();
            target.hide();
          };
        const value: unknown = Reflect.get(target, name, target);
        return typeof value === 'function' ? value.bind(target) : value;
      },
      set: (target, name, value) => Reflect.set(target, name, value, target),
    });
  };
  Object.defineProperty(vscode.window, 'createInputBox', { configurable: true, writable: true, value: fake });
  const { pages } = await access();
  const timer = setInterval(async () => {
    const pageKey = pages.activePageKey('proxbox.plan');
    if (pageKey === undefined || !isConfirmationKey(pageKey)) return;
    const page = await pages.open('proxbox.plan', pageKey).catch(() => undefined);
    // Only the first answer counts, so a text that does not match cancels.
    for (const name of [confirmationInputs.confirm, confirmationInputs.cancel])
      void page?.handle({ kind: 'input', name, value: text });
  }, 50);
  try {
    return await body();
  } finally {
    clearInterval(timer);
    Object.defineProperty(vscode.window, 'createInputBox', {
      configurable: true,
      writable: true,
      value: original,
    });
  }
}

/** Closes every page of the extension. */
export async function closePages(): Promise<void> {
  await vscode.commands.executeCommand('workbench.action.closeAllEditors');
}

export function openTabs(): vscode.Tab[] {
  return vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs);
}
