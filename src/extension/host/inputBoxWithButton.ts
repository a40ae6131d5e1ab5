import * as vscode from 'vscode';
import type { InputWithButtonOptions } from '../../ui/host/prompts.ts';
import { setInputBoxText } from '../dialogs.ts';

/**
 * Prompts for text. Resolves to the trimmed text and whether it was submitted with the button rather than Enter, or to
 * `undefined` if the user cancels.
 */
export function promptForTextWithButton(
  options: InputWithButtonOptions,
): Promise<{ readonly text: string; readonly wasButtonClicked: boolean } | undefined> {
  const box = vscode.window.createInputBox();
  setInputBoxText(box, options);
  box.value = options.value;
  box.ignoreFocusOut = true;
  box.buttons = [{ iconPath: new vscode.ThemeIcon(options.button.icon), tooltip: options.button.tooltip }];
  const validate = (): boolean => {
    const problem = options.validate(box.value.trim());
    setInputBoxText(box, { validationMessage: problem ?? '' });
    return problem === null;
  };
  return new Promise((resolve) => {
    const accept = (wasButtonClicked: boolean): void => {
      if (!validate()) return;
      resolve({ text: box.value.trim(), wasButtonClicked });
      box.hide();
    };
    box.onDidChangeValue(validate);
    box.onDidAccept(() => accept(false));
    box.onDidTriggerButton(() => accept(true));
    box.onDidHide(() => {
      resolve(undefined);
      box.dispose();
    });
    box.show();
  });
}
