import { formatUtcOffset, utcOffsetMinutes } from '../../base/formatTime.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { defaultJournalLines, type NodeJournal } from '../../contract/model/nodeJournal.ts';
import type { Block, ListRow, PageInput } from '../../contract/pages/page.ts';
import { nodeJournalMessages } from '../../domain/text/nodeJournalMessages.ts';
import {
  formatInZone,
  journalErrorText,
  journalLines,
  parseMoment,
} from '../../domain/text/nodeJournalText.ts';
import { accessButton } from '../access/accessButton.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { buttons, pageButton } from '../pages/blocks.ts';
import { requestErrorText, warningNotice } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { mutedText, type NodeContext } from './nodeContext.ts';
import { nodePageMessages } from './nodePageMessages.ts';
import { nodeLogMessages as messages } from './nodeTabMessages.ts';
import { readNodeJournal } from './readNodeJournal.ts';

/** The System Log tab of the node page, which shows the journal at a selected time. */

/** The names of the tab's inputs. */
export const logInputs = {
  time: 'logTime',
  earlier: 'logEarlier',
  later: 'logLater',
  latest: 'logLatest',
  filter: 'logFilter',
  copy: 'copyLog',
} as const;

/** The log is polled rarely, so that it does not change while the user reads it. */
const intervalsMs = { read: 5 * 60_000, failed: 15_000 };
/** Proxmox can only read backward, so Later moves by a fixed time. */
const laterStepMs = 5 * 60_000;

export class NodeLog implements Disposable {
  readonly #services: PageServices;
  readonly #poller: PagePoller<NodeJournal | null>;
  /** `null` selects the end of the journal. */
  #atMs: number | null = null;
  #timeText = '';
  #filter = '';

  constructor(services: PageServices, nodeId: string, onChange: () => void) {
    const { model, clock } = services;
    this.#services = services;
    this.#poller = new PagePoller({
      clock,
      onChange,
      intervalMs: (journal) => (journal?.error === null ? intervalsMs.read : intervalsMs.failed),
      read: async () => {
        const entry = model.entryOf(nodeId);
        const node = model.node(nodeId)?.name;
        if (entry === undefined || node === undefined) return null;
        const params = { cluster: entry.record.key, node };
        return readNodeJournal(asFleetConnection(entry.connection), params, this.#atMs, defaultJournalLines);
      },
    });
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  refresh(): void {
    this.#poller.refreshIfVisible();
  }

  dispose(): void {
    this.#poller.dispose();
  }

  handles({ name }: PageInput): boolean {
    return Object.values<string>(logInputs).includes(name);
  }

  async handle({ name, value }: PageInput): Promise<void> {
    const nowMs = this.#services.clock.now();
    const atMs = this.#atMs ?? nowMs;
    switch (name) {
      case logInputs.filter:
        this.#filter = value;
        return;
      case logInputs.copy:
        return this.#services.copy(this.#matchingLines().join('\n'));
      case logInputs.time: {
        const typedMs = parseMoment(value, nowMs);
        if (typedMs !== null || value.trim() === '') this.#select(typedMs);
        this.#timeText = value;
        return;
      }
      case logInputs.earlier: {
        const firstMs = this.#poller.value?.before.find((line) => line.atMs !== null)?.atMs ?? atMs;
        // One second can have more lines than a page.
        return this.#select(Math.min(firstMs, atMs - 1_000));
      }
      case logInputs.later:
        return this.#select(atMs + laterStepMs < nowMs ? atMs + laterStepMs : null);
      default:
        return this.#select(null);
    }
  }

  blocks({ id, entry, isOffline }: NodeContext): Block[] {
    const { value: journal, error } = this.#poller;
    const isAtEnd = this.#atMs === null;
    const controls: Block = {
      ...buttons(
        journal?.hasEarlier ? pageButton(logInputs.earlier, messages.earlier()) : null,
        isAtEnd ? null : pageButton(logInputs.later, messages.later()),
        pageButton(logInputs.latest, isAtEnd ? commonMessages.refresh() : messages.latest()),
        {
          label: messages.openDocument(),
          action: { kind: 'nodeLog', id, ...(this.#atMs && { atMs: this.#atMs }) },
        },
        journal?.missingPrivilege == null ? null : accessButton(entry.id, 'logs'),
      ),
      filter: { name: logInputs.time, label: messages.timeField(), value: this.#timeText },
    };
    const text = this.#timeText.trim();
    if (text !== '' && parseMoment(text, this.#services.clock.now()) === null)
      return [controls, mutedText(nodeJournalMessages.invalidTime({ text: plainText(text, 40) }))];
    if (error !== null)
      return [
        controls,
        warningNotice(joinSentences(nodePageMessages.logFailed(), requestErrorText(error, entry.connection))),
      ];
    if (journal === null) return [controls, mutedText(commonMessages.checking())];
    const failure = journalErrorText(journal);
    return failure === null
      ? [controls, ...this.#table(journal)]
      : [controls, warningNotice(isOffline ? nodePageMessages.offline() : failure)];
  }

  #table({ utcOffsetMinutes: zone }: NodeJournal): Block[] {
    const lines = this.#matchingLines();
    const controls: Block = {
      ...buttons(pageButton(logInputs.copy, messages.copy())),
      filter: { name: logInputs.filter, label: messages.filter(), value: this.#filter },
    };
    if (lines.length === 0) return [controls, mutedText(messages.noMatches())];
    return [
      controls,
      mutedText(
        joinSentences(
          messages.newestFirst(),
          zone === null ? null : nodeJournalMessages.zone({ zone: formatUtcOffset(zone) }),
        ),
      ),
      {
        kind: 'list',
        caption: messages.log(),
        isDense: true,
        columns: [
          { title: messages.time() },
          { title: messages.source() },
          { title: messages.message(), isWrapped: true },
        ],
        rows: lines.toReversed().map(toRow),
      },
    ];
  }

  /** Returns the lines that contain every word of the filter, ignoring case. */
  #matchingLines(): string[] {
    const { value: journal } = this.#poller;
    const words = this.#filter.toLowerCase().split(/\s+/);
    return (journal === null ? [] : journalLines(journal)).filter((line) =>
      words.every((word) => line.toLowerCase().includes(word)),
    );
  }

  #select(atMs: number | null): void {
    const hasChanged = atMs !== this.#atMs;
    this.#atMs = atMs;
    this.#timeText = atMs === null ? '' : formatInZone(atMs, utcOffsetMinutes(atMs));
    void this.#poller.readNow(hasChanged);
  }
}

/** Splits a line such as `Nov 20 12:03:14 pve1 pvedaemon[812]: …`. Any other line is shown as a message. */
function toRow(line: string): ListRow {
  if (line.startsWith('# ')) return { cells: ['–', '', [{ strong: line.slice(2) }]] };
  const [, time = '–', source = '', message = line] =
    /^(\w{3} [ \d]\d \d\d:\d\d:\d\d) \S+ (\S+): (.*)$/.exec(line) ?? [];
  return { cells: [time, plainText(source, 60), plainText(message, 1_000)] };
}
