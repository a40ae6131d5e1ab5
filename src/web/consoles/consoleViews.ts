import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import { mountScreen } from '../../../webview/screen/screenView.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { ConsoleOpener, TerminalOptions } from '../../ui/consoles/consoleOpener.ts';
import { type ScreenServices, ScreenSession } from '../../ui/consoles/screenSession.ts';
import { TerminalSession } from '../../ui/consoles/terminalSession.ts';
import { ConsoleDock } from './consoleDock.ts';

/** Lazy entry point for the terminal and the screen viewer, which are large. */

const dock = new ConsoleDock();

/** Shows the console of a guest or node in a new tab of the dock. */
export function showConsole(
  services: ScreenServices,
  opener: ConsoleOpener,
  session: ConsoleSession,
  { preparedCommand }: TerminalOptions,
): void {
  dock.add(opener.target.title, (root) => {
    if (session.display !== 'screen')
      return mountTerminal(root, new TerminalSession(opener, session, preparedCommand));
    const post = mountScreen(root, { send: (message) => screen.receive(message) });
    const screen: ScreenSession = new ScreenSession(services, opener, session, post);
    screen.receive({ type: 'ready' });
    return toDisposable(() => {
      screen.dispose();
      post({ type: 'ended', reason: '' });
    });
  });
}

function mountTerminal(root: HTMLElement, session: TerminalSession): Disposable {
  const terminal = new Terminal({
    fontSize: 13,
    fontFamily: 'ui-monospace, Consolas, monospace',
  });
  const fit = new FitAddon();
  const size = () => ({ columns: terminal.cols, rows: terminal.rows });
  terminal.loadAddon(fit);
  withStyleNonce(() => terminal.open(root));
  fit.fit();
  terminal.onData((text) => session.handleInput(text));
  terminal.onResize(() => session.setDimensions(size()));
  session.onDidWrite((text) => terminal.write(text));
  session.open(size());
  terminal.focus();
  const observer = new ResizeObserver(() => root.hidden || fit.fit());
  observer.observe(root);
  return toDisposable(() => {
    observer.disconnect();
    session.close();
    terminal.dispose();
  });
}

/** xterm.js adds style elements, and has no option for the nonce that the content security policy requires. */
function withStyleNonce(run: () => void): void {
  const nonce = document.querySelector<HTMLMetaElement>('meta[property="csp-nonce"]')?.content;
  const create = document.createElement.bind(document);
  Reflect.set(document, 'createElement', (tag: string) =>
    Object.assign(create(tag), tag === 'style' ? { nonce } : {}),
  );
  try {
    run();
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}
