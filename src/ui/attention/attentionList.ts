import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { toFleetError } from '../../client/clientError.ts';
import { type Attention, type AttentionItem, attentionRoutes } from '../../contract/attentionRoutes.ts';
import type { Block, Line, PageBlock, PageInput, Span } from '../../contract/page.ts';
import type { Banner } from '../../contract/pageElements.ts';
import type { RouteCaller } from '../../contract/routeCall.ts';
import { isListedAlarm, needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { attentionMessages } from '../../domain/attention/attentionMessages.ts';
import type { ClusterItem } from '../../domain/attention/listProblems.ts';
import { isGap, listProblems } from '../../domain/attention/listProblems.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterStats } from '../../domain/summary/clusterStats.ts';
import { describeFailedChecks } from '../../domain/summary/failedChecks.ts';
import { showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import type { AlarmList } from '../alarms/alarmList.ts';
import { isFullyLoaded } from '../alarms/alarmScope.ts';
import { alarmViewMessages } from '../alarms/alarmViewMessages.ts';
import { allClearState, noAlarmsLine } from '../alarms/noAlarmsLine.ts';
import type { ProblemRow } from '../alarms/problemTable.ts';
import { problemTable } from '../alarms/problemTable.ts';
import { repeatsAlarm } from '../banners/pageBanners.ts';
import { lines, section, text } from '../pages/blocks.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ServerReads } from '../pages/serverReads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import { attentionListMessages as messages } from './attentionListMessages.ts';
import { itemsAbout } from './objectItems.ts';
import { causeRow, clusterGapRow, itemKey, itemRow, noticeRow } from './problemRows.ts';

const rowLimits = { full: 6, brief: 2 };
const maxNotChecked = 50;
const intervalsMs = { loading: 2_000, incomplete: 15_000, complete: 60_000 };

interface BlockOptions {
  readonly isBrief?: boolean;
  /** What the Overview adds to the items. With it, the list also has the alarms of all clusters. */
  readonly fleet?: {
    readonly clusters: readonly ClusterStats[];
    readonly alarmList: AlarmList;
    readonly notices: readonly Banner[];
  };
}

/** The list of problems, merged from all servers. */
export class AttentionList implements Disposable {
  readonly #model: FleetModel;
  readonly #reads: ServerReads<Attention>;
  readonly #setDismissed: PageServices['setDismissed'];
  readonly #objectId: string | undefined;
  readonly #runListener: Disposable | undefined;
  #isExpanded = false;

  /** @param objectId limits the list to one guest or node. */
  constructor(services: PageServices, onChange: () => void, objectId?: string) {
    this.#objectId = objectId;
    this.#model = services.model;
    this.#setDismissed = services.setDismissed;
    this.#reads = new ServerReads(services, {
      includes: (id) => objectId === undefined || this.#objectCluster?.connection.id === id,
      read: (call) => readKnownItems(call, this.#objectCluster?.record.key),
      intervalMs: (value) =>
        intervalsMs[
          value?.isLoading ? 'loading' : value?.notChecked.length === 0 ? 'complete' : 'incomplete'
        ],
      onChange,
    });
    this.#runListener = services.onDidFinishRun?.(() => this.refresh());
  }

  setVisible(isVisible: boolean): void {
    this.#reads.setVisible(isVisible);
  }

  dispose(): void {
    this.#runListener?.dispose();
    this.#reads.dispose();
  }

  handles({ name }: PageInput): boolean {
    return name.startsWith('attention.');
  }

  async handle({ name, value }: PageInput): Promise<void> {
    if (name === 'attention.expand') this.#isExpanded = !this.#isExpanded;
    const row = this.#items(this.#model.clusters()).find((found) => itemKey(found) === value);
    if (row === undefined) return;
    await this.#setDismissed?.(row.entry, row.item.id, name === 'attention.dismiss');
    await this.#reads.refresh(row.entry.connection.id);
  }

  /** Reads the list again if it is visible, because something may have been fixed. */
  refresh(): void {
    this.#reads.refreshIfVisible();
  }

  /** Returns the section for the page of the guest or node, or nothing if it has no rows. */
  objectBlocks(): PageBlock[] {
    const entry = this.#objectCluster;
    const rows = entry === undefined ? [] : this.#rows([entry]).rows;
    return rows.length === 0 ? [] : [section('attention', messages.title(), table(rows, false))];
  }

  hasItems(entry: ClusterEntry): boolean {
    return this.#rows([entry]).rows.length > 0;
  }

  /** Returns the section for these clusters. A brief one leaves most of the page to other content until it is expanded. */
  block(entries: readonly ClusterEntry[], { isBrief = false, fleet }: BlockOptions = {}): PageBlock {
    const model = this.#model;
    const { rows, alarmCount, dismissedCount } = this.#rows(entries, fleet);
    const activeCount = rows.length - dismissedCount;
    const limit = Math.min(activeCount, rowLimits.full, isBrief ? alarmCount + rowLimits.brief : activeCount);
    const shown = this.#isExpanded ? rows : rows.slice(0, limit);
    const { notChecked, isLoading } = this.#gaps(entries);
    const gapCount = isLoading ? 0 : notChecked.length;
    const moreLabel = showMoreLabel(activeCount - limit, dismissedCount, isBrief ? gapCount : 0);
    const toggle: Span = {
      link: this.#isExpanded ? messages.showFewer() : moreLabel,
      action: { kind: 'input', name: 'attention.expand', value: '' },
    };
    const { counts = '', caveat = null } = fleet === undefined ? {} : alarmSummary(model);
    const progress: Line | null =
      isLoading && !(isBrief && limit > 0) ? [{ muted: commonMessages.checking() }] : null;
    const status =
      caveat ?? progress ?? (activeCount > 0 ? null : emptyLine(entries, gapCount > 0, dismissedCount > 0));
    return {
      ...section(
        'attention',
        '',
        shown.length === 0 ? null : table(shown, !isBrief),
        status === null ? null : text(status),
        gapCount === 0 || (isBrief && !this.#isExpanded)
          ? null
          : {
              ...section(
                'not-checked',
                messages.notChecked({ count: gapCount }),
                lines(notChecked.slice(0, maxNotChecked)),
              ),
              isCollapsed: !isBrief,
            },
      ),
      title: [messages.title(), ' ', { aside: counts }, ...(moreLabel === '' ? [] : [' ', toggle])],
    };
  }

  get #objectCluster(): ClusterEntry | undefined {
    return this.#objectId === undefined ? undefined : this.#model.entryOf(this.#objectId);
  }

  #itemsOf(connectionId: string): readonly AttentionItem[] {
    const items = this.#reads.resultOf(connectionId).value?.items ?? [];
    return this.#objectId === undefined ? items : itemsAbout(this.#model, this.#objectId, items);
  }

  #items(entries: readonly ClusterEntry[]): ClusterItem[] {
    const byKey = new Map(entries.map((entry) => [`${entry.connection.id} ${entry.record.key}`, entry]));
    return this.#model.connections.flatMap(({ id }) =>
      this.#itemsOf(id).flatMap((item) => {
        const entry = byKey.get(`${id} ${item.cluster}`);
        return entry === undefined ? [] : { entry, item };
      }),
    );
  }

  /** Returns the rows, most urgent first. The silenced items come last. */
  #rows(entries: readonly ClusterEntry[], fleet?: BlockOptions['fleet']) {
    const model = this.#model;
    const clusters = fleet?.clusters ?? [];
    const notices = fleet?.notices.filter((notice) => !repeatsAlarm(model, notice)) ?? [];
    const { alarms, items } = listProblems(
      model,
      fleet === undefined ? [] : model.alarms.all(),
      this.#items(entries),
    );
    const explained = new Set(items.flatMap(({ entry, item }) => (isGap(item) ? entry.id : [])));
    const itemRows = (matches: (item: AttentionItem) => boolean): ProblemRow[] =>
      items.filter(({ item }) => matches(item)).map((found) => itemRow(model, found));
    const dismissed = itemRows((item) => item.dismissed !== null);
    const rows = [
      ...alarms.flatMap((group) => (fleet === undefined ? [] : causeRow(fleet.alarmList, group))),
      ...notices.filter(({ tone }) => tone === 'fail').map(noticeRow),
      ...itemRows((item) => item.dismissed === null && isGap(item)),
      ...clusters
        .filter(({ entry, health }) => health.health === 'needsAttention' && !explained.has(entry.id))
        .map(clusterGapRow),
      ...notices.filter(({ tone }) => tone !== 'fail' && tone !== 'neutral').map(noticeRow),
      ...itemRows((item) => item.dismissed === null && !isGap(item)),
      ...dismissed,
    ];
    return { rows, alarmCount: alarms.length, dismissedCount: dismissed.length };
  }

  /** Returns one line for each cluster or server with missing data. A known cause replaces the list of what it hides. */
  #gaps(entries: readonly ClusterEntry[]): { notChecked: string[]; isLoading: boolean } {
    const model = this.#model;
    const notChecked = new Set<string>();
    let isLoading = false;
    const add = (subject: string, reason: string) =>
      notChecked.add(messages.notCheckedLine({ subject, reason: plainText(reason, 600) }));
    for (const entry of entries) {
      const { id, record, connection } = entry;
      const { value, error } = this.#reads.resultOf(connection.id);
      if (error === null) isLoading ||= value?.isLoading ?? true;
      else
        add(
          nameText(connection.name),
          error.code === 'unsupported' ? messages.olderServer() : requestErrorText(error),
        );
      // The last response can be a minute older than an outage.
      const cause =
        model.staleReason(id) === null ? describeFailedChecks(record) : attentionMessages.dataNotCurrent();
      const reason =
        cause ??
        joinSentences(
          ...model.alarms
            .forCluster(id)
            .flatMap((alarm) => (isListedAlarm(alarm) ? [] : `${alarm.condition}.`)),
          ...(value?.notChecked ?? []).flatMap((gap) => (gap.cluster === record.key ? gap.reason : [])),
        );
      if (reason !== '') add(clusterDisplayName(model, entry), reason);
    }
    return { notChecked: [...notChecked], isLoading };
  }
}

function table(rows: readonly ProblemRow[], showsCluster: boolean): Block {
  return problemTable(messages.title(), showsCluster ? rows : rows.map(({ cluster: _, ...row }) => row));
}

/** Returns the counts of the fleet's alarms, or why their absence proves nothing. */
function alarmSummary(model: FleetModel): { readonly counts?: string; readonly caveat?: Line } {
  const alarms = model.alarms.all();
  if (alarms.some(needsAttention)) return { counts: severityCountsText(alarms) };
  return isFullyLoaded(model, allClusters) && allClearState(model, allClusters, []).tone === 'ok'
    ? { counts: alarmViewMessages.allClear() }
    : { caveat: noAlarmsLine(model, allClusters, []) };
}

async function readKnownItems(call: RouteCaller, cluster: string | undefined): Promise<Attention> {
  const read = (age: { cached: 'true' } | { maxAgeSeconds: string }) =>
    call(attentionRoutes.attention, {
      query: { ...age, ...(cluster !== undefined && { cluster }) },
      timeoutMs: 30_000,
    });
  try {
    return await read({ cached: 'true' });
  } catch (error) {
    // A server before 0.7.0 rejects the parameter.
    if (toFleetError(error).httpStatus !== 422) throw error;
    return read({ maxAgeSeconds: '3600' });
  }
}

function showMoreLabel(hiddenCount: number, dismissedCount: number, gapCount: number): string {
  if (hiddenCount > 0) return messages.showAll({ count: hiddenCount });
  if (dismissedCount > 0) return messages.showDismissed({ count: dismissedCount });
  return gapCount > 0 ? messages.notChecked({ count: gapCount }) : '';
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
