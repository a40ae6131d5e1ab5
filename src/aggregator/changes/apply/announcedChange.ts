import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { guestPayloadSchema } from '../../../contract/intent/guestPayload.ts';
import { scrub } from '../../audit/scrub.ts';
import type { RunItemRecord } from '../../store/runRepository.ts';
import { guestChanges } from '../guest/guestChanges.ts';
import { type PreparedCall, settingsOf } from '../guest/preparedChange.ts';

const schema = z.object({
  payload: guestPayloadSchema,
  path: z.string().nullable(),
  keys: z.array(z.string()),
  hidden: z.array(z.string()),
});

/** What a change was about to do, as it was written down before Proxmox was asked. */
export interface AnnouncedChange {
  readonly diff: ReadDiff;
  /** Of the call that makes the guest; `null` for a change of one that exists. */
  readonly path: string | null;
  /** Settings that the change sends, after the guest is made where it is new. */
  readonly keys: readonly string[];
  /** Settings that it sends as well, and whose values hold a secret. */
  readonly hidden: readonly string[];
}

/** Writes down what calls are to do, without secrets, so that whoever finds the item can compare the guest. */
export function toAnnouncedText(diff: ReadDiff, calls: readonly PreparedCall[]): string {
  const fields = Object.entries(diff.payload).filter(([key, value]) => {
    const field = { [key]: value };
    return isDeepStrictEqual(scrub(field), field);
  });
  const { vmid, node } = diff.payload;
  const payload = { ...Object.fromEntries(fields), vmid, node };
  const settings = calls.filter(({ method }) => method === 'PUT');
  const cleared = settings.flatMap((call) => call.cleared ?? []);
  const keys = [...new Set(settings.flatMap(settingsOf))];
  const known = new Set(
    [{}, Object.fromEntries(cleared.map((key) => [key, 'set']))].flatMap((live) =>
      guestChanges({ kind: diff.kind, payload }, live).changes.map(({ key }) => key),
    ),
  );
  return JSON.stringify({
    payload,
    path: calls.find(({ method }) => method === 'POST')?.path ?? null,
    keys: keys.filter((key) => known.has(key)),
    hidden: keys.filter((key) => !known.has(key)),
  });
}

/** Reads what {@link toAnnouncedText} wrote; `null` where an earlier version wrote nothing. */
export function readAnnounced(item: RunItemRecord): AnnouncedChange | null {
  const { op, kind, options_json: text } = item;
  if (text === null || kind === null || (op !== 'create' && op !== 'update')) return null;
  const parsed = schema.safeParse(JSON.parse(text));
  if (!parsed.success) return null;
  const { payload, ...calls } = parsed.data;
  const head = { index: item.item_index, op, kind, netboxId: item.netbox_id, reason: null };
  return { diff: { ...head, payload: { ...payload, node: payload.node ?? item.node ?? '' } }, ...calls };
}
