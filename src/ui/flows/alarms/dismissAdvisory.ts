import { dayMs } from '../../../base/units.ts';
import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { hasServerFeature } from '../../../contract/http/serverFeatures.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';
import { alarmLabel } from './acknowledge.ts';
import { callClusterServer, toServerTime } from './callClusterServer.ts';

/** Prompts for a duration, and silences an advisory for all users of its server until it gets worse. */
export async function dismissAdvisory(context: FlowContext, alarm: Alarm): Promise<void> {
  const { model, host, clock } = context;
  const entry = model.clusterEntry(alarm.clusterId ?? '');
  if (entry === undefined || alarm.advisory === undefined) return;
  const hasChoice = hasServerFeature(entry.connection.connection.capabilities?.version, 'dismissalDuration');
  const chosen = await host.pick(
    (hasChoice ? [30, 1, 7, 90, 365] : [30]).map((count) => ({ label: messages.days({ count }), count })),
    {
      title: escapeIcons(messages.silenceTitle({ scope: alarmLabel(model, alarm) })),
      placeHolder: messages.selectDuration(),
    },
  );
  if (chosen === undefined) return;
  const untilMs = toServerTime(context, entry.connection.id, clock.now() + chosen.count * dayMs);
  const body = { id: alarm.advisory.id, ...(hasChoice && { untilMs }) };
  await callClusterServer(context, entry, ({ call }) =>
    call(attentionRoutes.dismissAttention, { params: { cluster: entry.record.key }, body }),
  );
}
