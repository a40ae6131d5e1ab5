import { defineMessages } from '../../../base/messageCatalog.ts';

/** What HA will do after its configuration has changed. */
export const haEffectMessages = defineMessages('haEffect', {
  migrates: 'HA will migrate {guest} from {from} to {to}.',
  restarts: 'HA will stop {guest} on {from}, and restart it on {to}.',
  migratesSomewhere: 'HA will move {guest} from {from} to {to} or another node.',
  moveFails: 'HA will try to move {guest} from {from} to {to}, and fail. {reason}',
  starts: 'HA will start {guest}.',
  stops: 'HA will shut down {guest}.',
  movesDeferred: 'HA is disarmed, so it will move guests only after it is armed again.',
  resolvedFinding: 'This finding will be resolved: {title}.',
  noMoves: 'HA will move no guests.',
  unknown: 'What HA will do could not be predicted, because the cluster has not been read.',
  toleranceChanges: 'The tolerance of a node failure changes from "{before}" to "{after}". {explanation}',
  toleranceStays: 'The tolerance of a node failure stays at "{after}". {explanation}',
  ruleRefused: '{title}. Proxmox would refuse this. {nextStep}',
  newFinding: '{title}. {explanation}',
});
