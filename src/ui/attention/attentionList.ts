import { formatDay } from '../../base/formatTime.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import { toFleetError } from '../../client/clientError.ts';
import { type Attention, type AttentionItem, attentionRoutes } from '../../contract/attentionRoutes.ts';
import type { Block, ListRow, PageBlock, PageInput, Span } from '../../contract/page.ts';
import type { RouteCaller } from '../../contract/routeCall.ts';
import { compareItems } from '../../domain/attention/attentionItem.ts';
import { attentionMessages } from '../../domain/attention/attentionMessages.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { nameText } from '../../domain/text/labels.ts';
import { lines, linkTo, section, text } from '../pages/blocks.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ServerReads } from '../pages/serverReads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons, toneLabels } from '../text/rowFormatting.ts';
import { attentionListMessages as messages } from './attentionListMessages.ts';
import { attentionStep } from './attentionSteps.ts';
import { itemsAbout } from './objectItems.ts';

const rowLimits = { full: 6, brief: 2 };
const maxNotChecked = 50;
const intervalsMs = { loading: 2_000, incomplete: 15_000, complete: 60_000 };

interface Row {
  readonly key: string;
  readonly entry: ClusterEntry;
  readonly item: AttentionItem;
}

interface BlockOptions {
  readonly isBrief?: boolean;
  /** The connections whose clusters are not known, which rule out an all-clear. */
  readonly missingConnections?: readonly { readonly name: string }[];
}

/** The list of what needs attention, merged from all servers. */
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
    const row = this.#rows(this.#model.clusters()).find(({ key }) => key === value);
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
    const rows = entry === undefined ? [] : this.#rows([entry]);
    return rows.length === 0 ? [] : [section('attention', messages.title(), this.#list(rows, false))];
  }

  hasItems(entry: ClusterEntry): boolean {
    return this.#rows([entry]).length > 0;
  }

  /** Returns the section for these clusters. A brief one leaves most of the page to other content until it is expanded. */
  block(
    entries: readonly ClusterEntry[],
    { isBrief = false, missingConnections = [] }: BlockOptions = {},
  ): PageBlock {
    const maxRows = isBrief ? rowLimits.brief : rowLimits.full;
    const rows = this.#rows(entries);
    const active = rows.filter(({ item }) => item.dismissed === null);
    const shown = this.#isExpanded ? rows : active.slice(0, maxRows);
    const { notChecked, isLoading } = this.#gaps(entries);
    for (const { name } of missingConnections)
      notChecked.push(messages.notConnected({ connection: nameText(name) }));
    const hasHiddenGaps = isBrief && !isLoading && notChecked.length > 0;
    const moreLabel = showMoreLabel(
      active.length > maxRows ? active.length : 0,
      rows.length - active.length,
      hasHiddenGaps ? notChecked.length : 0,
    );
    const label = this.#isExpanded ? messages.showFewer() : moreLabel;
    const toggle: Span[] =
      moreLabel !== ''
        ? [
            ' ',
            { aside: '' },
            { link: label, action: { kind: 'input', name: 'attention.expand', value: '' } },
          ]
        : [];
    return {
      ...section(
        'attention',
        '',
        shown.length === 0 ? null : this.#list(shown, entries.length > 1),
        isLoading && !(isBrief && shown.length > 0) ? text([{ muted: messages.checking() }]) : null,
        active.length > 0 || isLoading
          ? null
          : text(emptyLine(entries, notChecked.length > 0, rows.length > 0)),
        notChecked.length === 0 || isLoading || (isBrief && !this.#isExpanded)
          ? null
          : {
              ...section(
                'not-checked',
                messages.notChecked({ count: notChecked.length }),
                lines(notChecked.slice(0, maxNotChecked)),
              ),
              isCollapsed: !isBrief,
            },
      ),
      title: [messages.title(), ...toggle],
    };
  }

  get #objectCluster(): ClusterEntry | undefined {
    return this.#objectId === undefined ? undefined : this.#model.entryOf(this.#objectId);
  }

  #itemsOf(connectionId: string): readonly AttentionItem[] {
    const items = this.#reads.resultOf(connectionId).value?.items ?? [];
    return this.#objectId === undefined ? items : itemsAbout(this.#model, this.#objectId, items);
  }

  #rows(entries: readonly ClusterEntry[]): Row[] {
    const byKey = new Map(entries.map((entry) => [`${entry.connection.id} ${entry.record.key}`, entry]));
    return this.#model.connections
      .flatMap(({ id }) =>
        this.#itemsOf(id).flatMap((item) => {
          const entry = byKey.get(`${id} ${item.cluster}`);
          return entry === undefined ? [] : { key: `${entry.id} ${item.id}`, entry, item };
        }),
      )
      .sort((a, b) => compareItems(a.item, b.item));
  }

  #gaps(entries: readonly ClusterEntry[]): { notChecked: string[]; isLoading: boolean } {
    const notChecked: string[] = [];
    let isLoading = false;
    const add = (subject: string, reason: string) =>
      notChecked.push(messages.notCheckedLine({ subject, reason: plainText(reason, 400) }));
    for (const connection of this.#model.connections) {
      const own = new Map(
        entries.flatMap((entry) =>
          entry.connection.id === connection.id ? [[entry.record.key, entry]] : [],
        ),
      );
      if (own.size === 0) continue;
      const { value, error } = this.#reads.resultOf(connection.id);
      if (error !== null) {
        add(
          nameText(connection.name),
          error.code === 'unsupported' ? messages.olderServer() : requestErrorText(error),
        );
        continue;
      }
      isLoading ||= value?.isLoading ?? true;
      for (const { cluster, reason } of value?.notChecked ?? []) {
        const entry = own.get(cluster);
        if (entry !== undefined) add(clusterDisplayName(this.#model, entry), reason);
      }
    }
    // The last response can be a minute older than an outage.
    for (const entry of entries.filter(({ id }) => this.#model.staleReason(id) !== null))
      add(clusterDisplayName(this.#model, entry), attentionMessages.dataNotCurrent());
    return { notChecked: [...new Set(notChecked)], isLoading };
  }

  #list(rows: readonly Row[], showsCluster: boolean): Block {
    return {
      kind: 'list',
      caption: messages.title(),
      isDense: true,
      isHeaderHidden: true,
      columns: [
        ...(showsCluster ? [{ title: commonMessages.cluster() }] : []),
        { title: messages.problem(), isWrapped: true },
        { title: '', align: 'end' },
        { title: '', align: 'end' },
      ],
      rows: rows.map((row) => listRow(this.#model, row, showsCluster)),
    };
  }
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

function showMoreLabel(activeCount: number, dismissedCount: number, gapCount: number): string {
  if (activeCount > 0) return messages.showAll({ count: activeCount });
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

function listRow(model: FleetModel, { key, entry, item }: Row, showsCluster: boolean): ListRow {
  const { severity, dismissed } = item;
  const sentence = plainText(item.text, 300);
  const { label, action, instruction } = attentionStep(model, entry, item);
  const detail =
    dismissed === null
      ? [item.detail, instruction].filter(Boolean).join(' · ')
      : messages.dismissedBy({ user: actorName(dismissed.by), day: formatDay(dismissed.untilMs) });
  const icon: Span =
    severity === 'warning' && dismissed === null
      ? { icon: toneIcons.warn, tone: 'warn', label: toneLabels.warn }
      : { icon: 'info', tone: 'off', label: '' };
  const problem: Span[] = [sentence, ...(detail === '' ? [] : [' ', { aside: plainText(detail, 300) }])];
  return {
    id: key,
    cells: [
      ...(showsCluster
        ? [[icon, ' ', linkTo(entry.id, clusterDisplayName(model, entry))], problem]
        : [[icon, ' ', ...problem]]),
      [{ link: label, accessibleLabel: sentence, action }],
      [
        {
          link: dismissed === null ? messages.dismiss() : messages.restore(),
          accessibleLabel: sentence,
          action: {
            kind: 'input',
            name: dismissed === null ? 'attention.dismiss' : 'attention.restore',
            value: key,
          },
        },
      ],
    ],
  };
}
