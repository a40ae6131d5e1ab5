import { html, nothing, render, svg, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { Tone } from '../contract/stateView.ts';
import { countedAlarms } from '../domain/alarms/alarmProminence.ts';
import { clusterDisplayName } from '../domain/fleet/clusterNames.ts';
import { notReportedState } from '../domain/states/states.ts';
import { clusterHealth } from '../domain/summary/clusterHealth.ts';
import { clusterPageKey } from '../ui/cluster/clusterPageKey.ts';
import type { FlowContext } from '../ui/flows/flowContext.ts';
import { navigationDestinations } from '../ui/flows/navigation.ts';
import type { PageType } from '../ui/host/pageTypes.ts';
import { commonMessages } from '../ui/text/commonMessages.ts';
import { showCommands } from './commandMenus.ts';
import { icon } from './dialogs/iconText.ts';
import { clusterIdAt, defaultAddress, formatAddress, type PageAddress } from './pageAddress.ts';
import type { Router } from './router.ts';
import { webMessages } from './webMessages.ts';

/** The links to the main pages and the clusters. On a phone they are a drawer, and four of them are also bottom tabs. */

const icons: Readonly<Partial<Record<string, string>>> = {
  'proxbox.overview': 'home',
  'proxbox.alarms': 'bell',
  'proxbox.guests': 'vm',
  'proxbox.backups': 'archive',
  'proxbox.approvalList': 'checklist',
  'proxbox.capacity': 'graph',
  'proxbox.updates': 'cloud-download',
  'proxbox.timeline': 'history',
};

const bottomTabs: readonly PageType[] = [
  'proxbox.overview',
  'proxbox.alarms',
  'proxbox.guests',
  'proxbox.approvalList',
];

/** A phone shows only a few rows, so the guests with problems come first. */
const phoneGuestsKey = JSON.stringify({ sort: { column: 'status', isDescending: false } });

const logo = html`<svg viewBox="36 26 184 204" aria-hidden="true">${svg`<path d="M128 34 208 77 128 120 48 77z" fill="#8ecbff"/><path d="M42 90 121 133v91L42 181z" fill="#3d96ec"/><path d="M214 90 135 133v91l79-43z" fill="#2467b4"/>`}</svg>`;

interface Link {
  readonly address: PageAddress;
  readonly label: string;
  readonly symbol: TemplateResult;
  readonly isCurrent: boolean;
  readonly count?: number;
  readonly countTone?: Tone;
}

/** Draws the sidebar and the bottom tabs, and keeps them current. */
export function mountNavigation(
  sidebar: HTMLElement,
  tabBar: HTMLElement,
  context: FlowContext,
  router: Router,
): void {
  const isOpen = (): boolean => sidebar.classList.contains('open');
  const setOpen = (shouldOpen: boolean): void => {
    sidebar.classList.toggle('open', shouldOpen);
    draw();
    if (shouldOpen) sidebar.querySelector<HTMLElement>('a')?.focus();
  };
  const renderLink = ({ address, label, symbol, isCurrent, count = 0, countTone }: Link): TemplateResult => {
    const open = (event: MouseEvent): void => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      void router.open(address);
      setOpen(false);
    };
    return html`<a href=${formatAddress(address)} aria-current=${isCurrent ? 'page' : nothing} @click=${open}>${symbol}<span class="label">${label}</span>${
      count === 0 ? nothing : html` <span class="nav-count ${countTone ?? ''}">${count}</span>`
    }</a>`;
  };
  // Links come and go, and a focused one must keep its destination.
  const renderLinks = (links: readonly Link[]) =>
    repeat(links, ({ address }) => formatAddress(address), renderLink);
  const openCommands = (): void => {
    setOpen(false);
    void showCommands(context);
  };
  const draw = (): void => {
    const pages = pageLinks(context, router.address);
    render(
      html`<p class="product">${logo}${webMessages.product()}</p>
        ${renderLinks(pages)}
        <button type="button" @click=${openCommands}>${icon('terminal')}<span class="label">${webMessages.commands()}</span></button>
        <p class="nav-heading">${context.model.clusters().some(({ record }) => record.mode !== 'standalone') ? webMessages.clusters() : commonMessages.nodes()}</p>
        ${renderLinks(clusterLinks(context, router.address))}`,
      sidebar,
    );
    const tabs = pages
      .filter(({ address }) => pages.length <= bottomTabs.length || bottomTabs.includes(address.type))
      .map((link) =>
        link.address.type === 'proxbox.guests'
          ? { ...link, address: { ...link.address, pageKey: phoneGuestsKey } }
          : link,
      );
    render(
      html`${renderLinks(tabs)}<button type="button" aria-expanded=${isOpen()} @click=${() => setOpen(!isOpen())}>${icon('menu')}<span class="label">${webMessages.more()}</span></button>`,
      tabBar,
    );
  };
  sidebar.ariaLabel = webMessages.pagesAndClusters();
  tabBar.ariaLabel = webMessages.mainPages();
  sidebar.addEventListener('keydown', ({ key }) => key === 'Escape' && isOpen() && setOpen(false));
  window.addEventListener('popstate', () => setOpen(false));
  for (const onDidChange of [context.model.onDidChange, context.poller.onDidChange, router.onDidChange])
    onDidChange(draw);
  draw();
}

function pageLinks(context: FlowContext, current: PageAddress | null): Link[] {
  const alarms = countedAlarms(context.model.alarms.all());
  const alarmCount = {
    count: alarms.length,
    countTone: alarms.some(({ tone }) => tone === 'fail') ? 'fail' : 'warn',
  } as const;
  const destinations = navigationDestinations(context);
  const alarmsPage = destinations.find(({ type }) => type === 'proxbox.alarms')?.type ?? 'proxbox.overview';
  return destinations.map(({ type, label, count }) => ({
    address: defaultAddress(type),
    label,
    symbol: icon(icons[type] ?? 'file'),
    isCurrent: type === current?.type,
    ...(type === alarmsPage ? alarmCount : { count }),
  }));
}

/** Clusters in trouble come first, as in the tree. */
function clusterLinks({ model, clock }: FlowContext, current: PageAddress | null): Link[] {
  const currentId = clusterIdAt(current);
  return model.clusters().map((entry): Link => {
    const cluster = model.context(entry.id, clock.now());
    const state = cluster === undefined ? notReportedState() : clusterHealth(model, entry.id, cluster);
    return {
      address: { type: 'proxbox.haStatus', pageKey: clusterPageKey({ clusterId: entry.id, tab: 'nodes' }) },
      label: clusterDisplayName(model, entry),
      symbol: html`<span class="codicon codicon-${state.icon} tone-${state.tone}" role="img" aria-label=${state.label}></span>`,
      isCurrent: entry.id === currentId,
    };
  });
}
