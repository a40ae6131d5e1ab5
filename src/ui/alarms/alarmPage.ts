import { baseAlarmId } from '../../contract/model/alarms/suppressionScope.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { countedAlarms } from '../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import { splitTitle } from '../../domain/alarms/evidence/evidenceText.ts';
import { toSharedAlarm } from '../../domain/alarms/suppression/sharedAcknowledgements.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import { alarmSourceName } from '../../domain/notifications/clusterHeadline.ts';
import { BasePage } from '../pages/basePage.ts';
import { section, text } from '../pages/blocks.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { severitySpan } from './alarmCells.ts';
import { noFilter } from './alarmFilter.ts';
import { AlarmList, arrangeButtons } from './alarmList.ts';
import { alarmsInScope } from './alarmScope.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';
import { ExpandedRows } from './expandedRows.ts';
import { historyBlocks } from './historyBlocks.ts';
import { type PastAlarm, readOccurrences, type ServerHistory } from './readAlarmHistory.ts';

/** The page of one alarm, which notifications link to. */

const historyIntervalMs = 15_000;
const maxOtherAlarms = 10;

/** Opens the page for a key of the form `CONNECTION/ALARM`, with the server's ID of the alarm. */
export function openAlarmPage(pageKey: string, services: PageServices): PageController | null {
  return /^[a-z0-9-]+\/./.test(pageKey) ? new AlarmPage(baseAlarmId(pageKey), services) : null;
}

class AlarmPage extends BasePage implements PageController {
  readonly pageKey: string;
  readonly #services: PageServices;
  readonly #others: AlarmList;
  readonly #history: PagePoller<ServerHistory[]>;
  readonly #expanded = new ExpandedRows();
  #isVisible = false;

  constructor(pageKey: string, services: PageServices) {
    super();
    const { model, clock } = services;
    this.pageKey = pageKey;
    this.#services = services;
    this.#others = new AlarmList(services, () => this.changed.fire());
    this.#history = this.disposables.add(
      new PagePoller({
        clock,
        intervalMs: () => historyIntervalMs,
        onChange: () => this.changed.fire(),
        read: () =>
          Promise.all(
            model.connections
              .filter(({ id }) => pageKey.startsWith(`${id}/`))
              .map((connection) => readOccurrences(connection, pageKey.slice(connection.id.length + 1))),
          ),
      }),
    );
    this.disposables.add(
      model.onDidChange(() => {
        this.#updatePolling();
        this.changed.fire();
      }),
    );
  }

  build(): PageContent {
    const { model } = this.#services;
    const alarm = this.#activeAlarm();
    const others = countedAlarms(alarmsInScope(model, alarm?.clusterId ?? allClusters)).filter(
      (other) => other !== alarm,
    );
    const { blocks, ...head } = alarm === undefined ? this.#inactiveContent() : this.#activeContent(alarm);
    const list = this.#others.build(others.slice(0, maxOtherAlarms), { isCompact: true });
    return {
      ...head,
      tab: head.title,
      summary: head.title,
      banners: [],
      blocks:
        others.length === 0
          ? blocks
          : [...blocks, section('others', messages.otherAlarms({ count: others.length }), list)],
    };
  }

  async handle(input: PageInput): Promise<void> {
    if (input.name === 'acknowledge') return this.#services.run('proxbox.quorum.acknowledge', input.value);
    this.#expanded.handle(input);
    await this.#others.handle(input);
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#updatePolling();
  }

  /** The history is discarded while the alarm is active, because it would show an earlier end as the latest. */
  #updatePolling(): void {
    if (this.#activeAlarm() === undefined) this.#history.setVisible(this.#isVisible);
    else this.#history.reset();
  }

  #activeAlarm(): Alarm | undefined {
    return this.#services.model.alarms
      .all()
      .find((alarm) => `${alarm.connectionId}/${baseAlarmId(toSharedAlarm(alarm).alarm)}` === this.pageKey);
  }

  #activeContent(alarm: Alarm): AlarmContent {
    const { model } = this.#services;
    const acknowledge = {
      label: messages.acknowledgeNow(),
      action: { kind: 'input', name: 'acknowledge', value: alarm.id },
    } as const;
    const { fix, others, menu } = arrangeButtons(model, alarm);
    const canAcknowledge = alarm.acknowledged === null && alarm.advisory === undefined;
    const shown = canAcknowledge ? [...others.slice(0, -1), acknowledge] : others;
    return {
      title: splitTitle(alarm.evidence).title ?? staticHeadline(alarm),
      subtitle: alarmSourceName(model, alarm),
      state: [
        severitySpan(severityOf(alarm)),
        ...(alarm.acknowledged === null ? [] : [{ strong: messages.isSilenced() }]),
      ],
      buttons: [...(fix === undefined ? [] : [{ ...fix, isPrimary: true }]), ...shown],
      menus: [{ label: messages.more(), groups: [menu.filter((button) => !shown.includes(button))] }],
      blocks: [{ ...this.#others.details(alarm), id: 'alarm-facts' }],
    };
  }

  /** An alarm also disappears while its data cannot be read, so only the server's history can say that it has ended. */
  #inactiveContent(): AlarmContent {
    const { model } = this.#services;
    const isLoaded = model.connections.every(({ connection }) => connection.state.kind === 'live');
    const histories = this.#history.value;
    const occurrences = histories?.flatMap(({ reply }): readonly (PastAlarm | null)[] =>
      'alarms' in reply ? reply.alarms : [null],
    );
    const isUnknown = occurrences?.length === 0;
    const hasEnded = isLoaded && !isUnknown && occurrences?.every((past) => past?.endedMs != null);
    return {
      title: hasEnded ? messages.alarmEndedTitle() : messages.alarmTitle(),
      subtitle: '',
      state: '',
      buttons: [],
      blocks:
        isLoaded && isUnknown
          ? [{ id: 'unknown', ...text(messages.alarmNotFound()) }]
          : historyBlocks(model, isLoaded ? histories : null, noFilter, this.#expanded),
    };
  }
}

type AlarmContent = Pick<PageContent, 'title' | 'subtitle' | 'state' | 'buttons' | 'menus' | 'blocks'>;
