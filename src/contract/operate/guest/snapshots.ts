import { noEffects } from '../effects.ts';
import type { TextOption } from '../optionDeclarations.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** Declarations of the operations that create and delete snapshots. */

const snapshotName = {
  type: 'text',
  description: guestOperationMessages.snapshotNameOption(),
  validate(name) {
    if (name.length < 2 || name.length > 40) return guestOperationMessages.snapshotNameLength();
    if (name === 'current') return guestOperationMessages.snapshotNameReserved();
    return /^[A-Za-z][A-Za-z0-9_-]+$/.test(name) ? null : guestOperationMessages.snapshotNameCharacters();
  },
} as const satisfies TextOption;

export const snapshot = declareGuestOperation({
  title: 'Take Snapshot',
  progressTitle: guestOperationMessages.snapshotProgress(),
  icon: 'device-camera',
  command: 'proxbox.guest.snapshot',
  privileges: ['VM.Snapshot'],
  menu: 'daily@6',
  options: {
    name: {
      ...snapshotName,
      description: guestOperationMessages.newSnapshotNameOption(),
    },
    description: {
      type: 'text',
      description: guestOperationMessages.snapshotDescriptionOption(),
      isOptional: true,
      validate: (text) => (text.length > 1_000 ? guestOperationMessages.snapshotDescriptionLength() : null),
    },
    with_memory: {
      type: 'flag',
      description: guestOperationMessages.snapshotMemoryOption(),
      isOptional: true,
    },
  },
  defaultOptions: (_guest, now) => ({ name: `before-${formatTimestamp(now)}` }),
  successMessage: ({ name }) => guestOperationMessages.snapshotTaken({ name }),
  effects: noEffects,
  call: {
    path: '{guest}/snapshot',
    parameters: ['snapname', 'description', 'vmstate'],
    buildParams: ({ name, description, with_memory: includesMemory }, { status }) => ({
      snapname: name,
      ...(description === undefined || description === '' ? {} : { description }),
      ...(includesMemory === true && status !== 'stopped' ? { vmstate: 1 } : {}),
    }),
    taskTypes: ['qmsnapshot', 'vzsnapshot'],
  },
  lock: 'snapshot',
});

export const deleteSnapshot = declareGuestOperation({
  title: 'Delete Snapshot',
  progressTitle: guestOperationMessages.deleteSnapshotProgress(),
  icon: 'trash',
  command: 'proxbox.guest.deleteSnapshot',
  privileges: ['VM.Snapshot'],
  menu: 'snapshots@4',
  options: { name: { ...snapshotName, hasServerChoices: true } },
  warning: guestOperationMessages.deleteSnapshotWarning(),
  successMessage: ({ name }) => guestOperationMessages.snapshotDeleted({ name }),
  noOpMessage: ({ name }) => guestOperationMessages.snapshotAbsent({ name }),
  effects: ({ name }) => [{ kind: 'removeSnapshot', name: String(name) }],
  call: { isDelete: true, path: '{guest}/snapshot/{name}', taskTypes: ['qmdelsnapshot', 'vzdelsnapshot'] },
  lock: 'snapshot-delete',
});

/** Formats a time as "2026-12-23-1642". It uses local time, which is what users search for. */
function formatTimestamp(now: Date): string {
  const pad = (value: number): string => String(value).padStart(2, '0');
  const date = [now.getFullYear(), pad(now.getMonth() + 1), pad(now.getDate())].join('-');
  return `${date}-${pad(now.getHours())}${pad(now.getMinutes())}`;
}
