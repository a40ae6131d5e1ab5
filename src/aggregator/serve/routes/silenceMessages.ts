import { defineMessages } from '../../../base/messageCatalog.ts';

/** Errors of the routes for acknowledgments, silences and intentionally-off marks. */
export const silenceMessages = defineMessages('silenceApi', {
  isAdvisory:
    'An advisory cannot be acknowledged. Dismiss it through /fleet/clusters/CLUSTER/attention/dismissals, or silence its kind.',
  dismissalTooLong:
    'An advisory can be dismissed for a year at most. Choose a shorter time, or silence its kind.',
  unknownAlarm:
    'The alarm was not acknowledged because {cluster} has no alarm with this ID. It may have ended. Use an ID from GET /fleet/alarms.',
  unknownInternalAlarm:
    'The alarm was not acknowledged because the aggregator has no internal alarm with this ID. It may have ended. For a cluster alarm, use /fleet/clusters/CLUSTER/acknowledgements.',
  expiryNotInFuture:
    'expiresAtMs must be in the future. Send a Unix timestamp in milliseconds, or omit the field.',
  expiryBeforeStart:
    'The silence was not created because it would expire before it starts. Correct the times.',
  guestAndStorage:
    'A silence cannot apply to both a guest and a storage. Create a separate silence for each.',
  unknownKind: 'The silence was not created because the alarm kind is unknown. Use one of these: {kinds}.',
  unknownTimeZone:
    'The silence was not created because repeat.timeZone is unknown. Use a name such as Europe/Vienna or UTC.',
  unknownNode: 'The request was rejected because {cluster} has no node named {name}. Check the name.',
  unknownStorage: 'The request was rejected because {cluster} has no storage named {name}. Check the name.',
  unknownBackupServer:
    'The silence was not created because no backup server is named {name}. Check the name.',
  tooManyBackupServerSilences:
    'The silence was not created because the backup servers have reached the limit of {limit} silences. Remove one first.',
  tooManySilences:
    'The silence was not created because {cluster} has reached the limit of {limit} silences. Remove one first.',
  tooManyMarks:
    '{cluster} has reached the limit of {limit} nodes and storages marked as intentionally off. Unmark one first.',
  configuredMark:
    "{name} is marked as intentionally off in the aggregator's configuration file, so it cannot be changed here. Edit intentionallyOff in that file.",
  permissionMissing:
    'You lack the permission to silence alarms or mark objects as intentionally off. An administrator can create a key with the operator role on the Access page. You can also acknowledge the alarm.',
});
