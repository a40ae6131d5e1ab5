import * as vscode from 'vscode';
import type { Confirmation } from '../../ui/changes/applyConfirmation.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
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
  const { title, prompt, expected, alternative, mismatchMessage } = confirmation;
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
      if ([expected, alternative].includes(box.value.trim())) answer(true);
      // The error replaces the prompt, so it must repeat what to type.
      else
        setInputBoxText(box, {
          validationMessage: hostMessages.typedConfirmationMismatch({ mismatchMessage, expected }),
        });
    });
    box.onDidHide(() => answer(false));
    box.show();
  });
}
