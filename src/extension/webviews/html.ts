import { randomBytes } from 'node:crypto';
import * as vscode from 'vscode';

/**
 * Returns the HTML shell of a webview: a strict content security policy, and the extension's own styles and script. It contains no
 * untrusted text. The toolkit's controls read the nonce from a meta element when they add styles.
 *
 * @param bundle `screen` also allows `data:` images, for the VM's screen and cursor.
 */
export function pageHtml(
  webview: vscode.Webview,
  extensionUri: vscode.Uri,
  bundle: 'page' | 'screen' = 'page',
): string {
  const asset = (...segments: string[]): string =>
    webview.asWebviewUri(vscode.Uri.joinPath(extensionUri, 'dist', 'webview', ...segments)).toString();
  const nonce = randomBytes(18).toString('base64');
  const policy = [
    "default-src 'none'",
    `style-src ${webview.cspSource} 'nonce-${nonce}'`,
    `font-src ${webview.cspSource}`,
    `img-src ${webview.cspSource}${bundle === 'screen' ? ' data:' : ''}`,
    `script-src 'nonce-${nonce}'`,
  ].join('; ');
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta property="csp-nonce" content="${nonce}">
<meta name="viewport" content="width=device-width, initial-scale=1.0">
<link nonce="${nonce}" rel="stylesheet" href="${asset('codicon.css')}">
<link nonce="${nonce}" rel="stylesheet" href="${asset(`${bundle}.css`)}">
<title>Proxbox</title>
</head>
<body>
<div id="app"></div>
<script nonce="${nonce}" type="module" src="${asset(`${bundle}.js`)}"></script>
</body>
</html>`;
}
