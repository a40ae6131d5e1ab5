import * as z from 'zod';
import { plainLine } from '../plainLine.ts';
import { parseWithinLimits } from '../sizeLimits.ts';
import { type GuestKind, type GuestPayload, guestPayloadSchema } from './guestPayload.ts';

export const intentOps = ['create', 'update', 'delete'] as const;
export type IntentOp = (typeof intentOps)[number];

/** `firewall` is part of the published contract; it is read so that it can be refused by name. */
const wireKind = z.enum(['qemu', 'lxc', 'virtualmachine', 'firewall']);

const vmidOrNull = z.number().int().nullable().optional();
const textOrNull = z.string().max(255).nullable().optional();

/**
 * One wanted change. `payload` is what the apply route takes; the `proxmox_…` fields are the plan route's published
 * short form. Unknown fields are refused with their path (stricter than the original, which keeps them unread).
 */
export const intentDiffSchema = z.strictObject({
  op: z.enum(intentOps),
  kind: wireKind,
  netbox_id: z.number().int().nullable().optional(),
  name: textOrNull,
  proxmox_node: textOrNull,
  proxmox_storage: textOrNull,
  proxmox_iso: textOrNull,
  proxmox_template_vmid: vmidOrNull,
  desired_vmid: vmidOrNull,
  /** Why a guest is to go; the second person reads it. */
  reason: z.string().trim().max(255).pipe(plainLine).optional(),
  /** Checked against {@link guestPayloadSchema} per diff, so that one bad payload blocks one diff. */
  payload: z.record(z.string(), z.unknown()).optional(),
});
export type IntentDiff = z.infer<typeof intentDiffSchema>;

/** At most this many changes in one request. */
export const maxDiffs = 1_000;

/** A change that could be read: kind and target are settled. */
export interface ReadDiff {
  readonly index: number;
  readonly op: IntentOp;
  readonly kind: GuestKind;
  readonly netboxId: number | null;
  readonly reason: string | null;
  /** `node` is empty for a guest that exists and whose node was not given, until the cluster reports it. */
  readonly payload: GuestPayload & { readonly node: string };
}

/** A change that could not be read, with what is wrong and where. */
export interface UnreadableDiff {
  readonly index: number;
  readonly op: IntentOp;
  readonly kind: GuestKind | null;
  readonly netboxId: number | null;
  readonly vmid: number | null;
  readonly name: string | null;
  readonly problem: {
    readonly code: 'payload_invalid' | 'firewall_not_offered';
    readonly message: string;
    readonly path: string;
  };
}

/** Settles kind, target and payload of one wire diff. */
export function readDiff(diff: IntentDiff, index: number): ReadDiff | UnreadableDiff {
  const head = { index, op: diff.op, netboxId: diff.netbox_id ?? null };
  const short = shortForm(diff);
  const merged = withoutNulls({ ...short, ...diff.payload });
  const vmid = typeof merged.vmid === 'number' ? merged.vmid : null;
  const name = typeof merged.name === 'string' ? merged.name : null;
  if (diff.kind === 'firewall')
    return {
      ...head,
      kind: null,
      vmid,
      name,
      problem: {
        code: 'firewall_not_offered',
        message: 'Firewall changes are not offered by this server. Make them in Proxmox.',
        path: 'kind',
      },
    };
  const kind: GuestKind = diff.kind === 'lxc' ? 'lxc' : 'qemu';
  const contradicted = Object.keys(short).find((key) => {
    const given = diff.payload?.[key];
    return given !== undefined && given !== null && String(given) !== String(short[key]);
  });
  if (contradicted !== undefined)
    return {
      ...head,
      kind,
      vmid,
      name,
      problem: {
        code: 'payload_invalid',
        message: faultText(
          'differs from what the change says outside of its payload',
          `payload.${contradicted}`,
        ),
        path: `payload.${contradicted}`,
      },
    };
  const parsed = parseWithinLimits(guestPayloadSchema, merged);
  if (parsed.success) {
    const { node = '' } = parsed.data;
    if (node === '' && diff.op === 'create')
      return {
        ...head,
        kind,
        vmid,
        name,
        problem: {
          code: 'payload_invalid',
          message: faultText('a new guest needs a node', 'payload.node'),
          path: 'payload.node',
        },
      };
    return { ...head, kind, reason: diff.reason ?? null, payload: { ...parsed.data, node } };
  }
  const issue = meantIssue(parsed.error.issues[0]);
  const at = issue?.path.map(String) ?? [];
  const path = ['payload', ...at, ...(issue?.code === 'unrecognized_keys' ? [issue.keys[0] ?? ''] : [])].join(
    '.',
  );
  return {
    ...head,
    kind,
    vmid,
    name,
    problem: {
      code: 'payload_invalid',
      message: faultText(
        issue?.code === 'unrecognized_keys' ? 'unknown field' : (issue?.message ?? 'does not fit'),
        path,
      ),
      path,
    },
  };
}

/** What is wrong with the form that was meant, where a field has several. */
function meantIssue(issue: z.core.$ZodIssue | undefined): z.core.$ZodIssue | undefined {
  if (issue?.code !== 'invalid_union') return issue;
  const inner = issue.errors.flat().find(({ code }) => code !== 'invalid_type');
  return inner === undefined ? issue : { ...inner, path: [...issue.path, ...inner.path] };
}

/** The place stands last: `cloud_init.password: …` would be taken for a password wherever secrets are removed. */
function faultText(fault: string, path: string): string {
  return `${fault} (${path})`;
}

/** The published plugin sends `null` for every field that nobody filled in. */
function withoutNulls(payload: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(payload).filter(([, value]) => value !== null));
}

/** The payload that the plan route's short fields stand for. */
function shortForm(diff: IntentDiff): Record<string, unknown> {
  const entries: [string, unknown][] = [
    ['vmid', diff.desired_vmid],
    ['node', diff.proxmox_node],
    ['name', diff.name],
    ['storage', diff.proxmox_storage],
    ['iso', diff.proxmox_iso],
    ['template_vmid', diff.proxmox_template_vmid],
  ];
  return Object.fromEntries(entries.filter(([, value]) => value !== null && value !== undefined));
}
