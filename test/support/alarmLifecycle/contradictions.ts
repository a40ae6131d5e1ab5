import assert from 'node:assert/strict';
import type * as z from 'zod';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { routes } from '../../../src/contract/fleet/routes.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { operationRoutes } from '../../../src/contract/operate/operationRoutes.ts';
import type { AlarmKind } from '../../../src/domain/alarms/alarmKinds.ts';
import { clusterKey as cluster } from '../alarmSimulation/simulatedCluster.ts';
import { parseResponse } from '../parseResponse.ts';
import type { Site } from './site.ts';
import { nodeOf } from './steps.ts';

/** Checks that while an alarm says that a guest cannot run or move, no other answer says that it can. */

/** `recover`: HA can restart it elsewhere if its node fails. */
type Ability = 'run' | 'start' | 'move' | 'recover';

const withoutLocalDisks: readonly Ability[] = ['run', 'start', 'move'];
const withoutSharedDisks: readonly Ability[] = [...withoutLocalDisks, 'recover'];

/** What an alarm denies its guests. */
const deniedAlways: Readonly<Record<string, readonly Ability[]>> = {
  quorumLost: ['start', 'move', 'recover'],
  nodeLost: ['run', 'start', 'move'],
  nodeRemoved: ['run', 'start', 'move'],
  resourceError: ['start', 'move', 'recover'],
  resourceStuck: ['run', 'recover'],
  haInactive: ['recover'],
  guestHalted: ['run'],
  guestUnresponsive: ['run', 'move'],
  guestStopped: ['run'],
  guestCannotStart: ['start', 'move', 'recover'],
  guestDiskMissing: ['start', 'move', 'recover'],
  guestPaused: ['run'],
  staleLock: ['start', 'move'],
  storageDisabled: ['start', 'move', 'recover'],
  replicationFailed: ['move'],
  replicationStalled: ['move'],
  replicationIncomplete: ['recover'],
} satisfies Partial<Record<AlarmKind, readonly Ability[]>>;
const deniedIfCritical: typeof deniedAlways = {
  zfsPoolUnhealthy: withoutLocalDisks,
  storageUnavailable: withoutSharedDisks,
  cephBlocked: withoutSharedDisks,
  cephUnknown: withoutSharedDisks,
  backupStalled: ['run'],
  backupWarning: ['run'],
} satisfies Partial<Record<AlarmKind, readonly Ability[]>>;

interface Subject {
  readonly vmid: number;
  readonly node: string;
  /** The nodes that the alarm rules out. */
  readonly targets: readonly string[];
}

/** Each function returns whether an answer promises the ability without a warning. */
const answers: Readonly<Record<Ability, Record<string, (site: Site, guest: Subject) => Promise<boolean>>>> = {
  run: {
    async 'the guest state'(site, { vmid }) {
      const reply = await ask(site, queryRoutes.guestStates);
      return reply?.guests.some((guest) => guest.vmid === vmid && guest.state === 'running') === true;
    },
  },
  start: {
    'the start check': (site, { vmid }) =>
      isAnyReady(
        site,
        ['start', 'reboot'].map((verb) => ({ verb, vmid, options: {} })),
      ),
  },
  move: {
    'the migration check': (site, { vmid, targets }) =>
      isAnyReady(
        site,
        targets.map((target) => ({ verb: 'migrate', vmid, options: { target } })),
      ),
    async 'the drain'(site, { vmid, node, targets }) {
      const path = `/operate/clusters/${cluster}/nodes/${node}/drain`;
      const step = (await ask(site, { ...operationRoutes.drainPlan, path }))?.steps.find(
        (other) => other.vmid === vmid,
      );
      return step?.action === 'migrate' && targets.includes(step.target ?? '');
    },
    async 'the maintenance check'(site, guest) {
      const reply = await ask(site, routes.maintenanceReadiness, { cluster, node: guest.node });
      return reply?.verdict === 'ready' && site.guest(guest.vmid).status === 'running';
    },
  },
  recover: {
    async 'What If'(site, { vmid, node, targets }) {
      const reply = await ask(site, routes.whatIf, { cluster, nodes: [node] });
      if (reply === null || reply.frozen.some(({ sid }) => sid.endsWith(`:${vmid}`))) return false;
      return reply.resources.some(
        ({ sid, outcome, to }) =>
          sid.endsWith(`:${vmid}`) && outcome === 'recovers' && targets.includes(to ?? ''),
      );
    },
  },
};

/** Returns one line for each answer that contradicts a current alarm. It asks about the first two guests of each. */
export async function findContradictions(site: Site): Promise<string[]> {
  const found: string[] = [];
  for (const alarm of site.aggregator.alarms.all()) {
    const denied =
      deniedAlways[alarm.kind] ?? (alarm.severity === 'critical' ? deniedIfCritical[alarm.kind] : undefined);
    if (denied === undefined || alarm.cluster !== cluster) continue;
    for (const guest of subjectsOf(site, alarm).slice(0, 2))
      for (const ability of denied)
        for (const name of await findPromises(site, guest, ability))
          found.push(`despite ${alarm.kind}, ${name} says that ${guest.vmid} can ${ability}`);
  }
  return found;
}

/** Returns the names of the answers that promise a guest an ability without a warning. */
export async function findPromises(site: Site, guest: Subject, ability: Ability): Promise<string[]> {
  if (ability === 'start' || ability === 'move') await enableWrites(site);
  const names: string[] = [];
  for (const [name, promises] of Object.entries(answers[ability]))
    if (await promises(site, guest)) names.push(name);
  return names;
}

function subjectsOf(site: Site, { kind, guests }: FleetAlarm): Subject[] {
  if (kind.startsWith('replication'))
    return site.actualState.replications.map(({ guest, target }) => ({
      vmid: guest,
      node: nodeOf(site, guest),
      targets: [target],
    }));
  const isClusterWide = ['quorumLost', 'haInactive', 'cephUnknown'].includes(kind);
  return (isClusterWide ? site.guests : guests).map(({ vmid }) => {
    const node = nodeOf(site, vmid);
    return { vmid, node, targets: site.nodes.filter((name) => name !== node) };
  });
}

/** Enables write access, without which every check and operation is refused. */
export function enableWrites(site: Site): Promise<unknown> {
  return site.request('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster, allow_writes: true }],
  });
}

/** Turns all writes off, so that Proxbox protects no backup by itself. */
export function disableWrites(site: Site): Promise<unknown> {
  return site.request('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
}

async function isAnyReady(site: Site, steps: readonly object[]): Promise<boolean> {
  const reply = steps.length === 0 ? null : await ask(site, operationRoutes.check, { cluster, steps });
  return reply?.results.some(({ verdict, notes = [] }) => verdict === 'ready' && notes.length === 0) === true;
}

/** Returns `null` if the state of the cluster prevents an answer. */
async function ask<Reply extends z.ZodType>(
  site: Site,
  route: { readonly path: string; readonly reply: Reply },
  body?: object,
): Promise<z.output<Reply> | null> {
  const reply = await site.send(body === undefined ? 'GET' : 'POST', route.path, body);
  if ([404, 409, 502, 503].includes(reply.statusCode)) return null;
  assert.equal(reply.statusCode, 200, reply.body);
  return parseResponse(route.reply, JSON.parse(reply.body));
}
