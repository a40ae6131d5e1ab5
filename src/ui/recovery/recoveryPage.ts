import type { Clock } from '../../base/clock.ts';
import { formatDuration, formatPercent } from '../../base/format.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { GuestProgress, RecoveryProgress } from '../../contract/operate/recovery.ts';
import type { ListRow, PageBlock, PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { BasePage } from '../pages/basePage.ts';
import { bannerBlock, lines, pageButton, section, text, verdictBanner } from '../pages/blocks.ts';
import { requestErrorText, warningNotice } from '../pages/dataNotices.ts';
import type { PageContent, PageController } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { commandBlocks } from './recoveryPlanBlocks.ts';
import { groupMessages, placeText } from './recoveryText.ts';
import { recoveryViewMessages as messages } from './recoveryViewMessages.ts';

/** What the page needs from its server and its host. */
export interface RecoverySource {
  read(): Promise<RecoveryProgress>;
  clusterName(key: string): string;
  /** The handlers of the page's buttons. */
  readonly actions: Readonly<
    Record<
      'showSteps' | 'resume' | 'planAgain' | 'deleteCopies',
      (recovery: RecoveryProgress) => Promise<unknown>
    >
  >;
}

/** The tone and the icon of each state of a recovery. */
export const recoveryStates: Readonly<Record<RecoveryProgress['state'], Pick<StateView, 'tone' | 'icon'>>> = {
  running: { tone: 'busy', icon: 'sync' },
  paused: { tone: 'warn', icon: 'debug-pause' },
  succeeded: { tone: 'ok', icon: 'pass' },
  partial: { tone: 'warn', icon: 'warning' },
  failed: { tone: 'fail', icon: 'error' },
  unknown: { tone: 'unknown', icon: 'question' },
};

const guestTones: Readonly<Record<GuestProgress['status'], Tone>> = {
  waiting: 'off',
  working: 'busy',
  succeeded: 'ok',
  incomplete: 'warn',
  failed: 'fail',
  left_out: 'warn',
  unknown: 'unknown',
};

/** The progress of a recovery or a drill, which becomes its report. */
export class RecoveryPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #source: RecoverySource;
  readonly #poller: PagePoller<RecoveryProgress>;

  constructor(pageKey: string, source: RecoverySource, clock: Clock) {
    super();
    this.pageKey = pageKey;
    this.#source = source;
    this.#poller = this.disposables.add(
      new PagePoller({
        clock,
        read: source.read,
        intervalMs: (recovery) => (recovery?.ended_at == null ? 2_000 : 60_000),
        onChange: () => this.changed.fire(),
      }),
    );
  }

  setVisible(isVisible: boolean): void {
    this.#poller.setVisible(isVisible);
  }

  async handle({ name }: PageInput): Promise<void> {
    const recovery = this.#poller.value;
    const action = Object.entries(this.#source.actions).find(([key]) => key === name)?.[1];
    if (recovery !== null) await action?.(recovery);
    this.#poller.refreshIfVisible();
  }

  build(): PageContent {
    const { value: recovery, error } = this.#poller;
    const { clusterName } = this.#source;
    const title = recovery?.drill ? messages.drillTitle() : messages.recoveryTitle();
    const notice =
      error !== null
        ? warningNotice(messages.unreadable(), requestErrorText(error, undefined))
        : recovery === null && text([{ muted: commonMessages.checking() }]);
    return {
      tab: title,
      title,
      subtitle:
        recovery === null
          ? ''
          : messages.route({
              source: recovery.source_node ?? clusterName(recovery.source),
              target: clusterName(recovery.target),
            }),
      state:
        recovery === null || recovery.ended_at !== null
          ? ''
          : [{ ratio: recovery.progress, label: formatPercent(recovery.progress) }],
      buttons: recovery === null ? [] : buttonsOf(recovery),
      banners: [],
      summary: recovery?.summary ?? '',
      blocks: [
        ...(notice ? [{ id: 'notice', ...notice }] : []),
        ...(recovery === null ? [] : blocksOf(recovery)),
      ],
    };
  }
}

function buttonsOf({ state, drill, deletion_request_id: requestId }: RecoveryProgress): ActionButton[] {
  return [
    state === 'paused' && pageButton('resume', messages.resume()),
    !drill && (state === 'partial' || state === 'failed') && pageButton('planAgain', messages.planAgain()),
    requestId !== null && state !== 'running' && pageButton('deleteCopies', messages.deleteCopies()),
    pageButton('showSteps', messages.showSteps()),
  ].filter((button) => button !== false);
}

function blocksOf(recovery: RecoveryProgress): PageBlock[] {
  const { state, summary, root_step: step } = recovery;
  const { guests, shared } = groupMessages(recovery);
  return [
    bannerBlock(verdictBanner('verdict', recoveryStates[state], summary)),
    ...(step === undefined
      ? []
      : [section('root', messages.rootStep(), text(step.text), ...commandBlocks(step.commands))]),
    ...(shared.length === 0 ? [] : [{ id: 'notes', ...lines(shared) }]),
    section('guests', messages.guests(), {
      kind: 'list',
      caption: messages.guests(),
      isDense: true,
      columns: [
        { title: commonMessages.guest() },
        { title: messages.place() },
        { title: messages.status() },
        { title: messages.upAfter(), align: 'end' },
        { title: messages.notes(), isWrapped: true },
      ],
      rows: guests.map(guestRow),
    }),
  ];
}

function guestRow(guest: GuestProgress, index: number): ListRow {
  const { status, status_text: label, progress, up_after_seconds: seconds } = guest;
  return {
    id: `${guest.vmid}-${index}`,
    cells: [
      guestTitle(guest),
      placeText(guest) ?? '',
      [
        { coloredText: label, tone: guestTones[status] },
        ...(status === 'working' ? [' ', { ratio: progress, label }] : []),
      ],
      seconds === null ? '' : formatDuration(seconds * 1000),
      guest.messages.join(' '),
    ],
  };
}
