import { formatCount } from '../../base/format.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { GridInput } from '../../contract/pages/grid.ts';
import type { GridBlock, Line, PageBlock, PageInput, Span, ToolbarBlock } from '../../contract/pages/page.ts';
import type { PageAction } from '../../contract/pages/pageElements.ts';
import { explainUnknownFilter } from '../../domain/queries/filters.ts';
import { isProblemTone, worstState } from '../../domain/states/states.ts';
import { areBackupsHidden } from '../../domain/summary/countBackups.ts';
import { showsOnlyGuests, singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { backupAccessLink } from '../access/accessButton.ts';
import { emptyConnectionBanners } from '../banners/pageBanners.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import type { PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { stateWithAlarm } from '../tree/alarmIcons.ts';
import { hasJobProblem } from './backupSummary.ts';
import { columnsFor, priorityOf } from './guestColumns.ts';
import { GuestExport } from './guestExport.ts';
import type { GuestScope } from './guestIndex.ts';
import { GuestList, showUnknownInput } from './guestList.ts';
import { clusterNotices, detailNotices, filtersByBackupSummary } from './guestNotices.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';
import {
  type GuestView,
  guestPresetNames,
  guestPresets,
  presetLabel,
  sortOf,
  termsOf,
  withNextSort,
} from './guestView.ts';
import { rowButtons } from './rowButtons.ts';
import { selectionActions } from './selectionActions.ts';

/** The guest table, with its presets, filter and operations. */

/** The prefix of the table's inputs. */
const name = 'guests';
const maxNotices = 3;

type TableInput = GridInput | 'preset' | 'filter' | 'resort' | 'export';

function input(control: TableInput, value = ''): PageAction {
  return { kind: 'input', name: `${name}.${control}`, value };
}

const isAboutBackups = (preset: GuestView['preset']): boolean =>
  preset === 'noBackup' || preset === 'noBackupJob';

/** The table of guests with its presets, filter and operations. A page adds its blocks and forwards its inputs. */
export class GuestTable implements Disposable {
  readonly #services: PageServices;
  readonly #scope: GuestScope;
  readonly #onChange: () => void;
  readonly #list: GuestList;
  readonly #disposables = new DisposableStore();
  readonly #sharedSelection: ToggledSubscription;

  constructor(services: PageServices, scope: GuestScope, onChange: () => void) {
    this.#services = services;
    this.#scope = scope;
    this.#onChange = onChange;
    this.#list = this.#disposables.add(new GuestList(services, scope, onChange));
    const selectedIds = () => [...this.#list.rows.selected].map(({ id }) => id);
    this.#sharedSelection = this.#disposables.add(
      new ToggledSubscription(() => services.shareSelection?.(selectedIds) ?? new DisposableStore()),
    );
    // An operation may have taken or deleted snapshots and backups.
    if (services.onDidFinishRun !== undefined)
      this.#disposables.add(services.onDidFinishRun(() => this.refresh()));
  }

  get view(): GuestView {
    return this.#list.view;
  }

  /** Replaces the preset, the filter and the order. The caller rebuilds its page. */
  show({ preset = 'all', query = '', sort = null }: Partial<GuestView>): void {
    this.#list.setView({ preset, query, sort });
  }

  /** The table polls and reports changes only while it is visible. */
  setVisible(isVisible: boolean): void {
    this.#list.setVisible(isVisible);
    this.#sharedSelection.set(isVisible);
  }

  /** Reads the backups, snapshots and addresses again. */
  refresh(): void {
    this.#list.details.refresh();
  }

  /**
   * @param options.isCompact for the Overview. Keeps the toolbar on one line, which has the presets or the actions on
   * the selection, and leaves the offer of access to the Overview's tile.
   */
  blocks(nowMs: number, { isCompact = false } = {}): PageBlock[] {
    this.#list.prepare();
    return [
      {
        id: 'guestToolbar',
        ...this.#toolbar(),
        ...(isCompact && { only: this.#list.rows.selected.size > 0 ? 'actions' : 'presets' }),
      },
      { id: 'guestGrid', ...this.#grid(nowMs, isCompact) },
    ];
  }

  /** Whether an input is from one of the table's controls. */
  handles(pageInput: PageInput): boolean {
    return pageInput.name.startsWith(`${name}.`);
  }

  async handle({ name: inputName, value }: PageInput): Promise<void> {
    const list = this.#list;
    const control = inputName.slice(name.length + 1) as TableInput;
    if (control === 'export') {
      const { run, clock } = this.#services;
      await run('proxbox.guests.export', new GuestExport(() => list.loadAll(), clock));
      return;
    }
    if (inputName === showUnknownInput) this.show({ query: value });
    else this.#apply(control, value);
    this.#onChange();
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #apply(control: Exclude<TableInput, 'export'>, value: string): void {
    const list = this.#list;
    const { rows, view } = list;
    const [first, second] = /^\d{1,9},\d{1,9}$/.test(value) ? value.split(',').map(Number) : [];
    const isPair = first !== undefined && second !== undefined;
    const actions: Record<typeof control, () => void> = {
      preset: () =>
        this.show({
          preset: guestPresetNames.find((presetName) => presetName === value) ?? 'all',
          query: view.query,
        }),
      filter: () => list.setView({ ...view, query: value }),
      sort: () => list.setView(withNextSort(view, value)),
      scroll: () => isPair && rows.scrollTo(first, second),
      selectRange: () => isPair && rows.selectRange(first, second),
      toggle: () => rows.toggle(value),
      selectAll: () => rows.selectAll(value === 'true'),
      freezeOrder: () => rows.setOrderFrozen(value === 'true'),
      resort: () => rows.applyOrder(),
    };
    if (Object.hasOwn(actions, control)) actions[control]();
  }

  #toolbar(): ToolbarBlock {
    const { rows, view, counts } = this.#list;
    const { buttons, menu } = selectionActions(
      this.#services.model,
      rows.selected,
      isAboutBackups(view.preset),
      termsOf(view).find(({ key, negated }) => key === 'snapshot' && !negated)?.value,
    );
    const links: Span[] = [
      ...(rows.selected.size > 0
        ? [{ link: messages.clearSelection(), action: input('selectAll', 'false') }]
        : []),
      ...(rows.isOutdated ? [{ link: messages.sortAgain(), action: input('resort') }] : []),
    ];
    const hasBackups = !showsOnlyGuests(this.#list.index.clusters);
    const isOneHost = singleNodeOf(this.#services.model) !== undefined;
    const isEmpty = (preset: GuestView['preset']): boolean =>
      guestPresets[preset].countFlags?.every((flag) => !counts.byFlag.get(flag)) === true &&
      !(preset === 'down' && counts.byFlag.has('outage'));
    const presets = guestPresetNames.filter(
      (preset) =>
        preset === view.preset ||
        ((hasBackups || !isAboutBackups(preset)) && !(isOneHost && isEmpty(preset))),
    );
    return {
      kind: 'toolbar',
      presets: presets.map((preset) => ({
        label: presetLabel(preset, counts.byFlag),
        hint: guestPresets[preset].hint,
        isSelected: preset === view.preset,
        isAlert: preset === 'down' && counts.byFlag.has('outage'),
        action: input('preset', preset),
      })),
      filter: { name: `${name}.filter`, label: messages.filter(), value: view.query },
      status: this.#status(),
      links,
      buttons,
      menus: [menu],
      tableButtons: [
        {
          label: messages.exportButton(),
          action: input('export'),
          disabledReason: rows.all.length === 0 ? messages.nothingToExport() : null,
          isReasonShownElsewhere: true,
        },
      ],
    };
  }

  #status(): string {
    const { rows, counts, isLoading } = this.#list;
    if (isLoading) return messages.loading();
    // The empty table says whether there are no guests, or whether they could not be read.
    if (counts.total === 0) return '';
    const guests = countText(rows.all.length, counts.total, counts.byFlag.get('template') ?? 0);
    return rows.selected.size === 0
      ? guests
      : messages.withSelection({ guests, count: formatCount(rows.selected.size) });
  }

  #grid(nowMs: number, isCompact: boolean): GridBlock {
    const { model } = this.#services;
    const { rows, view, index, details, unknownDataNotices } = this.#list;

    const sort = sortOf(view);
    // Few guests have snapshots, so that column takes the place of the addresses only on request.
    const hasSnapshots =
      view.preset === 'oldSnapshots' || sort?.column === 'snapshot' || /snapshot/i.test(view.query);
    const [hidden] = index.clusters.every((entry) => areBackupsHidden(model, entry)) ? index.clusters : [];
    const hasBackups =
      hidden === undefined ||
      sort?.column === 'backup' ||
      filtersByBackupSummary(view) ||
      index.clusters.some(({ id }) =>
        [...(details.backupSummaries.get(id)?.value?.values() ?? [])].some(hasJobProblem),
      );
    const offers: Line[] =
      hidden === undefined || isCompact ? [] : [[messages.backupsHidden(), ' ', backupAccessLink(hidden.id)]];
    const columns = columnsFor(model, index.clusters, {
      isOneNode: this.#scope.node !== undefined,
      hasSnapshots,
      hasBackups,
    });
    const missingDataNotices = [...unknownDataNotices, ...clusterNotices(model, index.clusters, nowMs)];
    const notices = [...missingDataNotices, ...detailNotices(details, index.clusters), ...offers];
    const { first, rows: visibleRows } = rows.window;
    return {
      kind: 'grid',
      name,
      caption: commonMessages.guests(),
      columns: columns.map(({ id, title, widthEm, hasRoomForBar, align, truncatesStart = false }) => ({
        id,
        title,
        widthEm,
        priority: priorityOf(id, columns, sort?.column),
        truncatesStart,
        ...(hasRoomForBar && { hasRoomForBar }),
        ...(align === undefined ? {} : { align }),
        order: sort?.column !== id ? null : sort.isDescending ? 'descending' : 'ascending',
      })),
      view: JSON.stringify([this.#scope, view]),
      rowCount: rows.all.length,
      firstRow: first,
      rows: visibleRows.map((row) => {
        const state = stateWithAlarm(model, row.owner.entry.id, row.id, row.state);
        const { tone } = worstState(state, ...(isProblemTone(row.haState.tone) ? [row.haState] : []));
        return {
          id: row.id,
          label: guestTitle(row.guest),
          menuTags: menuTags(model, row.id),
          tone: isProblemTone(tone) ? tone : 'neutral',
          isSelected: rows.selected.has(row),
          buttons: rowButtons(model, row.id, row.guest),
          cells: columns.map(({ cell }) => cell({ ...row, state }, nowMs)),
        };
      }),
      selectedCount: rows.selected.size,
      emptyText:
        explainUnknownFilter(termsOf(this.#list.view)) ?? this.#emptyText(missingDataNotices.length > 0),
      notices: truncateNotices(notices),
    };
  }

  /** Returns the text for an empty table. It says that no guest matches only if no data is missing. */
  #emptyText(hasMissingData: boolean): string {
    const { view, index, details, counts, isLoading } = this.#list;
    if (isLoading) return messages.loading();
    if (index.clusters.length === 0) return messages.noClusters();
    const isServerMissing =
      this.#scope.clusterId === undefined && emptyConnectionBanners(this.#services.model).length > 0;
    const hasFailed =
      filtersByBackupSummary(view) &&
      index.clusters.some(({ id }) => details.backupSummaries.get(id)?.error != null);
    if (hasMissingData || isServerMissing || hasFailed) return messages.noKnownMatches();
    if (counts.total === 0) return messages.noGuests();
    return view.query.trim() === '' ? guestPresets[view.preset].emptyText : messages.noMatches();
  }
}

/** Templates are counted separately, because the totals of the other pages leave them out. */
function countText(shownCount: number, total: number, templateCount: number): string {
  const shown = formatCount(shownCount);
  const count = formatCount(total - templateCount);
  if (templateCount === 0)
    return shownCount === total ? messages.count({ count }) : messages.countOfTotal({ shown, count });
  const templates = formatCount(templateCount);
  return shownCount === total
    ? messages.countWithTemplates({ count, templates })
    : messages.countOfTotalWithTemplates({ shown, count, templates });
}

function truncateNotices(notices: readonly Line[]): readonly Line[] {
  return notices.length <= maxNotices + 1
    ? notices
    : [...notices.slice(0, maxNotices), messages.moreNotices({ count: notices.length - maxNotices })];
}
