import type { ActionButton, Banner, PageAction } from '../../contract/panels.ts';
import { timedText } from '../../contract/timedText.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { canBeHeadline, needsAttention, toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { headlineWithAge, staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { describeMissingSections } from '../../domain/model/missingSections.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { checkAvailability } from '../operations/availability.ts';
import { acknowledgementText, severityCountsText } from '../text/alarmStatus.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { bannerMessages } from './bannerMessages.ts';

/** The number of guests that an alarm banner lists by name; the rest are only counted. */
const maxNamedGuests = 12;

/**
 * Returns the alarm banners for these clusters, most severe first, or an all-clear banner if there are no alarms.
 *
 * @param recordId for a guest or storage page: limits the result to alarms that affect it, and omits the all-clear.
 * @param isFleetPage for a page of all clusters: shows the all-clear only while every server is reachable.
 */
export function alarmBanners(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  recordId: string | null = null,
  isFleetPage = false,
): Banner[] {
  const alarms = visibleAlarms(model, clusters);
  if (recordId !== null)
    return dedupeDisabledReasons(
      alarms
        .filter(
          ({ kind, recordId: subjectId, guests }) =>
            alarmKind(kind).scope === 'cluster' ||
            subjectId === recordId ||
            guests.some(({ id }) => id === recordId),
        )
        .map((alarm) => alarmBanner(model, withoutLinkTo(alarm, recordId))),
    );
  const active = alarms.filter(canBeHeadline);
  const minor = alarms.filter((alarm) => !canBeHeadline(alarm));
  const persistent = minorAlarmsBanner(model, minor, clusters.length > 1);
  if (alarms.some(needsAttention))
    return [
      ...dedupeDisabledReasons(active.map((alarm) => alarmBanner(model, alarm, clusters.length > 1))),
      ...persistent,
    ];
  const isFullyRead = ({ id, record, connection }: ClusterEntry): boolean =>
    model.lastKnown(id) === null &&
    connection.connection.state.kind === 'live' &&
    describeMissingSections(record).length === 0;
  const allServersReachable =
    !isFleetPage || model.connections.every(({ connection }) => connection.state.kind === 'live');
  // A cluster without spare votes has only an informational alarm, but its row is not green either.
  const hasSpareVotes = alarms.every(({ kind }) => kind !== 'marginGone');
  return allServersReachable && hasSpareVotes && clusters.length > 0 && clusters.every(isFullyRead)
    ? [allClearBanner(persistent[0])]
    : persistent;
}

/** Summarizes the most severe alarms for screen readers, without elapsed times. */
export function alarmAnnouncement(model: FleetModel, clusters: readonly ClusterEntry[]): string {
  return visibleAlarms(model, clusters)
    .filter((alarm) => alarm.acknowledged === null && canBeHeadline(alarm))
    .slice(0, 3)
    .map((alarm) => `${headlineWithCluster(model, alarm, staticHeadline(alarm))}.`)
    .join(' ');
}

function visibleAlarms(model: FleetModel, clusters: readonly ClusterEntry[]): Alarm[] {
  const shown = new Set(clusters.map(({ id }) => id));
  const servers = new Set(clusters.map(({ connection }) => connection.id));
  // An alarm about a server, such as a failing notification channel, concerns all of its clusters.
  const alarms = model.alarms
    .all()
    .filter(({ clusterId, connectionId }) =>
      clusterId === null ? servers.has(connectionId) : shown.has(clusterId),
    );
  // A partition alarm with known sides already covers the nodes in the other partition, whose guests are still
  // running.
  const partitionedClusterIds = new Set(
    alarms
      .filter(({ kind, impact }) => kind === 'splitView' && impact !== null)
      .map(({ clusterId }) => clusterId),
  );
  const isInOtherPartition = ({ kind, clusterId, subject }: Alarm): boolean =>
    kind === 'nodeLost' &&
    partitionedClusterIds.has(clusterId) &&
    model.clusterEntry(clusterId ?? '')?.record.quorum.views.some(({ node }) => node === subject) === true;
  return alarms.filter((alarm) => !isInOtherPartition(alarm));
}

/** Removes the buttons that would open the page that is already shown. */
function withoutLinkTo(alarm: Alarm, id: string): Alarm {
  return {
    ...alarm,
    actions: alarm.actions.filter(({ action }) => action.kind !== 'open' || action.id !== id),
  };
}

/** Shows the reason for disabled buttons only in the first banner that has it. */
function dedupeDisabledReasons(banners: readonly Banner[]): Banner[] {
  const seenReasons = new Set<ActionButton['off']>();
  return banners.map((banner) => {
    const buttons = banner.buttons.map((button) =>
      seenReasons.has(button.off) ? { ...button, isReasonShown: true } : button,
    );
    for (const { off } of buttons) if (off != null) seenReasons.add(off);
    return { ...banner, buttons };
  });
}

/**
 * Returns the banner for an alarm, with the affected guests, the next step and the action buttons.
 *
 * @param includeCluster whether to name the cluster; a single-cluster page already has the name in its title.
 */
export function alarmBanner(model: FleetModel, alarm: Alarm, includeCluster = true): Banner {
  const { id, icon, sinceMs, explanation, nextStep, guests, actions, acknowledged } = alarm;
  // The guest that the alarm is about already appears in the headline and has a button.
  const named = guests.filter((guest) => guest.id !== alarm.recordId).slice(0, maxNamedGuests);
  const acknowledgement = acknowledged === null ? '' : ` ${acknowledgementText(acknowledged)}`;
  const acknowledge = { label: commonMessages.acknowledge(), action: { kind: 'acknowledge', id } } as const;
  const withCluster = (headline: string): string =>
    includeCluster || alarm.subject === null ? headlineWithCluster(model, alarm, headline) : headline;
  return {
    id,
    tone: toneOfAlarm(alarm),
    icon,
    what: withCluster(staticHeadline(alarm)),
    ...(sinceMs === null
      ? {}
      : { timedCondition: timedText((age) => withCluster(headlineWithAge(alarm, age))) }),
    why: `${explanation}${acknowledgement}`,
    guests: {
      named: named.map(({ id: guest, label }) => ({ label, action: { kind: 'open', id: guest } })),
      more: named.length === 0 ? 0 : guests.length - named.length,
    },
    next: nextStep === '' ? null : nextStep,
    buttons: selectButtons(
      actions.map((button) => withAvailability(model, button)),
      acknowledged === null ? [acknowledge] : [],
    ),
    sinceMs,
  };
}

function allClearBanner(persistent: Banner | undefined): Banner {
  return {
    id: 'well',
    tone: 'ok',
    icon: 'pass',
    what: persistent === undefined ? bannerMessages.allClear() : bannerMessages.onlyInformation(),
    why: persistent === undefined ? null : `${persistent.what} ${persistent.why}`,
    next: null,
    buttons: persistent?.buttons ?? [],
    sinceMs: null,
  };
}

/** Combines configuration risks and informational alarms into one banner, in the color of the most severe one. */
function minorAlarmsBanner(
  model: FleetModel,
  persistent: readonly Alarm[],
  includeCluster: boolean,
): Banner[] {
  if (persistent.length === 0) return [];
  const named = persistent.slice(0, 3);
  const more = persistent.length - named.length;
  const warnings = named
    .map((alarm) =>
      includeCluster ? headlineWithCluster(model, alarm, staticHeadline(alarm)) : staticHeadline(alarm),
    )
    .join('; ');
  const worst = persistent.find(needsAttention);
  const buttons = named.flatMap(({ actions }) => actions.slice(0, 1));
  return [
    {
      id: 'standing',
      tone: worst?.tone ?? 'calm',
      icon: worst === undefined ? 'info' : 'warning',
      what: bannerMessages.minorAlarms({ counts: severityCountsText(persistent) }),
      why:
        more > 0
          ? bannerMessages.warningListWithMore({ warnings, count: more })
          : bannerMessages.warningList({ warnings }),
      next: null,
      sinceMs: null,
      buttons: buttons.filter(
        ({ label }, index) => buttons.findIndex((other) => other.label === label) === index,
      ),
    },
  ];
}

/** Disables a remedy button, with the reason, if its operation is not currently available. */
function withAvailability(model: FleetModel, button: ActionButton): ActionButton {
  const { action } = button;
  switch (action.kind) {
    case 'operate':
      return { ...button, off: checkAvailability(model, action.verb, action.ids)?.text ?? null };
    case 'recover':
      return { ...button, off: checkAvailability(model, 'recover', action.ids)?.text ?? null };
    case 'drain':
      return { ...button, off: checkAvailability(model, 'drain', [action.id])?.text ?? null };
    default:
      return button;
  }
}

const remedyKinds: ReadonlySet<PageAction['kind']> = new Set(['operate', 'recover', 'drain']);

/** Selects at most two buttons in addition to Acknowledge. Remedies take precedence over other actions. */
function selectButtons(
  actions: readonly ActionButton[],
  acknowledge: readonly ActionButton[],
): ActionButton[] {
  const remedies = actions.filter(({ action: { kind } }) => remedyKinds.has(kind));
  const others = actions.filter((button) => !remedies.includes(button));
  return remedies.length === 0
    ? [...others.slice(0, 2), ...acknowledge]
    : [...others.slice(0, 1), ...acknowledge, ...remedies.slice(0, others.length === 0 ? 2 : 1)];
}
