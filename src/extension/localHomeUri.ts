import { homedir } from 'node:os';
import * as vscode from 'vscode';

/**
 * Returns the home folder on the machine that runs the extension. In a remote window, terminals and file dialogs use the
 * remote machine unless they are given such a `file:` URI.
 */
export function localHomeUri(): vscode.Uri {
  return vscode.Uri.file(homedir());
}
