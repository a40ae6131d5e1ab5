import { guestDown, guestInputs } from './commonProperties.ts';
import type { AlarmKindDefinitions } from './kindDefinition.ts';

/** The kinds of alarms about guests. */
export const guestKinds = {
  guestHalted: {
    name: 'Guest halted',
    description: 'A guest is paused by a storage error or an internal error.',
    severities: ['critical'],
    area: 'guests',
    order: 100,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  guestStopped: {
    name: 'Guest down',
    description:
      'A guest stopped without a task, did not start at boot, or is stopped although HA should run it.',
    severities: ['critical'],
    area: 'guests',
    order: 110,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 60_000 },
  },
  guestPaused: {
    name: 'Guest paused',
    description: 'A guest is paused.',
    severities: ['info'],
    area: 'guests',
    order: 540,
    outageRole: 'independent',
    inputs: guestInputs,
    isRisk: true,
    isPersistent: true,
    isInformational: true,
    scope: 'guests',
  },
} as const satisfies AlarmKindDefinitions;
