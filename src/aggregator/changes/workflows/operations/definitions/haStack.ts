import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { type HaStackSubject, haStacks } from '../haStackSubject.ts';
import { haStepMessages } from '../haStepMessages.ts';
import type { Operation, StepBlocker } from '../operation.ts';

/** The operations that arm and disarm HA. */

const unsupportedBlocker: StepBlocker = {
  code: reasonCodes.unsupported,
  message: haStepMessages.disarmUnsupported(),
};

export const armHa: Operation<HaStackSubject, OperationOptions<'arm_ha'>> = {
  subjectKind: haStacks,
  successMessage: () => haStepMessages.armed(),
  noOpMessage: () => haStepMessages.alreadyArmed(),
  taskTypes: [],
  isInDesiredState: ({ armedState }) => armedState === 'armed' || armedState === 'standby',
  blocker: (stack) => (stack.armedState === null ? unsupportedBlocker : null),
  call: () => ({ path: '/cluster/ha/status/arm-ha', params: {} }),
};

export const disarmHa: Operation<HaStackSubject, OperationOptions<'disarm_ha'>> = {
  subjectKind: haStacks,
  successMessage: ({ mode }) => haStepMessages.disarmed({ mode }),
  noOpMessage: ({ mode }) => haStepMessages.alreadyDisarmed({ mode }),
  taskTypes: [],
  // Disarming waits for migrations and recoveries to finish.
  progress: ({ armedState }) => (armedState === 'disarming' ? { taskTypes: [] } : null),
  isInDesiredState: ({ armedState, disarmMode }, { mode }) =>
    armedState === 'disarmed' && disarmMode === mode,
  blocker(stack, { mode }) {
    const { armedState, disarmMode } = stack;
    if (armedState === null) return unsupportedBlocker;
    return disarmMode !== null && disarmMode !== mode
      ? {
          code: 'ha_disarmed',
          message: haStepMessages.disarmedInOtherMode({ state: armedState, mode: disarmMode }),
        }
      : null;
  },
  call: (_stack, { mode }) => ({
    path: '/cluster/ha/status/disarm-ha',
    params: { 'resource-mode': mode },
  }),
};
