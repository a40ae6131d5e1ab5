import { html, nothing, render } from 'lit';
import { formatTime } from '../base/formatTime.ts';
import { hasPermissionAnywhere } from '../contract/access/grants.ts';
import { offersCreation } from '../domain/summary/fleetShape.ts';
import { actorName } from '../domain/text/actorName.ts';
import type { FlowContext } from '../ui/flows/flowContext.ts';
import type { PickItem } from '../ui/host/prompts.ts';
import { summarizeQuorum } from '../ui/quorum/quorumSummary.ts';
import { escapeIcons } from '../ui/text/markdown.ts';
import { showCommands } from './commandMenus.ts';
import type { CatchUpMonitor } from './connection/catchUpMonitor.ts';
import { button, iconButton } from './dialogs/dialog.ts';
import { icon, iconText } from './dialogs/iconText.ts';
import { toggleEventNotifications, wantsEventNotifications } from './dialogs/toasts.ts';
import { signOut } from './signIn.ts';
import { chooseTheme, chosenTheme, themes } from './theme.ts';
import { webMessages } from './webMessages.ts';

/** Draws the bar above every page: search, the worst problem of the fleet, Create and the account. */
export function mountTopBar(
  root: HTMLElement,
  context: FlowContext,
  shownClusterId: () => string | undefined,
  catchUp: CatchUpMonitor,
): void {
  const { host, model, clock } = context;
  const search = () => host.runCommand('proxbox.view.search');
  let timer: ReturnType<typeof setTimeout> | undefined;
  const draw = (): void => {
    const { text, background, target, nextTickMs } = summarizeQuorum(model, clock.now());
    const { staleSinceMs } = catchUp;
    clearTimeout(timer);
    if (nextTickMs !== null) timer = setTimeout(draw, nextTickMs);
    document.documentElement.classList.toggle('stale', staleSinceMs !== null);
    render(
      html`<div class="top-row">
        <button type="button" class="search-field" aria-keyshortcuts="Control+K Meta+K" @click=${search}>${icon('search')}<span class="hint">${webMessages.searchHint()}</span><kbd aria-hidden="true">${webMessages.searchKey()}</kbd></button>
        <button type="button" class="fleet-status ${background}" @click=${() => host.runCommand(target.command, target.argument)}>${iconText(text)}</button>
        ${canCreate(context) ? button(webMessages.create(), () => showCreateMenu(context, shownClusterId()), true) : nothing}
        ${iconButton('account', webMessages.account(), () => showAccountMenu(context))}</div>
      <div role="status">${staleSinceMs === null ? nothing : html`<p class="stale-notice">${icon('history')} ${webMessages.catchingUp({ time: formatTime(staleSinceMs) })}</p>`}</div>`,
      root,
    );
  };
  model.onDidChange(draw);
  context.poller.onDidChange(draw);
  catchUp.onDidChange(draw);
  draw();
  document.addEventListener('keydown', (event) => {
    const isSearch = event.key === 'k' && (event.ctrlKey || event.metaKey);
    if (
      (!isSearch && event.key !== 'F1') ||
      event.defaultPrevented ||
      document.querySelector('dialog') !== null
    )
      return;
    event.preventDefault();
    void (isSearch ? search() : showCommands(context));
  });
}

function canCreate({ model, poller }: FlowContext): boolean {
  const me = poller.snapshots[0]?.me;
  return (
    me?.intent_available === true &&
    model.clusters().some(offersCreation) &&
    (['intent_create_vm', 'intent_create_lxc'] as const).some((permission) =>
      hasPermissionAnywhere(me, permission),
    )
  );
}

async function showCreateMenu({ host }: FlowContext, clusterId: string | undefined): Promise<void> {
  const items = [
    { label: `$(vm) ${webMessages.createVm()}`, command: 'proxbox.guest.createVm' },
    { label: `$(package) ${webMessages.createContainer()}`, command: 'proxbox.guest.createContainer' },
    { label: `$(cloud-upload) ${webMessages.upload()}`, command: 'proxbox.storage.upload' },
  ] as const;
  const choice = await host.pick(items, { title: webMessages.create() });
  if (choice !== undefined) await host.runCommand(choice.command, clusterId);
}

async function showAccountMenu({ host, poller }: FlowContext): Promise<void> {
  const me = poller.snapshots[0]?.me;
  const choice = await host.pick(
    [
      { label: webMessages.theme(), isSeparator: true },
      ...themes.map((theme) => ({
        label: `$(${theme === chosenTheme() ? 'check' : 'blank'}) ${webMessages[`${theme}Theme`]()}`,
        run: () => chooseTheme(theme),
      })),
      { label: webMessages.account(), isSeparator: true },
      {
        label: wantsEventNotifications()
          ? `$(bell-slash) ${webMessages.turnNotificationsOff()}`
          : `$(bell) ${webMessages.turnNotificationsOn()}`,
        run: toggleEventNotifications,
      },
      ...(me?.intent_available
        ? [
            {
              label: `$(key) ${webMessages.manageAccess()}`,
              run: () => host.runCommand('proxbox.showAccess'),
            },
          ]
        : []),
      { label: `$(book) ${webMessages.openManual()}`, run: () => host.runCommand('proxbox.view.openManual') },
      { label: `$(sign-out) ${webMessages.signOut()}`, run: signOut },
    ] as (PickItem & { run?(): unknown })[],
    {
      title:
        me == null
          ? webMessages.account()
          : webMessages.signedInAs({ user: escapeIcons(actorName(me.actor)) }),
    },
  );
  await choice?.run?.();
}
