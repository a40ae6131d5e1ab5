import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors of the routes for acknowledgments, silences and marks. */
export const silenceMessages = defineMessages('silenceApi', {
  unknownAlarm:
    'The alarm was not acknowledged because {cluster} has no alarm with this ID. It may have ended. Use an ID from GET /fleet/alarms.',
  unknownOwnAlarm:
    'The alarm was not acknowledged because the aggregator has no alarm about itself with this ID. It may have ended. For an alarm of a cluster, use /fleet/clusters/CLUSTER/acknowledgements.',
  expiryNotInFuture:
    'The request was rejected because expiresAtMs is not in the future. Send a time in milliseconds since 1970, or omit the field.',
  expiryBeforeStart:
    'The silence was not created because it would expire before it starts. Correct the times.',
  guestAndStorage:
    'The silence was not created because no alarm is about both a guest and a storage. Create one silence for each.',
  unknownKind: 'The silence was not created because the alarm kind is unknown. Use one of these: {kinds}.',
  unknownNode: 'The request was rejected because {cluster} has no node named {name}. Check the name.',
  unknownStorage: 'The request was rejected because {cluster} has no storage named {name}. Check the name.',
  tooManySilences:
    'The silence was not created because {cluster} has reached the limit of {limit} silences. Remove one first.',
  tooManyMarks:
    'The mark was not set because {cluster} has reached the limit of {limit} marks. Remove one first.',
  configuredMark:
    "The mark of {name} cannot be changed here because it is set in the aggregator's configuration file. Edit intentionallyOff in that file.",
  permissionMissing:
    'Silences and marks require one of these permissions: {permissions}. Ask an administrator for such a key, or acknowledge the alarm.',
});
