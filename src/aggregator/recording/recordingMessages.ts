import { defineMessages } from '../../base/messageCatalog.ts';

/** Why a recording cannot be read. */
export const recordingMessages = defineMessages('recording', {
  unreadable: 'Cannot read the recording {file} ({reason}). Check the path and its permissions.',
  notARecording:
    '{file} is not a recording. Use a file that "proxbox-aggregator record" wrote, and unpack it if it is in an archive.',
  tooLarge: '{file} is larger than {limit}, the limit for a recording. Record a shorter period.',
  invalidJson:
    'The recording {file} is damaged: it is incomplete or not valid JSON. Copy or record it again.',
  invalidField: 'The recording {file} is damaged: {field} is missing or invalid. Copy or record it again.',
  newerFormat: 'The recording {file} has format {version}, which this version cannot read. Update Proxbox.',
});
