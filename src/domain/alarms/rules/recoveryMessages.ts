import { defineMessages } from '../../../base/messageCatalog.ts';

/** Sentences about the guests of an offline node, and the countdown to their recovery. */
export const recoveryMessages = defineMessages('recovery', {
  noGuests: 'No guests were running on this node.',
  recovered: '{count} {count:guest|guests} recovered on {count:another node|other nodes}.',
  replaced:
    '{count} {count:guest was|guests were} recovered from backups. {count:Its original|Their originals} must stay off when the node returns.',
  keepOff: 'Keep Originals Off…',
  keepOffAdvice: 'This turns off Start at boot for the originals. Run it before their node returns.',
  partlyRecovered: '{running} of {count} relocated {count:guest|guests} {running:is|are} running.',
  starting: '{count} {count:guest is|guests are} starting on {count:another node|other nodes}.',
  calculating: 'Predicting the recovery of {count} HA {count:guest|guests}.',
  willRestart: 'HA will restart {count} {count:guest|guests} ({names}) on {count:another node|other nodes}.',
  willRestartAt: 'At about {time}, HA will restart {count} {count:guest|guests} ({names}).',
  restartOverdue:
    'HA was expected to restart {count} {count:guest|guests} ({names}) at {time} but has not done so yet.',
  storageMayBlockRecovery: 'A problem with storage {storages} may prevent recovery.',
  notRecoverable: '{name} will not be recovered. {reason}',
  uncertain: '{name} might not be recovered. {reason}',
  waiting: 'Recovery of {name} is blocked. {reason}',
  notStarted: '{count} {count:guest was|guests were} moved to another node, but not started ({names}).',
  frozen:
    '{count} HA {count:guest is|guests are} frozen ({names}) and will not be recovered on another node.',
  sameForOthers: 'The same applies to {names}.',
  moreNotRecoverable: '{count} more {count:guest|guests} will not be recovered.',
  notStartedByHa: 'HA will not start {names}.',
  withState: '{name} (state: {state})',
  withRequestedState: '{name} (requested state: {state})',
  unmanaged: '{count} non-HA {count:guest|guests} ({names}) will stay down.',
  stillRunning: '{count} {count:guest|guests} ({names}) {count:is|are} still running.',
  unknownGuests: '{count} {count:guest|guests} may have been running on this node.',

  fencing: 'Fencing',
  fencingDue: 'Waiting for fencing',
  earliestRecovery: 'Earliest guest restart',
  recoveryDue: 'Waiting for recovery',
  haRestart: 'HA restart',
  haRestartDue: 'Waiting for restart',
});
