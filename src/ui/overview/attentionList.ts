import { formatDay } from '../../base/formatTime.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import { type Attention, type AttentionItem, attentionRoutes } from '../../contract/attentionRoutes.ts';
import type { Block, ListRow, PageBlock, PageInput, Span } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { compareItems } from '../../domain/attention/attentionItem.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { nameText } from '../../domain/text/labels.ts';
import { drainButton, operationButton } from '../../domain/text/operationButtons.ts';
import { lines, linkTo, section, text } from '../pages/blocks.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { ServerReads } from '../pages/serverReads.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons, toneLabels } from '../text/rowFormatting.ts';
import { attentionListMessages as messages } from './attentionListMessages.ts';

const maxRows = 6;
const maxNotChecked = 50;
const intervalsMs = { loading: 2_000, incomplete: 15_000, complete: 60_000 };

/** Dismisses an item on its server, or restores it. It rejects with a message for the user. */
export type SetDismissed = (entry: ClusterEntry, itemId: string, isDismissed: boolean) => Promise<void>;

interface Row {
  readonly key: string;
  readonly entry: ClusterEntry;
  readonly item: AttentionItem;
}

/** The Overview's list of what needs attention, merged from all servers. */
export class AttentionList implements Disposable {
  readonly #model: FleetModel;
  readonly #reads: ServerReads<Attention>;
  readonly #setDismissed: SetDismissed;
  #isExpanded = false;

  constructor(services: PageServices, setDismissed: SetDismissed, onChange: () => void) {
    this.#model = services.model;
    this.#setDismissed = setDismissed;
    this.#reads = new ServerReads(services, {
      // A user who returns to the Overview may have just fixed something.
      read: (call, isFirst) =>
        call(attentionRoutes.attention, {
          query: { maxAgeSeconds: isFirst ? '0' : '3600' },
          timeoutMs: 30_000,
        }),
      intervalMs: (value) =>
        intervalsMs[
          value?.isLoading ? 'loading' : value?.notChecked.length === 0 ? 'complete' : 'incomplete'
        ],
      onChange,
    });
  }

  setVisible(isVisible: boolean): void {
    this.#reads.setVisible(isVisible);
  }

  dispose(): void {
    this.#reads.dispose();
  }

  handles({ name }: PageInput): boolean {
    return name.startsWith('attention.');
  }

  async handle({ name, value }: PageInput): Promise<void> {
    if (name === 'attention.expand') this.#isExpanded = !this.#isExpanded;
    const row = this.#rows(this.#model.clusters()).find(({ key }) => key === value);
    if (row === undefined) return;
    await this.#setDismissed(row.entry, row.item.id, name === 'attention.dismiss');
    await this.#reads.refresh(row.entry.connection.id);
  }

  /** Returns the section for these clusters. */
  block(entries: readonly ClusterEntry[]): PageBlock {
    const rows = this.#rows(entries);
    const active = rows.filter(({ item }) => item.dismissed === null);
    const shown = this.#isExpanded ? rows : active.slice(0, maxRows);
    const { notChecked, isLoading } = this.#gaps(entries);
    const label = this.#isExpanded
      ? messages.showFewer()
      : active.length > maxRows
        ? messages.showAll({ count: active.length })
        : messages.showDismissed({ count: rows.length - active.length });
    const toggle: Span[] =
      rows.length > Math.min(active.length, maxRows)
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
        shown.length === 0 ? null : this.#list(shown),
        isLoading ? text([{ muted: messages.checking() }]) : null,
        active.length > 0 || isLoading ? null : text(emptyLine(notChecked.length > 0, rows.length > 0)),
        notChecked.length === 0 || isLoading
          ? null
          : {
              ...section(
                'not-checked',
                messages.notChecked({ count: notChecked.length }),
                lines(notChecked.slice(0, maxNotChecked)),
              ),
              isCollapsed: true,
            },
      ),
      title: [messages.title(), ...toggle],
    };
  }

  #rows(entries: readonly ClusterEntry[]): Row[] {
    const byKey = new Map(entries.map((entry) => [`${entry.connection.id} ${entry.record.key}`, entry]));
    return this.#model.connections
      .flatMap(({ id }) =>
        (this.#reads.resultOf(id).value?.items ?? []).flatMap((item) => {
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
    return { notChecked, isLoading };
  }

  #list(rows: readonly Row[]): Block {
    return {
      kind: 'list',
      caption: messages.title(),
      isDense: true,
      isHeaderHidden: true,
      columns: [
        { title: commonMessages.cluster() },
        { title: messages.problem(), isWide: true },
        { title: '', align: 'end' },
        { title: '', align: 'end' },
      ],
      rows: rows.map((row) => listRow(this.#model, row)),
    };
  }
}

function emptyLine(hasGaps: boolean, hasDismissed: boolean): Span[] {
  const tone = hasGaps ? 'unknown' : 'ok';
  const sentence = hasGaps
    ? messages.nothingFound()
    : hasDismissed
      ? messages.nothingElse()
      : messages.nothing();
  return [{ icon: toneIcons[tone], tone, label: '' }, ` ${sentence}`];
}

function listRow(model: FleetModel, { key, entry, item }: Row): ListRow {
  const { severity, dismissed } = item;
  const sentence = plainText(item.text, 300);
  const detail =
    dismissed === null
      ? item.detail
      : messages.dismissedBy({ user: actorName(dismissed.by), day: formatDay(dismissed.untilMs) });
  const icon: Span =
    severity === 'warning' && dismissed === null
      ? { icon: toneIcons.warn, tone: 'warn', label: toneLabels.warn }
      : { icon: 'info', tone: 'off', label: '' };
  const { label, action } = nextStep(model, entry, item);
  return {
    id: key,
    cells: [
      [icon, ' ', linkTo(entry.id, clusterDisplayName(model, entry))],
      [sentence, ...(detail === null ? [] : [' ', { aside: plainText(detail, 300) }])],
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

/** Returns the one action of an item: the place where the user can fix it. */
function nextStep(model: FleetModel, { id }: ClusterEntry, item: AttentionItem): ActionButton {
  const { kind, storage, nodes, vmids, query } = item;
  const open = (label: string, recordId: string, tab: string): ActionButton => ({
    label,
    action: { kind: 'open', id: recordId, tab },
  });
  const [vmid] = vmids;
  const guestId = vmid !== undefined && vmids.length === 1 ? model.guestId(id, vmid) : null;
  if (storage !== null) {
    const storageId = [...model.index(id).ids.storage].find((candidate) => {
      const record = model.storage(candidate);
      return record?.name === storage && record.node === (nodes[0] ?? null);
    });
    return open(messages.showStorage(), storageId ?? id, 'storage');
  }
  if (kind === 'failureTolerance') return { label: messages.whatIf(), action: { kind: 'whatIf', id } };
  if (kind === 'rebootPending') return rebootStep(model, id, nodes);
  if (kind === 'excludedDisks' && guestId !== null)
    return { label: messages.editHardware(), action: { kind: 'editGuest', setting: 'disk', ids: [guestId] } };
  if (kind === 'testCopies' && vmid !== undefined)
    return { label: messages.showRequest(), action: { kind: 'request', id: model.guestId(id, vmid) } };
  if (
    [
      'excludedDisks',
      'unsavedDisks',
      'storageFilling',
      'backupOnSameHardware',
      'stoppedCopies',
      'backupLocationUnknown',
    ].includes(kind) ||
    (kind === 'noBackup' && guestId !== null)
  )
    return open(messages.showBackups(), guestId ?? id, 'backups');
  if ((kind === 'oldSnapshots' || kind === 'expiredSnapshots') && guestId !== null)
    return open(messages.showSnapshots(), guestId, 'snapshots');
  return query === null
    ? open(messages.showCluster(), id, 'guests')
    : { label: messages.showGuests(), action: { kind: 'guests', id, query } };
}

/** Offers to drain the first of these nodes, or to reboot it if it is empty or the only one. */
function rebootStep(model: FleetModel, clusterId: string, [node = '']: readonly string[]): ActionButton {
  const { ids } = model.index(clusterId);
  const id = model.nodeId(clusterId, node);
  const isInUse = [...ids.guest].some((guestId) => {
    const guest = model.guest(guestId);
    return guest?.node === node && guest.status !== 'stopped';
  });
  return isInUse && ids.node.size > 1
    ? { ...drainButton(id), label: messages.drain({ node: nameText(node) }) }
    : { ...operationButton('reboot_node', [id]), label: messages.reboot({ node: nameText(node) }) };
}
