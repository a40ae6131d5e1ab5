import type { TextOption } from '../verbOption.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';
import { declareGuestOperation } from './guestVerb.ts';

/** Declarations of the operations that create and delete snapshots. */

const snapshotName = {
  type: 'text',
  means: guestOperationMessages.snapshotNameOption(),
  fault(name) {
    if (name.length < 2 || name.length > 40) return guestOperationMessages.snapshotNameLength();
    if (name === 'current') return guestOperationMessages.snapshotNameReserved();
    return /^[A-Za-z][A-Za-z0-9_-]+$/.test(name) ? null : guestOperationMessages.snapshotNameCharacters();
  },
} as const satisfies TextOption;

export const snapshot = declareGuestOperation({
  title: 'Take Snapshot',
  doing: guestOperationMessages.snapshotProgress(),
  icon: 'device-camera',
  command: 'proxbox.guest.snapshot',
  privileges: ['VM.Snapshot'],
  menu: '3_snapshots@1',
  hasButton: true,
  takes: {
    name: {
      ...snapshotName,
      means: guestOperationMessages.newSnapshotNameOption(),
    },
    description: {
      type: 'text',
      means: guestOperationMessages.snapshotDescriptionOption(),
      isOptional: true,
      fault: (text) => (text.length > 1_000 ? guestOperationMessages.snapshotDescriptionLength() : null),
    },
    with_memory: {
      type: 'flag',
      means: guestOperationMessages.snapshotMemoryOption(),
      isOptional: true,
    },
  },
  suggested: (_guest, now) => ({ name: `before-${minuteOf(now)}` }),
  stops: null,
  done: ({ name }) => guestOperationMessages.snapshotTaken({ name }),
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

export const deleteSnapshot = declareGuestOperation({
  title: 'Delete Snapshot',
  doing: guestOperationMessages.deleteSnapshotProgress(),
  icon: 'trash',
  command: 'proxbox.guest.deleteSnapshot',
  privileges: ['VM.Snapshot'],
  menu: '3_snapshots@4',
  takes: { name: { ...snapshotName, isListed: true } },
  stops: guestOperationMessages.deleteSnapshotWarning(),
  done: ({ name }) => guestOperationMessages.snapshotDeleted({ name }),
  already: ({ name }) => guestOperationMessages.snapshotAbsent({ name }),
  call: { isRemoval: true, path: '{guest}/snapshot/{name}', tasks: ['qmdelsnapshot', 'vzdelsnapshot'] },
  lock: 'snapshot-delete',
});

/** Formats a time as "2026-12-23-1642". It uses local time, which is what users search for. */
function minuteOf(now: Date): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const date = [now.getFullYear(), two(now.getMonth() + 1), two(now.getDate())].join('-');
  return `${date}-${two(now.getHours())}${two(now.getMinutes())}`;
}
