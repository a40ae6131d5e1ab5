import { joinSentences } from '../../base/text.ts';
import type { Line, PageBlock, Span } from '../../contract/page.ts';
import type { Banner } from '../../contract/pageElements.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { needsAttention } from '../../domain/alarms/alarmProminence.ts';
import { severityCountsText } from '../../domain/alarms/alarmStatus.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { connectionStateView } from '../../domain/states/freshnessStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import type { AlarmList } from '../alarms/alarmList.ts';
import { alarmViewMessages } from '../alarms/alarmViewMessages.ts';
import { noAlarmsLine } from '../alarms/noAlarmsLine.ts';
import { buttons, pageButton, section, text } from '../pages/blocks.ts';
import { toneLabels } from '../text/rowFormatting.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** The sections of the Overview other than its totals and its cluster table. */

/** The maximum number of alarms listed, so that the clusters stay visible. */
const maxAlarmRows = 5;

/** Returns the content for a user who has no connection. */
export function welcomeSection(): PageBlock {
  return section(
    'welcome',
    messages.welcome(),
    text(messages.welcomeDetail()),
    text([{ muted: messages.demoDetail() }]),
    buttons(
      { ...pageButton('addConnection', messages.addConnection()), isPrimary: true },
      pageButton('startDemo', messages.startDemo()),
    ),
  );
}

/** Returns the most severe alarms that need attention. The heading counts all alarms and links to them. */
export function alarmSection(model: FleetModel, alarms: readonly Alarm[], list: AlarmList): PageBlock {
  const urgent = alarms.filter(needsAttention);
  const counts: Span[] = [
    ' ',
    { aside: severityCountsText(alarms) },
    ' ',
    { link: messages.showAll({ count: alarms.length }), action: { kind: 'alarms', id: allClusters } },
  ];
  return {
    ...section(
      'alarms',
      '',
      urgent.length === 0
        ? text(noAlarmsLine(model, allClusters, alarms))
        : list.build(urgent.slice(0, maxAlarmRows), { isCompact: true }),
    ),
    title: [alarmViewMessages.title(), ...(alarms.length === 0 ? [] : counts)],
  };
}

/** Describes a connection that has not reported any cluster. */
export function emptyConnectionLine({ name, connection: { state } }: ModelConnection, nowMs: number): Line {
  const connection = nameText(name);
  if (state.kind === 'live') return [{ muted: messages.connectionWithoutClusters({ connection }) }];
  const { icon, tone, label } = connectionStateView(state, nowMs);
  return [
    { icon, tone, label: toneLabels[tone] || label },
    ' ',
    messages.connectionState({ connection, state: label }),
  ];
}

/**
 * Lists the notices about connections and incomplete data. They go at the bottom, so that the clusters stay visible.
 */
export function noticeSection(notices: readonly Banner[]): PageBlock {
  return section('notices', messages.notices(), {
    kind: 'list',
    caption: messages.notices(),
    isHeaderHidden: true,
    columns: [{ title: alarmViewMessages.summary() }, { title: messages.noticeActions(), align: 'end' }],
    rows: notices.map(({ id, icon, tone, summary, reason, nextStep, buttons: actions }) => ({
      id,
      cells: [
        [
          { icon, tone, label: toneLabels[tone] || alarmViewMessages.info() },
          ' ',
          summary,
          { note: joinSentences(reason, nextStep) },
        ],
        actions.flatMap(({ label, action }) => [' ', { link: label, action }]),
      ],
    })),
  });
}
