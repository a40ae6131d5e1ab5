import assert from 'node:assert/strict';
import { waitUntil } from '../../scripts/lib/processes.ts';
import type { HostToScreenMessage, ScreenToHostMessage } from '../../src/contract/pages/screen.ts';
import { RfbServer } from '../../src/simulator/consoles/rfbServer.ts';
import { SimulatedTerminal } from '../../src/simulator/consoles/terminal.ts';
import { TextScreen } from '../../src/simulator/consoles/textScreen.ts';
import { screenMessages } from '../../webview/screen/screenMessages.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const password = 'Pa55word';

/** A script that returns the page's messages since the last call, with bytes in base64. */
const takeSent = `window.sentMessages.splice(0).map((message) => message.type === 'bytes'
  ? { type: 'bytes', text: btoa(String.fromCharCode(...message.bytes)) }
  : message)`;

describe('VM screen page', () => {
  let harness: PageHarness;
  /** `null` while the server is being replaced, so that neither one receives the other's data. */
  let server: RfbServer | null = null;
  let resets = 0;
  const requests: string[] = [];
  let pump: NodeJS.Timeout;

  const post = (message: HostToScreenMessage): Promise<void> => harness.post(message);
  const show = async (given: string): Promise<void> => {
    server = null;
    await post({ type: 'opened', title: 'VM 101 (web-1) · lab', password: given, hasTerminal: true });
    await harness.page.evaluate(takeSent);
    const framebuffer = new TextScreen();
    const shell = new SimulatedTerminal(
      { hostname: 'web-1', requiresLogin: true, upSinceMs: 0, now: () => 0 },
      (text) => framebuffer.write(text),
      () => undefined,
    );
    server = new RfbServer({
      name: 'web-1',
      password,
      screen: framebuffer,
      input: shell,
      onReset: () => {
        resets += 1;
      },
      send: (bytes) =>
        void harness.page.evaluate(
          `window.postMessage({ type: 'bytes', bytes: Uint8Array.from(atob('${bytes.toString('base64')}'), (one) => one.charCodeAt(0)) }, '*')`,
        ),
    });
  };
  const statusIs = (expected: string): Promise<unknown> =>
    waitUntil(
      `the page to say "${expected}"`,
      async () => {
        const text = await harness.page.getByRole('status').textContent();
        if (text !== expected) throw new Error(text ?? '');
        return true;
      },
      20_000,
    );

  before(async () => {
    harness = await openPage(1000, 'screen');
    pump = setInterval(() => {
      void harness.page.evaluate(takeSent).then((messages) => {
        for (const message of messages as (ScreenToHostMessage & { readonly text: string })[])
          if (message.type === 'bytes') server?.read(Buffer.from(message.text, 'base64'));
          else if (message.type !== 'ready') requests.push(message.type);
      });
    }, 20);
  });
  after(async () => {
    clearInterval(pump);
    await harness.close();
  });

  it('renders the screen under the content security policy', async () => {
    await statusIs(screenMessages.opening());
    await show(password);
    await statusIs('');
    const size = await harness.page.evaluate(
      `(() => { const { width, height } = document.querySelector('canvas'); return [width, height]; })()`,
    );
    assert.deepEqual(size, [640, 400]);
    assert.equal(await harness.page.getByRole('heading').textContent(), 'VM 101 (web-1) · lab');
  });

  it('sends Ctrl+Alt+Del', async () => {
    await harness.page.getByRole('button', { name: 'Ctrl+Alt+Del' }).click();
    await waitUntil('the VM to receive the keys', async () => resets === 1, 20_000);
  });

  it('shows why the console closed, and can reconnect', async () => {
    await post({ type: 'ended', reason: 'Proxmox closed it.' });
    await statusIs('Proxmox closed it.');
    assert.ok(await harness.page.getByRole('button', { name: 'Ctrl+Alt+Del' }).isDisabled());
    await harness.page.getByRole('button', { name: screenMessages.reconnect() }).click();
    await harness.page.getByRole('button', { name: screenMessages.openTerminal() }).click();
    await waitUntil('both requests', async () => requests.includes('openTerminal'), 20_000);
    assert.deepEqual(requests, ['reopen', 'openTerminal']);
    await show(password);
    await statusIs('');
  });

  it('shows that the VM rejected the login', async () => {
    await show('wrong');
    await statusIs(screenMessages.loginRejected({ reason: 'Authentication failed' }));
    assert.deepEqual(harness.errors, []);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await show(password);
      await statusIs('');
      await assertLayoutAndAccessibility(harness, 'screen', theme);
    });
});
