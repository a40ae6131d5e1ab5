import type { HostToScreenMessage } from '../../src/contract/pages/screen.ts';
import '../theme.css';
import { mountScreen } from './screenView.ts';
import './screen.css';

/** Entry point of the editor's webview that shows a VM's screen. */

const editor = acquireVsCodeApi<{ readonly isFitted: boolean }>();
const main = document.createElement('main');
(document.getElementById('app') ?? document.body).append(main);
const receive = mountScreen(main, {
  send: (message) => editor.postMessage(message),
  isFitted: editor.getState()?.isFitted,
  onFitChanged: (isFitted) => editor.setState({ isFitted }),
});
window.addEventListener('message', ({ data }: MessageEvent<HostToScreenMessage | null>) => {
  if (data !== null) receive(data);
});
editor.postMessage({ type: 'ready' });
