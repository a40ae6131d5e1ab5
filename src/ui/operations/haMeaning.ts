import { plural } from '../../base/format.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { HaResource, HaRule } from '../../contract/model/placement.ts';
import type { HaResourceVerb } from '../../contract/operate/haVerbNames.ts';
import { type HaWish, haWishes } from '../../contract/operate/haVerbs.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { outlookOf } from './haOutlook.ts';

/** What each requested state means, for those who choose one. */
export const wishWords: Readonly<Record<HaWish, string>> = {
  started: 'runs, and starts on another node when its own fails',
  stopped: 'off, and still moved to another node when its own fails',
  disabled: 'off, and left where it is',
  ignored: 'HA does not touch it; start and stop act directly',
};

/** What a requested state ends for those who use the guests; `null` when nothing stops. */
export function wishStops(wish: HaWish, guests: readonly Pick<Guest, 'status'>[]): string | null {
  if (wish !== 'stopped' && wish !== 'disabled') return null;
  const running = guests.filter(({ status }) => status !== 'stopped').length;
  if (running === 0) return null;
  return guests.length === 1
    ? 'HA shuts it down. Its services are down until somebody starts it again.'
    : `HA shuts ${running} of them down. Their services are down until somebody starts them again.`;
}

/** What a move ends for a while: whatever runs and is relocated, and containers, which cannot move while they run. */
export function moveStops(
  verb: 'migrate_with_ha' | 'relocate_with_ha',
  guests: readonly Pick<Guest, 'status' | 'kind'>[],
): string | null {
  const stopped = guests.filter(
    ({ status, kind }) => status !== 'stopped' && (verb === 'relocate_with_ha' || kind === 'lxc'),
  );
  if (stopped.length === 0) return null;
  return guests.length === 1
    ? 'It is shut down, moved and started again: its services are down meanwhile.'
    : `${stopped.length} of them are shut down, moved and started again: their services are down meanwhile.`;
}

/** What becomes of the rules of guests that leave HA: "Rule web-apart keeps 2 of 3 resources." */
export function rulesAfterRemoval(rules: readonly HaRule[], sids: readonly string[]): string[] {
  return rules.flatMap(({ name, kind, resources }) => {
    const left = resources.filter((sid) => !sids.includes(sid)).length;
    if (left === resources.length) return [];
    if (left === 0) return [`Rule ${nameText(name)} is removed with its last resource.`];
    return kind === 'resourceAffinity' && left < 2
      ? [`Rule ${nameText(name)} keeps ${plural(left, 'resource')} and no longer does anything.`]
      : [`Rule ${nameText(name)} keeps ${left} of ${resources.length} resources.`];
  });
}

/** What HA has under the number of a guest, also when the guest itself is gone. */
export function resourceFor(model: FleetModel, clusterId: string, guest: Guest): HaResource | undefined {
  return model.resource(model.resourceId(clusterId, sidOf(guest)));
}

/** The resource of a guest as it would be with other settings, or as a new one. */
function withSettings(
  model: FleetModel,
  clusterId: string,
  guest: Guest,
  { group, failback }: Readonly<Record<string, unknown>>,
): HaResource {
  const { vmid, name, node, cluster, status } = guest;
  const state = status === 'stopped' ? 'stopped' : 'started';
  const present: HaResource = resourceFor(model, clusterId, guest) ?? {
    id: `ha:${cluster}/${sidOf(guest)}`,
    cluster,
    sid: sidOf(guest),
    kind: guest.kind === 'lxc' ? 'ct' : 'vm',
    vmid,
    name,
    requestState: state,
    crmState: state,
    state,
    rawStatus: null,
    node,
    group: null,
    maxRestart: 1,
    maxRelocate: 1,
    failback: true,
    comment: null,
    target: null,
    maintenanceNode: null,
    configured: true,
    stateSinceMs: null,
  };
  return {
    ...present,
    ...(typeof group === 'string' ? { group: group === '' ? null : group } : {}),
    ...(typeof failback === 'boolean' ? { failback } : {}),
  };
}

/** What follows from an order to HA by the live picture, for the question before it. */
export function haMeaning(
  model: FleetModel,
  clusterId: string,
  order: {
    readonly verb: HaResourceVerb;
    readonly guests: readonly Guest[];
    readonly options: Readonly<Record<string, unknown>>;
  },
  nowMs: number,
): { readonly stops?: string | null; readonly reported?: readonly string[] } {
  const { verb, guests, options } = order;
  const wish = haWishes.find((one) => one === options.state);
  if (verb === 'set_ha_state' && wish !== undefined) return { stops: wishStops(wish, guests) };
  if (verb === 'relocate_with_ha' || verb === 'migrate_with_ha') return { stops: moveStops(verb, guests) };
  if (options.group !== undefined || options.failback !== undefined) {
    const resources = guests.map((guest) => withSettings(model, clusterId, guest, options));
    const { lines, isQuiet } = outlookOf(model, clusterId, { resources }, nowMs);
    const [first = null, ...reported] = lines;
    return isQuiet ? {} : { stops: first, reported };
  }
  if (verb !== 'remove_from_ha') return {};
  const sids = guests.map(sidOf);
  const rules = new Set(sids.flatMap((sid) => model.rulesNaming(clusterId, sid)));
  return { reported: rulesAfterRemoval([...rules], sids) };
}

/** What HA does with guests while it is disarmed, and the button that chooses it. */
export const disarmModes = {
  freeze: {
    button: 'Freeze Guests',
    meaning: 'they stay as they are, and orders to start or stop them wait',
  },
  ignore: { button: 'Ignore Guests', meaning: 'they are started, stopped and moved as if HA did not exist' },
} as const;

/** What disarming means for a cluster. */
export function disarmLines(model: FleetModel, clusterId: string): string[] {
  const running = [...model.index(clusterId).ids.ha].filter(
    (id) => model.resource(id)?.state === 'started',
  ).length;
  return [
    `${running === 0 ? 'No HA guest runs now' : `${plural(running, 'HA guest')} ${running === 1 ? 'loses its' : 'lose their'} protection`}: when a node fails, nobody fences it and starts its guests elsewhere until HA is armed again.`,
    '',
    ...Object.values(disarmModes).map(({ button, meaning }) => `${button}: ${meaning}.`),
  ];
}
