import type { RecordedReply } from '../../../src/aggregator/recording/recording.ts';
import { redactRecording } from '../../../src/aggregator/recording/redaction/redactRecording.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { readerOf } from '../degradedResponses/degrader.ts';
import { recordingOf } from './recordingOf.ts';

/** The parsed fields that a recording leaves out on purpose. */
const omittedFields =
  /\.(?:comments?|description|notes|pem|desc|Title|ci(?:user|password)|sshkeys|nameserver|searchdomain)$/;

/** The parsed fields in which no word may be replaced. */
const stateFields =
  /(?:state|\.type|\.health|qmpstatus|\.lock|\.code|\.content|\.format|\.schedule|algorithm|version)$/i;

/** Lists the routes, and the fields that a parser reads, which these replies lose when they are redacted. */
export function lostByRedaction(replies: readonly Pick<RecordedReply, 'path' | 'data'>[]): string[] {
  const lost = replies.flatMap(({ path, data = null }) => {
    const [redacted] = redactRecording(recordingOf([{ path, data }]), []).replies;
    if (redacted === undefined) return path;
    const name = readerOf(path) as keyof typeof pveApi;
    return differences(pveApi[name].parse(data), pveApi[name].parse(redacted.data), name);
  });
  return [...new Set(lost)];
}

function differences(original: unknown, redacted: unknown, field: string): string[] {
  if (original === redacted || omittedFields.test(field)) return [];
  if (typeof original === 'string' && typeof redacted === 'string')
    return stateFields.test(field) ? [`${field}: ${original}`] : [];
  if (!(original instanceof Object && redacted instanceof Object)) return [field];
  const before = entriesOf(original);
  const after = entriesOf(redacted);
  const byKey = new Map(after);
  // Keys that are names have been replaced.
  const counterpart = (key: string, index: number) =>
    before.length === after.length ? after[index]?.[1] : byKey.get(key);
  return before.flatMap(([key, value], index) =>
    differences(value, counterpart(key, index), Array.isArray(original) ? field : `${field}.${key}`),
  );
}

function entriesOf(value: object): [string, unknown][] {
  return value instanceof Map ? [...value] : Object.entries(value);
}
