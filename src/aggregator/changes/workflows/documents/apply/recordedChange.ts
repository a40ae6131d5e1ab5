import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import { guestPayloadSchema } from '../../../../../contract/intent/guestPayload.ts';
import { guestOptions } from '../../../../../contract/intent/options/guestOptions.ts';
import { scrub } from '../../../../store/audit/scrub.ts';
import type { RunItemRecord } from '../../../../store/repositories/runRepository.ts';
import { desiredDisks, desiredNics } from '../../../checks/settings/guestParams.ts';
import { listedValue } from '../../../checks/settings/optionChanges.ts';
import {
  changedKeysOf,
  createsGuest,
  type PreparedCall,
} from '../../../execution/guestCalls/preparedCall.ts';

/** Records a change before it is sent, so that another process can verify it after a crash. */

const schema = z.object({
  payload: guestPayloadSchema,
  path: z.string().nullable(),
  keys: z.array(z.string()),
  /** Holds `unverifiableKeys`. The field keeps this name for compatibility with stored runs. */
  hidden: z.array(z.string()),
  completions: z.array(z.enum(['cipassword', 'template', 'cloudInitDrive'])).default([]),
});

/** A change as it was recorded before it was sent to Proxmox. */
export interface RecordedChange {
  readonly diff: ParsedDiff;
  /** Path of the call that creates the guest; `null` for an update. */
  readonly path: string | null;
  /** Settings that the change sends. For a new guest, they are sent after its creation. */
  readonly keys: readonly string[];
  /** Keys of additional settings whose values contain a secret, and so are not recorded and cannot be verified. */
  readonly unverifiableKeys: readonly string[];
  /** The steps that only a creation makes, so that a later apply does not repeat them. */
  readonly completions: z.output<typeof schema>['completions'];
}

/** Serializes the planned calls without secrets. */
export function serializeChange(diff: ParsedDiff, calls: readonly PreparedCall[]): string {
  const fields = Object.entries(diff.payload).filter(([key, value]) => {
    const field = { [key]: value };
    return isDeepStrictEqual(scrub(field), field);
  });
  const { vmid, node } = diff.payload;
  const payload = { ...Object.fromEntries(fields), vmid, node };
  const settings = calls.filter((call) => !createsGuest(call) && call.completes === undefined);
  const keys = [...new Set(settings.flatMap(changedKeysOf))];
  const { kind } = diff;
  const omitted = {
    ...Object.fromEntries(Object.entries(diff.payload).filter(([field]) => !(field in payload))),
    vmid,
    node,
  };
  const hiddenKeys = new Set(
    [
      ...guestOptions[kind].filter((option) => listedValue({ kind, payload: omitted }, option) !== undefined),
      ...desiredDisks(kind, omitted),
      ...desiredNics(omitted),
    ].map(({ key }) => key),
  );
  return JSON.stringify({
    payload,
    path: calls.find(createsGuest)?.path ?? null,
    keys: keys.filter((key) => !hiddenKeys.has(key)),
    hidden: keys.filter((key) => hiddenKeys.has(key)),
    completions: calls.flatMap(({ completes }) => completes ?? []),
  });
}

/** Parses the output of {@link serializeChange}; `null` for an item of an earlier release, which stored none. */
export function parseRecordedChange(item: RunItemRecord): RecordedChange | null {
  const { op, kind, options_json: text } = item;
  if (text === null || kind === null || (op !== 'create' && op !== 'update')) return null;
  const parsed = schema.safeParse(JSON.parse(text));
  if (!parsed.success) return null;
  const { payload, path, keys, hidden: unverifiableKeys, completions } = parsed.data;
  const diffFields = { index: item.item_index, op, kind, netboxId: item.netbox_id, reason: null };
  return {
    diff: { ...diffFields, payload: { ...payload, node: payload.node ?? item.node ?? '' } },
    path,
    keys,
    unverifiableKeys,
    completions,
  };
}
