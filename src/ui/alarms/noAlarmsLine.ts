import { formatNameList } from '../../base/format.ts';
import type { Span } from '../../contract/page.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type StateLabel, stateView } from '../../domain/states/states.ts';
import { incompleteClusters, isFullyRead } from './alarmScope.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/**
 * Returns the line for a scope in which no alarm needs attention. It is an all-clear only if the data is complete.
 *
 * @param informational the remaining alarms of the scope.
 */
export function noAlarmsLine(model: FleetModel, scope: string, informational: readonly Alarm[]): Span[] {
  const label = informational.length === 0 ? messages.allClear : messages.onlyInformation;
  const state = isFullyRead(model, scope)
    ? stateView(label, 'ok', 'pass', '')
    : stateView(incompleteLabel(model, scope), 'unknown', 'question', '');
  return [{ state }];
}

function incompleteLabel(model: FleetModel, scope: string): StateLabel {
  const names = incompleteClusters(model, scope).map((entry) => clusterDisplayName(model, entry));
  return names.length === 0
    ? messages.incomplete
    : messages.incompleteClusters.message({ clusters: formatNameList(names, 3) });
}
