import type { Disposable } from '../../base/lifecycle.ts';
import type { Block, Line, PageBlock, PageInput, Span } from '../../contract/pages/page.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { narrowAdvisory } from '../../domain/alarms/advisories/advisoryAlarms.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { isPresentProblem, needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { isSilencedAdvisory, listProblems } from '../../domain/alarms/listProblems.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { AdvisoryReads } from '../alarms/advisoryReads.ts';
import { AlarmList } from '../alarms/alarmList.ts';
import { isFullyLoaded } from '../alarms/alarmScope.ts';
import { alarmViewMessages } from '../alarms/alarmViewMessages.ts';
import { allClearState, noAlarmsLine } from '../alarms/noAlarmsLine.ts';
import { notCheckedSection } from '../alarms/notCheckedSection.ts';
import { type ProblemRow, problemTable } from '../alarms/problemTable.ts';
import { repeatsAlarm } from '../banners/pageBanners.ts';
import { section, text } from '../pages/blocks.ts';
import type { PageServices } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import { problemListMessages as messages } from './problemListMessages.ts';
import { noticeRow } from './problemRows.ts';

const rowLimits = { full: 6, brief: 2 };
const expandInput = 'problems.expand';

interface BlockOptions {
  readonly isBrief?: boolean;
  /** The notices of the Overview. With them, the list has all alarms, and otherwise only the clusters' advisories. */
  readonly notices?: readonly Banner[];
}

/** The alarms as a section of another page, with one row for each cause. */
export class ProblemList implements Disposable {
  readonly #model: FleetModel;
  readonly #reads: AdvisoryReads;
  readonly #alarms: AlarmList;
  readonly #objectId: string | undefined;
  readonly #onChange: () => void;
  #isExpanded = false;

  /** @param objectId the guest or node of {@link objectBlocks}. */
  constructor(services: PageServices, onChange: () => void, objectId?: string) {
    this.#objectId = objectId;
    this.#model = services.model;
    this.#onChange = onChange;
    this.#alarms = new AlarmList(services, onChange);
    this.#reads = new AdvisoryReads(services, onChange, objectId);
  }

  setVisible(isVisible: boolean): void {
    this.#reads.setVisible(isVisible);
  }

  dispose(): void {
    this.#reads.dispose();
  }

  handles(input: PageInput): boolean {
    return input.name === expandInput || this.#alarms.handles(input);
  }

  async handle(input: PageInput): Promise<void> {
    if (input.name === expandInput) this.#isExpanded = !this.#isExpanded;
    if (await this.#alarms.handle(input)) this.refresh();
    this.#onChange();
  }

  /** Checks again if the list is visible, because something may have been fixed. */
  refresh(): void {
    this.#reads.refresh();
  }

  /** Returns the section for the page of the guest or node, or nothing if it has no advisories. */
  objectBlocks(): PageBlock[] {
    const model = this.#model;
    const id = this.#objectId ?? '';
    const entry = model.entryOf(id);
    const rows = this.#advisories(entry === undefined ? [] : [entry])
      // A guest's page states the result of its backups itself.
      .filter(({ kind }) => kind !== 'noBackup' && kind !== 'backupsAtRisk')
      .flatMap((alarm) => narrowAdvisory(model, alarm, id) ?? [])
      .map((alarm) => this.#alarms.row({ alarm, effects: [] }));
    return rows.length === 0 ? [] : [section('attention', messages.title(), table(rows, false))];
  }

  hasItems(entry: ClusterEntry): boolean {
    return this.#advisories([entry]).length > 0;
  }

  /** Returns the section for these clusters. A brief one leaves most of the page to other content until it is expanded. */
  block(entries: readonly ClusterEntry[], { isBrief = false, notices }: BlockOptions = {}): PageBlock {
    const model = this.#model;
    const alarms = notices === undefined ? this.#advisories(entries) : model.alarms.all();
    const groups = listProblems(model, alarms);
    const urgentCount = groups.filter(({ alarm }) => isPresentProblem(alarm)).length;
    const silencedCount = groups.filter(({ alarm }) => isSilencedAdvisory(alarm)).length;
    const ownNotices =
      notices?.filter((notice) => notice.tone !== 'neutral' && !repeatsAlarm(model, notice)) ?? [];
    // Only the rows that are shown are built, because a large fleet has hundreds.
    const rows = groups.map((group) => () => this.#alarms.row(group));
    const insertNotices = (isFailure: boolean, index: number) =>
      rows.splice(
        index,
        0,
        ...ownNotices
          .filter(({ tone }) => (tone === 'fail') === isFailure)
          .map((notice) => () => noticeRow(notice)),
      );
    insertNotices(
      false,
      groups.findLastIndex(({ alarm }) => needsAttention(alarm) && !isSilencedAdvisory(alarm)) + 1,
    );
    insertNotices(true, urgentCount);
    const activeCount = rows.length - silencedCount;
    const limit = Math.min(
      activeCount,
      rowLimits.full,
      isBrief ? urgentCount + rowLimits.brief : activeCount,
    );
    const shown = (this.#isExpanded ? rows : rows.slice(0, limit)).map((build) => build());
    const { notChecked, isLoading } = this.#reads.gaps(entries);
    const gapCount = isLoading ? 0 : notChecked.length;
    const moreLabel = showMoreLabel(activeCount - limit, silencedCount, isBrief ? gapCount : 0);
    const toggle: Span = {
      link: this.#isExpanded ? messages.showFewer() : moreLabel,
      action: { kind: 'input', name: expandInput, value: '' },
    };
    const { counts = '', caveat = null } = notices === undefined ? {} : alarmSummary(model);
    const progress: Line | null =
      isLoading && !(isBrief && limit > 0) ? [{ muted: commonMessages.checking() }] : null;
    const status =
      caveat ?? progress ?? (activeCount > 0 ? null : emptyLine(entries, gapCount > 0, silencedCount > 0));
    return {
      ...section(
        'attention',
        '',
        shown.length === 0 ? null : table(shown, !isBrief),
        status === null ? null : text(status),
        gapCount === 0 || (isBrief && !this.#isExpanded) ? null : notCheckedSection(notChecked, !isBrief),
      ),
      title: [messages.title(), ' ', { aside: counts }, ...(moreLabel === '' ? [] : [' ', toggle])],
    };
  }

  #advisories(entries: readonly ClusterEntry[]): Alarm[] {
    return entries
      .flatMap(({ id }) => this.#model.alarms.forCluster(id))
      .filter((alarm) => alarm.advisory !== undefined);
  }
}

function table(rows: readonly ProblemRow[], showsCluster: boolean): Block {
  return problemTable(messages.title(), showsCluster ? rows : rows.map(({ cluster: _, ...row }) => row));
}

/** Returns the counts of the fleet's alarms, or why their absence proves nothing. */
function alarmSummary(model: FleetModel): { readonly counts?: string; readonly caveat?: Line } {
  const alarms = model.alarms.all();
  if (alarms.some(needsAttention)) return { counts: severityCountsText(alarms) };
  const listed = listProblems(model, alarms).map(({ alarm }) => alarm);
  const allClear = allClearState(model, allClusters, listed);
  return isFullyLoaded(model, allClusters) && allClear.tone === 'ok'
    ? { counts: allClear.label }
    : { caveat: noAlarmsLine(model, allClusters, listed) };
}

function showMoreLabel(hiddenCount: number, dismissedCount: number, gapCount: number): string {
  if (hiddenCount > 0) return messages.showAll({ count: hiddenCount });
  if (dismissedCount > 0) return messages.showDismissed({ count: dismissedCount });
  return gapCount > 0 ? alarmViewMessages.notCheckedCount({ count: gapCount }) : '';
}

function emptyLine(entries: readonly ClusterEntry[], hasGaps: boolean, hasDismissed: boolean): Span[] {
  const tone = hasGaps ? 'unknown' : 'ok';
  const sentence = hasGaps
    ? messages.nothingFound()
    : hasDismissed
      ? messages.nothingElse()
      : messages.nothing();
  const limits: Span[] = showsOnlyGuests(entries) ? [' ', { aside: messages.notMonitored() }] : [];
  return [{ icon: toneIcons[tone], tone, label: '' }, ` ${sentence}`, ...limits];
}
