import { formatNameList } from '../../base/format.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { hasCephStorage } from '../../domain/fleet/cephStorage.ts';
import { clusterDisplayName, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { type StateLabel, stateView } from '../../domain/states/states.ts';
import { isBeingChecked } from '../../domain/summary/clusterHealth.ts';
import { describeFailedChecks } from '../../domain/summary/failedChecks.ts';
import { incompleteClusters, isFullyLoaded } from './alarmScope.ts';
import { alarmViewMessages as messages } from './alarmViewMessages.ts';

/** Builds the status line that a page shows when there are no warnings or critical alarms. */

/**
 * Returns the line for a scope in which no alarm needs attention. It is an all-clear only if the data is complete.
 *
 * @param infoAlarms the remaining alarms of the scope.
 */
export function noAlarmsLine(model: FleetModel, scope: string, infoAlarms: readonly Alarm[]): Span[] {
  const state = isFullyLoaded(model, scope)
    ? allClearState(model, scope, infoAlarms)
    : stateView(incompleteLabel(model, scope), 'unknown', 'question', '');
  const canRetry = state.code === messages.failedChecks.code;
  return canRetry ? [{ state }, ' ', { link: messages.retry(), action: { kind: 'refresh' } }] : [{ state }];
}

/** Returns the all-clear for a scope whose data is complete. It is not green if a server cannot detect some problems. */
export function allClearState(model: FleetModel, scope: string, infoAlarms: readonly Alarm[]): StateView {
  const label = infoAlarms.length === 0 ? messages.allClear : messages.onlyInfoAlarms;
  const clusters = selectedClusters(model, model.clusterIdOf(scope) ?? scope);
  const partlyChecked = clusters.filter(({ record }) => describeFailedChecks(record) !== null);
  if (partlyChecked[0] !== undefined) {
    const text = messages.failedChecks.message({
      clusters: formatNameList(
        partlyChecked.map((entry) => clusterDisplayName(model, entry)),
        3,
      ),
      cause: describeFailedChecks(partlyChecked[0].record) ?? '',
    });
    return stateView(text, 'unknown', 'question', '');
  }
  if (clusters.some(({ record }) => isBeingChecked(record)))
    return stateView(messages.stillChecking, 'busy', 'sync', '');
  const names = clusters
    .filter(
      ({ id, record, connection }) =>
        connection.connection.capabilities?.fleet === false ||
        (record.ceph === null && hasCephStorage(model, id)),
    )
    .map((entry) => clusterDisplayName(model, entry));
  if (names.length === 0) return stateView(label, 'ok', 'pass', '');
  const limitedLabel = messages.storageNotMonitored.message({
    summary: label(),
    clusters: formatNameList(names, 3),
  });
  return stateView(limitedLabel, 'unknown', 'question', '');
}

function incompleteLabel(model: FleetModel, scope: string): StateLabel {
  const names = incompleteClusters(model, scope).map((entry) => clusterDisplayName(model, entry));
  return names.length === 0
    ? messages.incomplete
    : messages.incompleteClusters.message({ clusters: formatNameList(names, 3) });
}
