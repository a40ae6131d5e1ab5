import { formatAge } from '../../../../base/format.ts';
import * as declared from '../../../../contract/operate/guest/snapshots.ts';
import { readSnapshots } from '../../probe/guestSnapshots.ts';
import { canDo } from '../../probe/guestState.ts';
import { guestVerb, misfit } from '../guestVerb.ts';

const reservedNames = { qemu: /^(?:current|pending)$/i, lxc: /^(?:current|vzdump)$/ } as const;

export const snapshot = guestVerb(declared.snapshot, {
  // Before it is ordered, a snapshot of this name is another one.
  isSo: async (guest, { name }, api, sent) =>
    sent !== null &&
    (await readSnapshots(api, guest)).some((one) => one.name === name && one.snapstate === null),

  async obstacle(guest, { name, with_memory: withMemory }, api) {
    const { vmid, kind } = guest;
    const unfit = misfit(declared.snapshot, guest);
    if (unfit !== null) return unfit;
    if (reservedNames[kind].test(name))
      return {
        code: 'name_reserved',
        message: `Proxmox reserves the snapshot name ${name}. Choose another name.`,
      };
    if (withMemory === true && kind === 'lxc')
      return { code: 'not_for_containers', message: 'Snapshots of containers have no memory.' };
    const [taken, can] = await Promise.all([readSnapshots(api, guest), canDo(api, 'snapshot', guest)]);
    if (taken.some((one) => one.name === name))
      return {
        code: 'snapshot_exists',
        message: `Guest ${vmid} has a snapshot ${name} already. Choose another name.`,
      };
    return can === false
      ? {
          code: 'snapshot_not_supported',
          message: `The storage of guest ${vmid} takes no snapshots. Back it up instead.`,
        }
      : null;
  },
});

export const deleteSnapshot = guestVerb(declared.deleteSnapshot, {
  isSo: async (guest, { name }, api) => !(await readSnapshots(api, guest)).some((one) => one.name === name),
  choices: {
    async name(guest, { api, nowMs }) {
      const snapshots = [...(await readSnapshots(api, guest))].sort(
        (a, b) => (b.snaptime ?? 0) - (a.snaptime ?? 0),
      );
      return {
        obstacle: snapshots.length === 0 ? 'It has no snapshots.' : null,
        choices: snapshots.map(({ name, snaptime, description, vmstate }) => ({
          value: name,
          detail: [
            snaptime === null ? 'at an unknown time' : `${formatAge(nowMs - snaptime * 1000)} ago`,
            ...(vmstate === true ? ['with memory'] : []),
            ...(description?.trim() ? [description.trim()] : []),
          ].join(' · '),
          is_doubtful: false,
          obstacle: null,
        })),
      };
    },
  },
});
