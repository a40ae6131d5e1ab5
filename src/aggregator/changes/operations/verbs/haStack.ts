import type { HaStackOperationOptions } from '../../../../contract/operate/haVerbs.ts';
import { haStepMessages } from '../haStepMessages.ts';
import { haStacks, type OperatedHaStack } from '../operatedHaStack.ts';
import type { Operation, StepBlocker } from '../verb.ts';

/** The operations that arm and disarm HA. */

const notOffered: StepBlocker = {
  code: 'not_offered',
  message: haStepMessages.disarmUnsupported(),
};

export const armHa: Operation<OperatedHaStack, HaStackOperationOptions<'arm_ha'>> = {
  on: haStacks,
  done: () => haStepMessages.armed(),
  already: () => haStepMessages.alreadyArmed(),
  taskTypes: [],
  isSo: ({ arming }) => arming === 'armed' || arming === 'standby',
  blocker: (stack) => (stack.arming === null ? notOffered : null),
  call: () => ({ path: '/cluster/ha/status/arm-ha', params: {} }),
};

export const disarmHa: Operation<OperatedHaStack, HaStackOperationOptions<'disarm_ha'>> = {
  on: haStacks,
  done: ({ mode }) => haStepMessages.disarmed({ mode }),
  already: ({ mode }) => haStepMessages.alreadyDisarmed({ mode }),
  taskTypes: [],
  // Disarming waits for migrations and recoveries to finish.
  progress: ({ arming }) => (arming === 'disarming' ? { taskTypes: [] } : null),
  isSo: ({ arming, disarmMode }, { mode }) => arming === 'disarmed' && disarmMode === mode,
  blocker(stack, { mode }) {
    const { arming, disarmMode } = stack;
    if (arming === null) return notOffered;
    return disarmMode !== null && disarmMode !== mode
      ? {
          code: 'ha_disarmed',
          message: haStepMessages.disarmedInOtherMode({ state: arming, mode: disarmMode }),
        }
      : null;
  },
  call: (_stack, { mode }) => ({
    path: '/cluster/ha/status/disarm-ha',
    params: { 'resource-mode': mode },
  }),
};
