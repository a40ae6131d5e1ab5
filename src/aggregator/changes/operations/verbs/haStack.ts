import type { HaStackVerbOptions } from '../../../../contract/operate/haVerbs.ts';
import { haStacks, type OperatedHaStack } from '../operatedHaStack.ts';
import type { Verb, VerbObstacle } from '../verb.ts';

const notOffered: VerbObstacle = {
  code: 'not_offered',
  message: 'HA of this cluster cannot be disarmed: HA manager 5.1.3 and newer can.',
};

export const armHa: Verb<OperatedHaStack, HaStackVerbOptions<'arm_ha'>> = {
  on: haStacks,
  done: () => 'Armed: failed nodes are fenced and their guests restarted.',
  already: () => 'HA is armed already.',
  taskTypes: [],
  isSo: ({ arming }) => arming === 'armed' || arming === 'standby',
  obstacle: (stack) => (stack.arming === null ? notOffered : null),
  call: () => ({ path: '/cluster/ha/status/arm-ha', params: {} }),
};

export const disarmHa: Verb<OperatedHaStack, HaStackVerbOptions<'disarm_ha'>> = {
  on: haStacks,
  done: ({ mode }) => `Disarmed (${mode}): nothing is fenced or recovered until somebody arms it.`,
  already: ({ mode }) => `HA is disarmed already (${mode}).`,
  taskTypes: [],
  // It waits for moves and recoveries to end.
  progress: ({ arming }) => (arming === 'disarming' ? { taskTypes: [] } : null),
  isSo: ({ arming, disarmMode }, { mode }) => arming === 'disarmed' && disarmMode === mode,
  obstacle(stack, { mode }) {
    const { arming, disarmMode } = stack;
    if (arming === null) return notOffered;
    return disarmMode !== null && disarmMode !== mode
      ? {
          code: 'ha_disarmed',
          message: `HA is ${arming} already, and in the mode ${disarmMode}. Arm it before you choose another.`,
        }
      : null;
  },
  call: (_stack, { mode }) => ({
    path: '/cluster/ha/status/disarm-ha',
    params: { 'resource-mode': mode },
  }),
};
