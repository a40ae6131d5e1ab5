import * as declared from '../../../../contract/operate/guest/power.ts';
import { pveHaResource } from '../../../../pve/haConfig.ts';
import { pveTaskRow } from '../../../../pve/tasks.ts';
import { parsePveRows } from '../../../../pve/values.ts';
import type { ClusterApi } from '../../intentCluster.ts';
import { haSid } from '../../plan/haConsequences.ts';
import { guestVerb, misfit } from '../guestVerb.ts';
import type { OperatedGuest } from '../operatedGuest.ts';
import { wishOf } from '../operatedResource.ts';

const runs = ({ status }: OperatedGuest): boolean => status === 'running';
const isOff = ({ status }: OperatedGuest): boolean => status === 'stopped';

async function isShuttingDown({ node, vmid }: OperatedGuest, api: ClusterApi): Promise<boolean> {
  const tasks = await api.get(`/nodes/${encodeURIComponent(node)}/tasks?source=active&vmid=${vmid}`);
  const { rows } = parsePveRows(pveTaskRow, Array.isArray(tasks) ? tasks : []);
  return rows.some(({ type }) => type === 'qmshutdown' || type === 'vzshutdown');
}

/** Whether HA has been asked to stop it, and gets to it in its next rounds. */
async function isToBeStopped({ kind, vmid, isManaged }: OperatedGuest, api: ClusterApi): Promise<boolean> {
  if (isManaged !== true) return false;
  const { rows } = parsePveRows(pveHaResource, [await api.get(`/cluster/ha/resources/${haSid(kind, vmid)}`)]);
  return rows.some((resource) => /^(?:stopped|disabled)$/.test(wishOf(resource) ?? ''));
}

export const start = guestVerb(declared.start, {
  // One that is about to stop still runs.
  isSo: async (guest, _options, api) =>
    runs(guest) && !(await isShuttingDown(guest, api)) && !(await isToBeStopped(guest, api)),
  obstacle(guest) {
    // HA takes it up again when it is told so.
    if (runs(guest))
      return guest.isManaged === true
        ? null
        : {
            code: 'guest_stopping',
            message: `Guest ${guest.vmid} is shutting down. Start it when it is off.`,
          };
    return guest.status === 'paused'
      ? { code: 'guest_paused', message: `Guest ${guest.vmid} is paused. Resume it.` }
      : misfit(declared.start, guest);
  },
});

export const shutdown = guestVerb(declared.shutdown, {
  isSo: isOff,
  obstacle: (guest) =>
    guest.status === 'paused'
      ? {
          code: 'guest_paused',
          message: `Guest ${guest.vmid} is paused and cannot shut down. Resume or stop it.`,
        }
      : misfit(declared.shutdown, guest),
});

export const stop = guestVerb(declared.stop, {
  isSo: isOff,
  // Versions before 8.2 do not know the parameter, and Proxmox refuses it for HA guests.
  more: async (guest, _options, api) =>
    guest.isManaged !== true && (await isShuttingDown(guest, api)) ? { 'overrule-shutdown': 1 } : {},
});

export const reboot = guestVerb(declared.reboot, {
  wayOut: (guest) => (isOff(guest) ? 'Start it.' : null),
  isSo: (guest, _options, _api, sinceS) =>
    sinceS !== null && runs(guest) && guest.uptimeS !== null && guest.uptimeS <= sinceS + 1,
});

export const suspend = guestVerb(declared.suspend, { isSo: ({ status }) => status === 'paused' });

export const resume = guestVerb(declared.resume, { isSo: runs });
