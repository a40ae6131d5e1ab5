import { html, nothing, render, type TemplateResult } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import type { PageHead } from '../src/contract/pages/page.ts';
import type { HostToPageMessage } from '../src/contract/pages/pageProtocol.ts';
import { renderBanners } from './banners.ts';
import { renderBlock } from './blocks.ts';
import { type PageBridge, send, setBridge } from './host.ts';
import { skipLink } from './links.ts';
import { renderNavigation, renderTabs, renderTitleBar, revealSelectedTab } from './pageHead.ts';
import { registerPageKeys } from './pageKeys.ts';
import { rowContext } from './rowContext.ts';
import { toneIcon } from './stateBadge.ts';
import { renderTiles } from './tiles.ts';
import { setHostClock, startTicking } from './timers.ts';
import { registerControls } from './toolkit.ts';
import { webviewMessages } from './webviewMessages.ts';
import './theme.css';
import './page.css';
import './frame.css';
import './clusterMap.css';
import './keyHelp.css';
import './listTable.css';
import './panels.css';
import './table/grid.css';
import './verdictPages.css';

/** Renders every page except the VM screen. A document shows one page at a time. */

registerControls();
registerPageKeys();
startTicking((text) => announce('milestones', text));

let areBannersExpanded = false;
let blocks: readonly RenderedBlock[] = [];
let isRequestPending = false;

/** The last version of a block. For a table, this can be a patch. */
type RenderedBlock = Exclude<HostToPageMessage['blocks'][number], { readonly kind: 'same' }>;

/**
 * Starts a page in an empty element, and returns the function that takes its updates. Updates come from the same release
 * and are not validated. If rendering fails, the previous content stays, with a warning that it is out of date.
 */
export function mountPage(root: HTMLElement, bridge: PageBridge): (message: HostToPageMessage) => void {
  setBridge(bridge);
  areBannersExpanded = false;
  blocks = [];
  render(
    html`<main>
      ${skipLink('blocks', webviewMessages.skipToContent())}
      <div id="head"></div>
      <div id="alert" class="sr" role="alert"></div>
      <div id="status" class="sr" role="status"></div>
      <div id="milestones" class="sr" role="status"></div>
      <div id="blocks" tabindex="-1"></div>
    </main>`,
    root,
  );
  draw(
    'blocks',
    html`<p class="placeholder">${toneIcon('loading', 'unknown')} ${webviewMessages.loading()}</p>`,
  );
  return (message) => {
    try {
      show(message);
      setStaleWarning(false);
    } catch (error) {
      send({ type: 'renderFailed', reason: String(error).slice(0, 400) });
      setStaleWarning(true);
    }
  };
}

function show(message: HostToPageMessage): void {
  setHostClock(message.nowMs);
  if (message.head !== null) showHead(message.head);
  const blocksById = new Map(blocks.map((block) => [block.id, block]));
  blocks = message.blocks.flatMap((block) =>
    block.kind === 'same' ? (blocksById.get(block.id) ?? []) : block,
  );
  draw(
    'blocks',
    html`${repeat(
      blocks,
      ({ id }) => id,
      (block) => html`<div class="block" id=${block.id}>${renderBlock(block)}</div>`,
    )}`,
  );
  // Toggle a class, because a `:has()` selector would make the browser restyle all cells and links on each update.
  document
    .getElementById('head')
    ?.classList.toggle('has-changes', document.querySelector('.changes') !== null);
  if (message.hasMore) requestMoreRows();
}

/** Requests the next rows after the current ones are painted, so that the first rows appear without waiting for all. */
function requestMoreRows(): void {
  if (isRequestPending) return;
  isRequestPending = true;
  requestAnimationFrame(() => {
    isRequestPending = false;
    send({ type: 'more' });
  });
}

function draw(id: string, content: TemplateResult): void {
  const root = document.getElementById(id);
  if (root !== null) render(content, root);
}

function announce(region: string, text: string): void {
  const element = document.getElementById(region);
  if (element !== null && element.textContent !== text) element.textContent = text;
}

function showHead(head: PageHead): void {
  const { record, menuTags } = head;
  document.title = head.tab;
  const isGuest = record?.startsWith('guest:') === true;
  if (record === undefined) delete document.body.dataset.vscodeContext;
  else
    document.body.dataset.vscodeContext = rowContext(record, {
      hasGuest: isGuest,
      hasNode: isGuest,
      menuTags,
    });
  draw('head', renderHead(head));
  revealSelectedTab();
  // Screen readers announce critical banners immediately, and everything else politely.
  const critical = head.banners.filter(({ tone }) => tone === 'fail');
  announce(
    'alert',
    critical.flatMap(({ summary, reason }) => (reason === null ? [summary] : [summary, reason])).join('\n'),
  );
  announce('status', head.summary);
}

function renderHead(head: PageHead): TemplateResult {
  const banners = head.banners.filter(({ badge }) => badge === undefined);
  return html`${renderNavigation(head)}${renderTitleBar(head)}
    ${renderBanners(banners, areBannersExpanded, () => {
      areBannersExpanded = !areBannersExpanded;
      draw('head', renderHead(head));
    })}
    ${head.tiles === undefined ? nothing : renderTiles(head.tiles)}
    ${renderTabs(head)}`;
}

/** Shows or removes the warning that the page is out of date. */
function setStaleWarning(isStale: boolean): void {
  document.getElementById('stale-warning')?.remove();
  if (!isStale) return;
  const warning = document.createElement('p');
  warning.id = 'stale-warning';
  warning.className = 'banner edge-unknown';
  warning.setAttribute('role', 'alert');
  warning.textContent = webviewMessages.renderFailed();
  document.body.prepend(warning);
}
