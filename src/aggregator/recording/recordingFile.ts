import { readFileSync, statSync } from 'node:fs';
import { formatBytes } from '../../base/format.ts';
import { parseJson } from '../../base/parseJson.ts';
import { plainText } from '../../base/text.ts';
import { isJsonObject } from '../../pve/values.ts';
import {
  maxRecordingBytes,
  type Recording,
  recordingFormat,
  recordingFormatVersion,
  recordingSchema,
} from './recording.ts';
import { recordingMessages } from './recordingMessages.ts';

/** A file is not a usable recording. The message is shown to the user. */
export class RecordingFileError extends Error {}

/** Formats a recording as JSON with one reply per line, so that it can be read, searched and shortened. */
export function formatRecording({ replies, ...header }: Recording): string {
  const fields = Object.entries({
    format: recordingFormat,
    formatVersion: recordingFormatVersion,
    ...header,
  });
  return [
    '{',
    ...fields.map(([name, value]) => `"${name}": ${JSON.stringify(value)},`),
    '"replies": [',
    replies.map((reply) => JSON.stringify(reply)).join(',\n'),
    ']}\n',
  ].join('\n');
}

/** Cuts off the end of a recording until its file is within the limit. Placeholders can be longer than names. */
export function shortenToFit(recording: Recording, maxBytes = maxRecordingBytes): Recording {
  if (recording.replies.length === 0 || Buffer.byteLength(formatRecording(recording)) <= maxBytes)
    return recording;
  const durationMs = Math.floor(recording.durationMs * 0.8);
  const replies = recording.replies
    .map((reply) => ({ ...reply, sentAtMs: reply.sentAtMs.filter((atMs) => atMs < durationMs) }))
    .filter(({ sentAtMs }) => sentAtMs.length > 0);
  return shortenToFit({ ...recording, durationMs, replies }, maxBytes);
}

/** Reads and validates a recording. @throws RecordingFileError */
export function readRecordingFile(file: string): Recording {
  const text = readLimitedText(file);
  const json = parseJson(text);
  if (json === undefined && text.includes(`"${recordingFormat}"`))
    throw new RecordingFileError(recordingMessages.invalidJson({ file }));
  if (!isJsonObject(json) || json.format !== recordingFormat)
    throw new RecordingFileError(recordingMessages.notARecording({ file }));
  const version = Number(json.formatVersion);
  if (version > recordingFormatVersion)
    throw new RecordingFileError(recordingMessages.newerFormat({ file, version }));
  const parsed = recordingSchema.safeParse(json);
  if (parsed.success) return parsed.data;
  const field = plainText(parsed.error.issues[0]?.path.join('.') ?? '', 80);
  throw new RecordingFileError(recordingMessages.invalidField({ file, field }));
}

function readLimitedText(file: string): string {
  try {
    const stats = statSync(file);
    // A device or a pipe may never end.
    if (!stats.isFile()) return '';
    if (stats.size <= maxRecordingBytes) return new TextDecoder().decode(readFileSync(file));
  } catch (error) {
    const reason = String(error instanceof Error && 'code' in error ? error.code : error);
    throw new RecordingFileError(recordingMessages.unreadable({ file, reason }));
  }
  throw new RecordingFileError(recordingMessages.tooLarge({ file, limit: formatBytes(maxRecordingBytes) }));
}
