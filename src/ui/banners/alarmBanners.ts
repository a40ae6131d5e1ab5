import { clockText } from '../../base/clockText.ts';
import { plural } from '../../base/format.ts';
import type { ActionButton, Banner, PageAction } from '../../contract/panels.ts';
import { type Alarm, isStanding } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { pageNews, steadyNews } from '../../domain/alarms/alarmText.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { unreadParts } from '../../domain/model/unreadParts.ts';
import { placedNews } from '../../domain/notifications/placedNews.ts';
import { whyOff } from '../operations/whyOff.ts';

/** Guests named on a page before the rest is only counted. */
const namedAtMost = 12;

/**
 * What is wrong with these clusters, loudest first, as a page begins; one calm line when nothing is.
 *
 * @param ownId for the page of one guest or storage: only what concerns it, and no line when nothing does.
 * @param isFleet for a page of all clusters, which is calm only while every server answers: one that does not may have more.
 */
export function alarmBanners(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  ownId: string | null = null,
  isFleet = false,
): Banner[] {
  const alarms = shownAlarms(model, clusters);
  if (ownId !== null)
    return reasonsOnce(
      alarms
        .filter(
          ({ kind, about, guests }) =>
            alarmKind(kind).scope === 'cluster' || about === ownId || guests.some(({ id }) => id === ownId),
        )
        .map((alarm) => alarmBanner(model, withoutWayTo(alarm, ownId))),
    );
  const news = alarms.filter((alarm) => !isStanding(alarm));
  const standing = standingBanner(model, alarms.filter(isStanding), clusters.length > 1);
  if (news.length > 0)
    return [...reasonsOnce(news.map((alarm) => alarmBanner(model, alarm, clusters.length > 1))), ...standing];
  const isKnown = ({ id, record, connection }: ClusterEntry): boolean =>
    model.lastKnown(id) === null &&
    connection.connection.state.kind === 'live' &&
    unreadParts(record).length === 0;
  const isWhole = !isFleet || model.connections.every(({ connection }) => connection.state.kind === 'live');
  return isWhole && clusters.length > 0 && clusters.every(isKnown) ? [calmBanner(standing[0])] : standing;
}

/** The loudest alarms in a sentence each, without ticking numbers, for those who do not see the page. */
export function alarmAnnouncement(model: FleetModel, clusters: readonly ClusterEntry[]): string {
  return shownAlarms(model, clusters)
    .filter((alarm) => alarm.acknowledged === null && !isStanding(alarm))
    .slice(0, 3)
    .map((alarm) => `${placedNews(model, alarm, steadyNews(alarm)).replaceAll(' · ', ', ')}.`)
    .join(' ');
}

function shownAlarms(model: FleetModel, clusters: readonly ClusterEntry[]): Alarm[] {
  const shown = new Set(clusters.map(({ id }) => id));
  const alarms = model.alarms.all().filter(({ clusterId }) => clusterId !== null && shown.has(clusterId));
  // A split that knows its sides tells of the nodes that answer behind it, whose guests still run.
  const split = new Set(
    alarms
      .filter(
        ({ kind, cost, acknowledged }) => kind === 'splitView' && cost !== null && acknowledged === null,
      )
      .map(({ clusterId }) => clusterId),
  );
  const isCutOff = ({ kind, clusterId, subject }: Alarm): boolean =>
    kind === 'nodeLost' &&
    split.has(clusterId) &&
    model.clusterEntry(clusterId ?? '')?.record.quorum.views.some(({ node }) => node === subject) === true;
  return alarms.filter((alarm) => !isCutOff(alarm));
}

/** A button that opens the page on which it stands would do nothing. */
function withoutWayTo(alarm: Alarm, id: string): Alarm {
  return {
    ...alarm,
    actions: alarm.actions.filter(({ action }) => action.kind !== 'open' || action.id !== id),
  };
}

/** Why buttons are off is said in the first banner that has such a one. */
function reasonsOnce(banners: readonly Banner[]): Banner[] {
  const said = new Set<ActionButton['off']>();
  return banners.map((banner) => {
    const buttons = banner.buttons.map((button) =>
      said.has(button.off) ? { ...button, isOffSaid: true } : button,
    );
    for (const { off } of buttons) if (off != null) said.add(off);
    return { ...banner, buttons };
  });
}

/**
 * An alarm with its guests by name, the next step and what helps.
 *
 * @param isPlaced whether it names its cluster, which the title of a page about that one alone does.
 */
export function alarmBanner(model: FleetModel, alarm: Alarm, isPlaced = true): Banner {
  const { id, tone, icon, sinceMs, meaning, nextStep, guests, actions, acknowledged } = alarm;
  // One that the alarm is about is its subject, and has a button.
  const named = guests.filter((guest) => guest.id !== alarm.about).slice(0, namedAtMost);
  const by =
    acknowledged === null ? '' : ` Acknowledged by ${acknowledged.by} at ${clockText(acknowledged.atMs)}.`;
  const acknowledge = { label: 'Acknowledge', action: { kind: 'acknowledge', id } } as const;
  return {
    id,
    tone: acknowledged === null ? tone : 'calm',
    icon,
    what: isPlaced || alarm.subject === null ? placedNews(model, alarm, pageNews(alarm)) : pageNews(alarm),
    why: `${meaning}${by}`,
    guests: {
      named: named.map(({ id: guest, label }) => ({ label, action: { kind: 'open', id: guest } })),
      more: named.length === 0 ? 0 : guests.length - named.length,
    },
    next: nextStep === '' ? null : nextStep,
    buttons: buttonsOf(
      actions.map((button) => asItIsNow(model, button)),
      acknowledged === null ? [acknowledge] : [],
    ),
    sinceMs,
  };
}

function calmBanner(standing: Banner | undefined): Banner {
  return {
    id: 'well',
    tone: 'ok',
    icon: 'pass',
    what: 'Nothing is failing now.',
    why: standing === undefined ? null : `${standing.what} ${standing.why}`,
    next: null,
    buttons: standing?.buttons ?? [],
    sinceMs: null,
  };
}

/** What was set up so that it hurts only later: all in one quiet line, with what shows more of each. */
function standingBanner(model: FleetModel, standing: readonly Alarm[], hasSeveral: boolean): Banner[] {
  if (standing.length === 0) return [];
  const named = standing.slice(0, 3);
  const more = standing.length - named.length;
  const risks = named.map((alarm) =>
    hasSeveral ? placedNews(model, alarm, steadyNews(alarm)) : steadyNews(alarm),
  );
  const buttons = named.flatMap(({ actions }) => actions.slice(0, 1));
  return [
    {
      id: 'standing',
      tone: 'calm',
      icon: 'info',
      what: 'To keep in mind:',
      why: `${risks.join('; ')}${more > 0 ? `; and ${plural(more, 'other')}` : ''}.`,
      next: null,
      sinceMs: null,
      buttons: buttons.filter(({ label }, at) => buttons.findIndex((other) => other.label === label) === at),
    },
  ];
}

/** What mends it is off, with the reason, where it cannot be done now. */
function asItIsNow(model: FleetModel, button: ActionButton): ActionButton {
  const { action } = button;
  switch (action.kind) {
    case 'operate':
      return { ...button, off: whyOff(model, action.verb, action.ids)?.sentence ?? null };
    case 'recover':
      return { ...button, off: whyOff(model, 'recover', action.ids)?.sentence ?? null };
    case 'drain':
      return { ...button, off: whyOff(model, 'drain', [action.id])?.sentence ?? null };
    default:
      return button;
  }
}

const mends: ReadonlySet<PageAction['kind']> = new Set(['operate', 'recover', 'drain']);

/** Two beside the one that acknowledges; what mends it takes the place of another. */
function buttonsOf(actions: readonly ActionButton[], acknowledge: readonly ActionButton[]): ActionButton[] {
  const mending = actions.filter(({ action: { kind } }) => mends.has(kind));
  const others = actions.filter((button) => !mending.includes(button));
  return mending.length === 0
    ? [...others.slice(0, 2), ...acknowledge]
    : [...others.slice(0, 1), ...acknowledge, ...mending.slice(0, others.length === 0 ? 2 : 1)];
}
