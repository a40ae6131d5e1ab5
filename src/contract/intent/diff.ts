import * as z from 'zod';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { parseWithinLimits } from '../schemas/sizeLimits.ts';
import { type GuestKind, type GuestPayload, guestPayloadSchema } from './guestPayload.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';
import { oneLine } from './options/valueSchemas.ts';
import { reasonCodes } from './reasonCodes.ts';

/** The schema of a requested guest change (a diff), and its validation. */

export const intentOps = ['create', 'update', 'delete'] as const;
export type IntentOp = (typeof intentOps)[number];

/** `firewall` is part of the proxbox-api contract. It is parsed only so that it can be rejected with a specific error. */
const wireKind = z.enum([
  'qemu',
  'lxc',
  'virtualmachine',
  'firewall',
  'ha_group',
  'ha_rule',
  'pool',
  'download',
]);

/** A password that Proxmox accepts for a guest. */
export const secretValueSchema = oneLine.min(5).max(128);

const vmidOrNull = z.number().int().nullable().optional();
const textOrNull = z.string().max(255).nullable().optional();

/** Like `z.record(z.string(), z.unknown())`, but does not copy the object, which would double the memory of a request. */
const anyFields = z
  .custom<Record<string, unknown>>()
  .check(({ value, issues }) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      issues.push({ code: 'invalid_type', expected: 'record', input: value });
    // `Object.assign` would turn this field into the prototype of its target.
    else Reflect.deleteProperty(value, '__proto__');
  })
  .meta({ type: 'object', propertyNames: { type: 'string' }, additionalProperties: {} });

/**
 * One requested change. The apply route takes `payload`; the `proxmox_…` fields are the short form of proxbox-api's
 * plan route. Unknown fields are rejected with their path, whereas proxbox-api ignores them.
 */
export const intentDiffSchema = lazyStrictObject(() => ({
  /** `ensure` is not in proxbox-api. Plans and runs report it as `create` or `update`. */
  op: z.enum([...intentOps, 'ensure']),
  kind: wireKind,
  netbox_id: z.number().int().nullable().optional(),
  name: textOrNull,
  proxmox_node: textOrNull,
  proxmox_storage: textOrNull,
  proxmox_iso: textOrNull,
  proxmox_template_vmid: vmidOrNull,
  desired_vmid: vmidOrNull,
  /** Reason for a deletion, shown to the approver. */
  reason: z.string().trim().max(255).pipe(plainLine).optional(),
  /** Validated against {@link guestPayloadSchema} per diff, so that an invalid payload blocks only its own diff. */
  payload: anyFields.optional(),
  /** The value of `payload.password_secret`. Only an apply that creates the guest needs it. */
  secret_value: secretValueSchema.optional(),
}));
export type IntentDiff = z.infer<typeof intentDiffSchema>;

/** Maximum number of changes in one request. */
export const maxDiffs = 1_000;

/** A valid change, with its guest kind and target resolved. */
export interface ParsedDiff {
  readonly index: number;
  readonly op: IntentOp;
  /** Set for a creation that updates its guest if it exists. */
  readonly isEnsure?: boolean;
  /** Set if the entry has `template`, which the plan has replaced with `template_vmid`. */
  readonly isTemplatePinned?: boolean;
  readonly kind: GuestKind;
  readonly netboxId: number | null;
  readonly reason: string | null;
  /** `node` is empty when it was omitted for an existing guest, until it is looked up in the cluster. */
  readonly payload: GuestPayload & { readonly node: string };
}

/** An invalid change, with the problem and its location. */
export interface InvalidDiff {
  readonly index: number;
  readonly op: IntentOp;
  readonly kind: GuestKind | null;
  readonly netboxId: number | null;
  readonly vmid: number | null;
  readonly name: string | null;
  readonly problem: {
    readonly code: string;
    readonly message: string;
    readonly path: string;
  };
}

/** Validates one diff from a request and resolves its guest kind, target and payload. */
export function parseDiff(diff: IntentDiff, index: number): ParsedDiff | InvalidDiff {
  const commonFields = {
    index,
    op: diff.op === 'ensure' ? 'create' : diff.op,
    netboxId: diff.netbox_id ?? null,
    ...(diff.op === 'ensure' && { isEnsure: true }),
  } as const;
  const shortFields = shortFieldsToPayload(diff);
  const merged = withoutNulls({ ...shortFields, ...diff.payload });
  const vmid = typeof merged.vmid === 'number' ? merged.vmid : null;
  const name = typeof merged.name === 'string' ? merged.name : null;
  if (diff.kind === 'firewall')
    return {
      ...commonFields,
      kind: null,
      vmid,
      name,
      problem: {
        code: reasonCodes.firewallUnsupported,
        message: intentValidationMessages.firewallUnsupported(),
        path: 'kind',
      },
    };
  if (['ha_group', 'ha_rule', 'pool', 'download'].includes(diff.kind))
    return {
      ...commonFields,
      kind: null,
      vmid,
      name,
      problem: {
        code: 'payload_invalid',
        message: intentValidationMessages.sectionMisplaced(),
        path: 'kind',
      },
    };
  const kind: GuestKind = diff.kind === 'lxc' ? 'lxc' : 'qemu';
  const conflictingKey = Object.keys(shortFields).find((key) => {
    const provided = diff.payload?.[key];
    return provided !== undefined && provided !== null && String(provided) !== String(shortFields[key]);
  });
  if (conflictingKey !== undefined)
    return {
      ...commonFields,
      kind,
      vmid,
      name,
      problem: {
        code: 'payload_invalid',
        message: formatProblem(intentValidationMessages.conflictingField(), `payload.${conflictingKey}`),
        path: `payload.${conflictingKey}`,
      },
    };
  const parsed = parseWithinLimits(guestPayloadSchema, merged);
  if (parsed.success) {
    const { node = '' } = parsed.data;
    if (node === '' && diff.op === 'create')
      return {
        ...commonFields,
        kind,
        vmid,
        name,
        problem: {
          code: 'payload_invalid',
          message: formatProblem(intentValidationMessages.nodeRequired(), 'payload.node'),
          path: 'payload.node',
        },
      };
    return { ...commonFields, kind, reason: diff.reason ?? null, payload: { ...parsed.data, node } };
  }
  const issue = mostSpecificIssue(parsed.error.issues[0]);
  const issuePath = issue?.path.map(String) ?? [];
  const path = [
    'payload',
    ...issuePath,
    ...(issue?.code === 'unrecognized_keys' ? [issue.keys[0] ?? ''] : []),
  ].join('.');
  return {
    ...commonFields,
    kind,
    vmid,
    name,
    problem: {
      code: 'payload_invalid',
      message: formatProblem(
        issue?.code === 'unrecognized_keys'
          ? intentValidationMessages.unknownField()
          : (issue?.message ?? intentValidationMessages.invalidValue()),
        path,
      ),
      path,
    },
  };
}

/** For a union, returns the issue of the alternative whose type matches the input. */
function mostSpecificIssue(issue: z.core.$ZodIssue | undefined): z.core.$ZodIssue | undefined {
  if (issue?.code !== 'invalid_union') return issue;
  const inner = issue.errors.flat().find(({ code }) => code !== 'invalid_type');
  return inner === undefined ? issue : { ...inner, path: [...issue.path, ...inner.path] };
}

/** The path comes last, because secret redaction would treat `cloud_init.password: …` as a password. */
function formatProblem(problemText: string, path: string): string {
  return intentValidationMessages.problemAtPath({ problem: problemText, path });
}

/** Drops `null` values, which the NetBox plugin sends for every empty field. */
function withoutNulls(payload: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(payload).filter(([, value]) => value !== null));
}

/** Converts the plan route's shorthand fields to a payload. */
function shortFieldsToPayload(diff: IntentDiff): Record<string, unknown> {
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
