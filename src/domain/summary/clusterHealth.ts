import { joinSentences } from '../../base/text.ts';
import type { ClusterHealth } from '../../contract/model/fleetQueries.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { needsAttention } from '../alarms/alarmProminence.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterContext } from '../model/clusterContext.ts';
import { freshnessStateMessages } from '../states/freshnessStateMessages.ts';
import { stateView, withLabel } from '../states/states.ts';
import { clusterState, healthTone } from './clusterState.ts';
import { describeFailedChecks } from './failedChecks.ts';
import { summaryMessages } from './summaryMessages.ts';

/** A cluster's overall state in one word, with its icon and color. Every view and route takes it from here. */
export interface HealthView extends StateView {
  readonly health: ClusterHealth;
}

const icons: Readonly<Record<ClusterHealth, string>> = {
  critical: 'error',
  warning: 'warning',
  unknown: 'question',
  loading: 'sync',
  planned: 'debug-pause',
  needsAttention: 'warning',
  ok: 'pass',
};

const maxNamedAdvisories = 3;

const healthByTone: Readonly<Partial<Record<Tone, ClusterHealth>>> = {
  fail: 'critical',
  warn: 'warning',
  busy: 'loading',
  notice: 'planned',
  ok: 'ok',
};

/** Returns the health of a cluster: that of its alarms and its data. One whose only warnings are advisories needs attention. */
export function clusterHealth(
  model: FleetModel,
  clusterId: string,
  context: ClusterContext,
  state = clusterState(model, context, clusterId),
): HealthView {
  const isFirstRead =
    state.tone === 'unknown' && context.freshness.code === freshnessStateMessages.loading.code;
  const tone = isFirstRead ? 'busy' : healthTone({ state, context });
  const health = healthByTone[tone] ?? 'unknown';
  if (health === 'ok' && context.cluster.onlyMyGuests) return ownGuestsHealth(model, clusterId, state);
  const gaps = health === 'ok' ? describeAdvisories(model, clusterId) : '';
  const failure = health === 'ok' ? describeFailedChecks(context.cluster) : null;
  if (failure !== null)
    return {
      ...stateView(
        summaryMessages.partlyChecked,
        'unknown',
        icons.unknown,
        joinSentences(failure, gaps),
        summaryMessages.incompleteDataNextStep(),
      ),
      health: 'unknown',
    };
  if (gaps !== '')
    return {
      ...stateView(summaryMessages.needsAttention, 'warn', icons.needsAttention, gaps),
      health: 'needsAttention',
    };
  if (health === 'ok' && (model.awaitsFailureTolerance(clusterId) || isBeingChecked(context.cluster)))
    return {
      ...stateView(summaryMessages.loading, 'busy', icons.loading, summaryMessages.beingChecked()),
      health: 'loading',
    };
  return { ...withLabel(state, summaryMessages[health]()), tone, icon: icons[health], sinceMs: null, health };
}

/** Without node records, a guest without a status is the first sign of an outage, and its alarm is delayed. */
function ownGuestsHealth(model: FleetModel, clusterId: string, state: StateView): HealthView {
  const count = [...model.index(clusterId).abnormalGuests].filter(
    (id) => model.guest(id)?.status === 'unknown' && model.guest(id)?.lock === null,
  ).length;
  if (count === 0) return { ...state, health: 'ok' };
  return {
    ...stateView(
      summaryMessages.unknown,
      'unknown',
      icons.unknown,
      summaryMessages.guestsWithoutStatus({ count }),
    ),
    health: 'unknown',
  };
}

/** Whether an input of the advisories awaits its first read. */
export function isBeingChecked({
  isForecastPending,
  backups,
  configProgress,
}: ClusterContext['cluster']): boolean {
  // An older server may never report backups.
  const areBackupsPending = backups === null ? isForecastPending !== undefined : backups.isPending === true;
  return isForecastPending === true || areBackupsPending || configProgress !== undefined;
}

/** Names the most urgent advisories among the warnings of a cluster. */
function describeAdvisories(model: FleetModel, clusterId: string): string {
  const warnings = model.alarms.forCluster(clusterId).filter(needsAttention);
  const count = warnings.length - maxNamedAdvisories;
  return joinSentences(
    ...warnings.slice(0, maxNamedAdvisories).map(({ condition }) => `${condition}.`),
    count > 0 ? summaryMessages.moreAdvisories({ count }) : null,
  );
}

/** Returns whether a cluster's health is "Partly checked". */
export function isPartlyChecked({ code }: Pick<StateView, 'code'>): boolean {
  return code === summaryMessages.partlyChecked.code;
}
