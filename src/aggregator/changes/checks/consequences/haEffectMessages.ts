import {
  defineFindings,
  informs,
  later,
  outage,
  reassures,
  unchecked,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** What HA will do after its configuration has changed. */
export const haEffectMessages = defineFindings('haEffect', {
  migrates: informs('HA migration', 'Live, to {to}', 'HA will migrate {guest} from {from} to {to}.'),
  restarts: outage(
    'Downtime',
    'HA will restart the guest on {to}',
    'HA will stop {guest} on {from}, and restart it on {to}.',
  ),
  migratesSomewhere: informs(
    'HA migration',
    'To {to} or another node',
    'HA will move {guest} from {from} to {to} or another node.',
  ),
  moveFails: weakens(
    'HA migration',
    'The move to {to} will fail',
    'HA will try to move {guest} from {from} to {to}, and fail. {reason}',
  ),
  starts: informs('Power', 'HA will start the guest', 'HA will start {guest}.'),
  stops: outage('Downtime', 'HA will shut the guest down', 'HA will shut down {guest}.'),
  movesDeferred: later(
    'HA migrations',
    'Only after HA is armed',
    'HA is disarmed, so it will move guests only after it is armed again.',
  ),
  resolvedFinding: reassures('Resolved', '{title}', 'This finding will be resolved: {title}.'),
  noMoves: informs('HA migrations', 'None', 'HA will move no guests.'),
  unknown: unchecked(
    'HA reaction',
    'Not checked',
    'What HA will do could not be predicted, because the cluster has not been read.',
  ),
  toleranceChanges: informs(
    'Failure tolerance',
    '{before} → {after}',
    'The tolerance of a node failure changes from "{before}" to "{after}". {explanation}',
  ),
  toleranceStays: informs(
    'Failure tolerance',
    '{after}',
    'The tolerance of a node failure stays at "{after}". {explanation}',
  ),
  ruleRefused: '{title}. Proxmox would refuse this. {nextStep}',
  newFinding: weakens('HA configuration', '{title}', '{title}. {explanation}'),
});
