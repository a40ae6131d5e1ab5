import { joinSentences } from '../../base/text.ts';
import type { ChoicesBlock, Span } from '../../contract/pages/page.ts';
import { tagsLink } from '../drafts/editActions.ts';
import { taskListMessages } from '../history/taskListMessages.ts';
import { dropdown, tabInput, tabs } from '../pages/blocks.ts';
import type { ContentBlock, PageContent } from '../pages/pageController.ts';
import { type GuestActions, headerActions } from './guestActions.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';
import { summaryTab } from './guestSummaryTab.ts';
import { backupsTab, hardwareTab, haTab, snapshotsTab, tasksTab } from './guestTabs.ts';

/** Lays out the guest page: the header and the selected tab. */

export const guestTabs = ['summary', 'hardware', 'snapshots', 'backups', 'ha', 'tasks', 'timeline'] as const;
export type GuestTab = (typeof guestTabs)[number];

/** Returns the blocks of a tab. The timeline has its own controller, which supplies them. */
export function tabBlocks(
  tab: Exclude<GuestTab, 'timeline'>,
  guest: GuestPageModel,
  actions: GuestActions | null,
): ContentBlock[] {
  const layouts = {
    summary: summaryTab,
    hardware: hardwareTab,
    snapshots: snapshotsTab,
    backups: backupsTab,
    ha: haTab,
    tasks: tasksTab,
  };
  return [
    ...(tab === 'tasks' ? [{ id: 'view', ...historyViews(tab) }] : []),
    ...layouts[tab](guest, actions),
  ];
}

/** Returns the dropdown that switches the History tab between all changes and Proxmox's task list. */
export function historyViews(tab: 'tasks' | 'timeline'): ChoicesBlock {
  return dropdown(tabInput, taskListMessages.show(), tab, [
    { value: 'timeline', label: taskListMessages.allChanges() },
    { value: 'tasks', label: messages.tasksTitle() },
  ]);
}

/**
 * Returns the header of the page.
 *
 * @param actions `null` if the guest is not in its cluster's guest list
 */
export function guestPageHeader(
  guest: GuestPageModel,
  tab: GuestTab,
  actions: GuestActions | null,
): Omit<PageContent, 'blocks'> {
  const { header, snapshots, backups, config } = guest;
  const withCount = (title: string, count: number | null): string =>
    count === null ? title : messages.tabWithCount({ title, count });
  return {
    tab: guest.tab,
    breadcrumb: guest.breadcrumb,
    title: header.title,
    subtitle: '',
    state: stateLine(guest, actions?.readOnlyReason === null),
    ...(actions === null ? { buttons: [] } : headerActions(actions)),
    banners: header.banners,
    tabs: tabs(tab, {
      summary: messages.summaryTitle(),
      hardware:
        config.pending.length === 0
          ? messages.hardwareTitle()
          : messages.hardwareWithPending({ count: config.pending.length }),
      snapshots: withCount(messages.snapshotsTitle(), snapshots.count),
      backups: withCount(messages.backupsTitle(), backups.count),
      ha: guest.offersHa || tab === 'ha' ? messages.haTab() : null,
      // Both are views of one tab, and each has its own address.
      tasks: tab === 'tasks' ? messages.timeline() : null,
      timeline: tab === 'tasks' ? null : messages.timeline(),
    } satisfies Record<GuestTab, string | null>),
    ...(guest.isFound ? { record: guest.id } : {}),
    summary: guest.guest.state.label,
  };
}

/** Returns the state, lock, address, backup and tags. The age of the data appears only if the data is not current. */
function stateLine(
  { id, guest, header, readOnly, isFound, address, backupHeadline, slowness }: GuestPageModel,
  isEditable: boolean,
): Span[] {
  const { state, uptime, lock, tags } = guest;
  const { freshness } = header;
  const explanation =
    slowness?.hint === undefined ? state.explanation : joinSentences(state.explanation, slowness.hint);
  const parts: readonly (readonly Span[])[] = [
    [{ state: { ...state, explanation } }],
    uptime === null ? [] : [{ muted: uptime }],
    lock === null ? [] : [{ state: lock }],
    address === null || !isFound ? [] : [{ muted: address }],
    backupHeadline === null || !isFound ? [] : [{ state: backupHeadline }],
    ...tags.map((tag): Span[] => [{ tag }]),
    isEditable ? [tagsLink(id)] : [],
    freshness.tone === 'neutral' || freshness.tone === 'ok' || freshness.code === state.code
      ? []
      : [{ state: freshness }],
    readOnly,
  ];
  return parts
    .filter((part) => part.length > 0)
    .flatMap((part, index) => (index === 0 ? part : [' ', ...part]));
}
