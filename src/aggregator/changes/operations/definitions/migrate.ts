import { formatBytes } from '../../../../base/format.ts';
import { migrate as declared } from '../../../../contract/operate/guest/migrate.ts';
import { blockerMessage } from '../../../../contract/operate/preconditions.ts';
import { applicabilityBlocker, guestOperation, lockRecoveryHint } from '../guestOperation.ts';
import { haProgress, isHaInTransition, readHaState } from '../haProgress.ts';
import { migrationCheckMessages } from '../migrationCheckMessages.ts';
import { assessMigration } from '../migrationTargets.ts';
import { findMoveFailure, isLeftStopped, moveRecoveryHint } from '../moveResult.ts';
import { operationStepMessages } from '../operationStepMessages.ts';

/** The migrate operation, with its live checks and its list of target nodes. */
export const migrate = guestOperation(declared, {
  isIdempotent: true,
  cancelHint: migrationCheckMessages.canceled(),

  async isInDesiredState(guest, { target }, api, sent) {
    if (guest.node !== target || guest.lock === 'migrate') return false;
    const haState = await readHaState(guest, api);
    if (sent === null) return haState !== 'migrate' && haState !== 'relocate';
    return !isLeftStopped(guest, sent) && !isHaInTransition(haState) && haState !== 'error';
  },

  progress: async (guest, api) => haProgress(await readHaState(guest, api)),

  async findFailure(guest, { target }, api, sent) {
    const failure = await findMoveFailure(guest, await readHaState(guest, api), target, api, sent);
    // proxbox-api clients follow a migration by the UPID of its first task.
    return failure === null ? null : { ...failure, upid: null };
  },

  recoveryHint: (guest, _options, sent) => lockRecoveryHint(declared, guest) ?? moveRecoveryHint(guest, sent),

  async blocker(guest, { target }, api) {
    const { vmid, lock } = guest;
    if (lock !== null)
      return { code: 'guest_locked', message: blockerMessage({ code: 'guest_locked', lock }, vmid) };
    const haState = await readHaState(guest, api);
    if (haState === 'migrate' || haState === 'relocate')
      return { code: 'ha_busy', message: migrationCheckMessages.haAlreadyMoving({ vmid }) };
    const inapplicable = applicabilityBlocker(declared, guest);
    if (inapplicable !== null) return inapplicable;
    const { blocker, targets } = await assessMigration(api, guest, { target });
    if (blocker !== null) return blocker;
    const candidate = targets.find(({ node }) => node === target);
    if (candidate?.blocker === null) return null;
    return {
      code: 'target_not_allowed',
      message:
        candidate === undefined
          ? operationStepMessages.noSuchNode({ node: target })
          : migrationCheckMessages.targetBlocked({ node: target, blocker: candidate.blocker }),
    };
  },

  extraParams: async (guest, { target }, { api }) =>
    guest.kind === 'qemu' &&
    guest.status !== 'stopped' &&
    (await assessMigration(api, guest, { target })).hasLocalDisks
      ? { 'with-local-disks': 1 }
      : {},

  choices: {
    async target(guest, { api }) {
      const { blocker, targets, hasLocalDisks } = await assessMigration(api, guest);
      const details = [
        ...(guest.kind === 'qemu' && guest.status !== 'stopped'
          ? [migrationCheckMessages.liveMigration()]
          : []),
        ...(hasLocalDisks ? [migrationCheckMessages.copiesDisks()] : []),
      ];
      return {
        obstacle: blocker?.message ?? null,
        // Sort by free memory, with blocked nodes last.
        choices: [...targets]
          .sort(
            (a, b) =>
              Number(a.blocker !== null) - Number(b.blocker !== null) ||
              (b.memoryFreeAfterBytes ?? -1) - (a.memoryFreeAfterBytes ?? -1),
          )
          .map(({ node, blocker: targetBlocker, memoryFreeAfterBytes: free, warning }) => ({
            value: node,
            detail: [formatFreeMemory(free), ...details, ...(warning === null ? [] : [warning])].join(' · '),
            is_doubtful: (free !== null && free < 0) || warning !== null,
            obstacle: targetBlocker,
          })),
      };
    },
  },
});

function formatFreeMemory(freeBytes: number | null): string {
  if (freeBytes === null) return migrationCheckMessages.memoryUnknown();
  return freeBytes < 0
    ? migrationCheckMessages.memoryShort({ size: formatBytes(-freeBytes) })
    : migrationCheckMessages.memoryFree({ size: formatBytes(freeBytes) });
}
