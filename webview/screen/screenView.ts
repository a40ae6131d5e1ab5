import RFB from '@novnc/novnc';
import type { HostToScreenMessage, ScreenToHostMessage } from '../../src/contract/pages/screen.ts';
import { HostChannel } from './hostChannel.ts';
import { screenMessages } from './screenMessages.ts';
import './screenView.css';

export interface ScreenOptions {
  readonly send: (message: ScreenToHostMessage) => void;
  readonly isFitted?: boolean;
  readonly onFitChanged?: (isFitted: boolean) => void;
}

/** Shows a VM's screen with noVNC, and returns the function that takes the host's messages. */
export function mountScreen(
  root: HTMLElement,
  { send, isFitted = true, onFitChanged }: ScreenOptions,
): (message: HostToScreenMessage) => void {
  const bar = document.createElement('div');
  bar.className = 'bar';
  bar.setAttribute('role', 'toolbar');
  const title = document.createElement('h1');
  const status = document.createElement('span');
  status.className = 'status';
  status.setAttribute('role', 'status');
  const screen = document.createElement('div');
  screen.className = 'screen';

  let rfb: RFB | null = null;
  let channel: HostChannel | null = null;
  /** The reason for a failed login. It takes precedence over the generic disconnect that follows. */
  let loginError: string | null = null;
  let shouldFitToWindow = isFitted;

  const button = (label: string, onClick: () => void): HTMLButtonElement => {
    const element = document.createElement('button');
    element.textContent = label;
    element.addEventListener('click', onClick);
    return element;
  };
  const ctrlAltDelButton = button('Ctrl+Alt+Del', () => {
    rfb?.sendCtrlAltDel();
    rfb?.focus();
  });
  const fitButton = button(screenMessages.fitToWindow(), () => {
    shouldFitToWindow = !shouldFitToWindow;
    onFitChanged?.(shouldFitToWindow);
    applyScaling();
    rfb?.focus();
  });
  const terminalButton = button(screenMessages.openTerminal(), () => send({ type: 'openTerminal' }));
  const reconnectButton = button(screenMessages.reconnect(), () => send({ type: 'reopen' }));
  bar.append(title, status, ctrlAltDelButton, fitButton, terminalButton, reconnectButton);
  root.classList.add('screen-view');
  root.append(bar, screen);

  function applyScaling(): void {
    fitButton.setAttribute('aria-pressed', String(shouldFitToWindow));
    if (rfb !== null) rfb.scaleViewport = shouldFitToWindow;
  }

  /** Updates the status text and the buttons. The text is empty while the screen is connected. */
  function setStatus(text: string, state: 'connecting' | 'connected' | 'closed'): void {
    status.textContent = text;
    ctrlAltDelButton.disabled = state !== 'connected';
    reconnectButton.hidden = state !== 'closed';
  }

  function startViewer({
    title: name,
    password,
    hasTerminal,
  }: Extract<HostToScreenMessage, { type: 'opened' }>): void {
    stopViewer();
    loginError = null;
    title.textContent = name;
    terminalButton.hidden = !hasTerminal;
    setStatus(screenMessages.connecting(), 'connecting');
    // Copy the bytes, because noVNC reuses its buffer after the call.
    const hostChannel = new HostChannel((bytes) => send({ type: 'bytes', bytes: bytes.slice() }));
    const viewer = new RFB(screen, hostChannel, { credentials: { password }, shared: true });
    viewer.background = 'transparent';
    viewer.addEventListener('connect', () => {
      setStatus('', 'connected');
      viewer.focus();
    });
    viewer.addEventListener('securityfailure', ({ detail }) => {
      loginError =
        detail.reason === undefined
          ? screenMessages.loginRejectedWithoutReason()
          : screenMessages.loginRejected({ reason: detail.reason });
      setStatus(loginError, 'closed');
    });
    viewer.addEventListener('disconnect', ({ detail }) => {
      if (rfb !== viewer) return;
      rfb = null;
      if (!detail.clean) setStatus(loginError ?? screenMessages.decodeFailed(), 'closed');
    });
    channel = hostChannel;
    rfb = viewer;
    applyScaling();
  }

  function stopViewer(): void {
    const viewer = rfb;
    rfb = null;
    viewer?.disconnect();
    channel?.close();
    channel = null;
  }

  applyScaling();
  setStatus(screenMessages.opening(), 'connecting');
  terminalButton.hidden = true;
  return (data) => {
    switch (data.type) {
      case 'opened':
        startViewer(data);
        return;
      case 'bytes':
        channel?.receive(data.bytes);
        return;
      case 'opening':
        setStatus(screenMessages.opening(), 'connecting');
        return;
      case 'ended':
        stopViewer();
        setStatus(loginError ?? data.reason, 'closed');
    }
  };
}
