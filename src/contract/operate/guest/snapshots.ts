import type { TextOption } from '../verbOption.ts';
import { guestVerb } from './guestVerb.ts';

const snapshotName = {
  type: 'text',
  means: 'Name of the snapshot.',
  fault(name) {
    if (name.length < 2 || name.length > 40) return 'Enter 2 to 40 characters.';
    if (name === 'current') return 'Proxmox keeps this name for the guest as it is now.';
    return /^[A-Za-z][A-Za-z0-9_-]+$/.test(name)
      ? null
      : 'Begin with a letter and use letters, digits, dash and underscore.';
  },
} as const satisfies TextOption;

export const snapshot = guestVerb({
  title: 'Take Snapshot',
  doing: 'Taking a snapshot of',
  icon: 'device-camera',
  command: 'proxbox.guest.snapshot',
  privileges: ['VM.Snapshot'],
  menu: '3_snapshots@1',
  hasButton: true,
  takes: {
    name: {
      ...snapshotName,
      means: 'Name of the snapshot. Disks and configuration are kept, not the memory.',
    },
    description: {
      type: 'text',
      means: 'What it is for.',
      isOptional: true,
      fault: (text) => (text.length > 1_000 ? 'Enter at most 1,000 characters.' : null),
    },
    with_memory: {
      type: 'flag',
      means: 'Keeps the memory of a running virtual machine as well.',
      isOptional: true,
    },
  },
  suggested: (_guest, now) => ({ name: `before-${minuteOf(now)}` }),
  stops: null,
  done: ({ name }) => `Snapshot ${name} taken.`,
  call: {
    path: '{guest}/snapshot',
    parameters: ['snapname', 'description', 'vmstate'],
    with: ({ name, description, with_memory: withMemory }, { status }) => ({
      snapname: name,
      ...(description === undefined || description === '' ? {} : { description }),
      ...(withMemory === true && status !== 'stopped' ? { vmstate: 1 } : {}),
    }),
    tasks: ['qmsnapshot', 'vzsnapshot'],
  },
  lock: 'snapshot',
});

export const deleteSnapshot = guestVerb({
  title: 'Delete Snapshot',
  doing: 'Deleting a snapshot of',
  icon: 'trash',
  command: 'proxbox.guest.deleteSnapshot',
  privileges: ['VM.Snapshot'],
  menu: '3_snapshots@4',
  takes: { name: { ...snapshotName, isListed: true } },
  stops: 'Nobody can go back to it any more. The guest itself stays as it is.',
  done: ({ name }) => `Snapshot ${name} deleted.`,
  already: ({ name }) => `There is no snapshot ${name}.`,
  call: { isRemoval: true, path: '{guest}/snapshot/{name}', tasks: ['qmdelsnapshot', 'vzdelsnapshot'] },
  lock: 'snapshot-delete',
});

/** "2026-12-23-1642": by its local time, because that is how people look for it. */
function minuteOf(now: Date): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const date = [now.getFullYear(), two(now.getMonth() + 1), two(now.getDate())].join('-');
  return `${date}-${two(now.getHours())}${two(now.getMinutes())}`;
}
