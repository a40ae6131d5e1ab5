import * as vscode from 'vscode';
import type { Confirmation } from '../../ui/changes/applyConfirmation.ts';
import { checkTypedAnswer } from '../../ui/host/typedAnswer.ts';
import { setInputBoxText, showModal } from '../dialogs.ts';

/**
 * Asks for confirmation with a modal dialog or an input box. The input box stays open when it loses focus, is never
 * prefilled, and validates only on Enter.
 */
export function requestConfirmation(confirmation: Confirmation): Promise<boolean> {
  return confirmation.kind === 'modal' ? confirmWithDialog(confirmation) : confirmByTyping(confirmation);
}

async function confirmWithDialog(confirmation: Extract<Confirmation, { kind: 'modal' }>): Promise<boolean> {
  const { title, detail, button } = confirmation;
  return (await showModal(title, detail, button)) === button;
}

function confirmByTyping(confirmation: Extract<Confirmation, { kind: 'typed' }>): Promise<boolean> {
  const { title, prompt } = confirmation;
  const box = vscode.window.createInputBox();
  setInputBoxText(box, { title, prompt });
  box.ignoreFocusOut = true;
  return new Promise((resolve) => {
    const answer = (value: boolean): void => {
      resolve(value);
      box.dispose();
    };
    box.onDidChangeValue(() => {
      setInputBoxText(box, { validationMessage: '' });
    });
    box.onDidAccept(() => {
      const validationMessage = checkTypedAnswer(confirmation, box.value);
      if (validationMessage === null) answer(true);
      else setInputBoxText(box, { validationMessage });
    });
    box.onDidHide(() => answer(false));
    box.show();
  });
}
