// Entry point of the browser console, which the aggregator serves at /ui/.

import { RequestNotifier } from '../ui/approvals/requestNotifier.ts';
import { notifyOfRequest } from '../ui/flows/approvals/notifyOfRequest.ts';
import { mountNavigation } from './sidebar.ts';
import './disableCodeGeneration.ts';
import '@vscode/codicons/dist/codicon.css';
import { notifyOfRollingEvent } from '../ui/flows/rolling/rollingNotifications.ts';
import { UserFacingError } from '../ui/host/userFacingError.ts';
import { RollingEventDetector } from '../ui/rolling/rollingEvents.ts';
import { createBrowserHost } from './browserHost.ts';
import { showRowMenu } from './commandMenus.ts';
import { connect } from './connection/connect.ts';
import { mountToasts, toasts, wantsEventNotifications } from './dialogs/toasts.ts';
import { loadDeferredCode } from './loadDeferredCode.ts';
import { createMemoryLog } from './memoryLog.ts';
import { clusterIdAt } from './pageAddress.ts';
import { leaveIfSignedOut, requireSession } from './signIn.ts';
import { followTheme } from './theme.ts';
import { mountTopBar } from './topBar.ts';
import './styles/colors.css';
import './styles/frame.css';
import './styles/sidebar.css';
import './styles/dialogs.css';
import './styles/phone.css';

/** The rest of the code is loaded early, so that pages also open during a later outage. The delay lets the first data pass. */
const deferredCodeDelayMs = 3_000;

function createElement(tag: string, className: string): HTMLElement {
  return Object.assign(document.createElement(tag), { className });
}

function startConsole(): void {
  const sidebar = createElement('nav', 'sidebar');
  const header = createElement('header', 'top-bar');
  const pageRoot = createElement('div', '');
  const tabBar = createElement('nav', 'tab-bar');
  pageRoot.id = 'page';
  pageRoot.tabIndex = -1;
  document.body.replaceChildren(sidebar, header, pageRoot, tabBar);
  mountToasts();
  // Links and menus have no caller that could report that their code failed to load.
  window.addEventListener('unhandledrejection', (event) => {
    if (!(event.reason instanceof UserFacingError)) return;
    event.preventDefault();
    void toasts.notify('error', event.reason.message);
  });
  const log = createMemoryLog();
  const connection = connect(log, leaveIfSignedOut);
  const { context, router } = createBrowserHost(pageRoot, connection, log);
  mountTopBar(header, context, () => clusterIdAt(router.address), connection.catchUp);
  mountNavigation(sidebar, tabBar, context, router);
  connection.catchUp.onDidChange(() => router.redraw());
  pageRoot.addEventListener('contextmenu', (event) => showRowMenu(context, event));
  const rollingEvents = new RollingEventDetector();
  const requestNotifier = new RequestNotifier({ isEnabled: () => true });
  context.poller.onDidChange(() => {
    const requests = requestNotifier.check(context.poller.snapshots);
    const events = rollingEvents.check(context.poller.snapshots);
    if (!wantsEventNotifications()) return;
    for (const notification of requests)
      notifyOfRequest(context, notification).catch((error: unknown) =>
        log.error('Failed to show a notification about a request', { error }),
      );
    for (const event of events)
      notifyOfRollingEvent(context, event).catch((error: unknown) =>
        log.error('Failed to show a rolling update notification', { error }),
      );
  });
  void router.openLocation();
  // A failure is reported when the user needs the code.
  setTimeout(() => loadDeferredCode().catch(() => undefined), deferredCodeDelayMs);
}

followTheme();
requireSession()
  .then(startConsole)
  .catch((error: unknown) => {
    // startup.ts shows the errors of an empty page.
    document.body.replaceChildren();
    reportError(error);
  });
