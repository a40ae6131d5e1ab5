import * as z from 'zod';
import { lazyStrictObject } from '../schemas/lazyObject.ts';
import { plainLine } from '../schemas/plainLine.ts';
import type { IntentDiff } from './diff.ts';
import { guestKindSchema, guestPayloadSchema, nodeSchema, optionFields, vmidSchema } from './guestPayload.ts';
import { documentGroupSchema, documentRuleSchema, membershipSchema } from './haEntries.ts';
import { guestNameSchema } from './options/valueSchemas.ts';
import { documentDownloadSchema, documentPoolSchema } from './preparationEntries.ts';

/** The schema of intent documents, the YAML or JSON files that describe changes to guests. */

const creationFields = guestPayloadSchema.omit({
  memory: true,
  password: true,
  hostname: true,
  rootfs: true,
  disk_total_mb: true,
  cpu_total: true,
  netbox_name: true,
  notes_title: true,
  netbox_tags: true,
  add_tags: true,
  remove_tags: true,
  allow_pending: true,
  keep_replicas: true,
  expect: true,
  identity: true,
}).shape;

const vmid = vmidSchema
  .optional()
  .describe('VMID of the guest. Without one, the guest is found by its name, or created with a free VMID.');
const newVmidFields = {
  vmid,
  min_vmid: vmidSchema.optional().describe('Lowest VMID to choose for a new guest without `vmid`.'),
};
const start = z
  .boolean()
  .optional()
  .describe('Start the guest once it has been created. An existing guest is not started.');

/** One guest entry in an intent document. */
export const documentGuestSchema = z.discriminatedUnion('op', [
  z.strictObject({
    op: z.literal('create').describe('Create a guest, unless it already exists with these settings.'),
    kind: guestKindSchema,
    ...creationFields,
    ...newVmidFields,
    ...membershipSchema.shape,
    node: nodeSchema.describe('Node to create the guest on.'),
    start,
  }),
  z.strictObject({
    op: z.literal('ensure').describe('Create a guest, or bring the listed fields in line if it exists.'),
    kind: guestKindSchema,
    ...creationFields,
    ...newVmidFields,
    ...membershipSchema.shape,
    ...guestPayloadSchema.pick({ identity: true, allow_pending: true }).shape,
    start,
    node: nodeSchema.optional().describe('Node to create the guest on. An existing guest stays where it is.'),
  }),
  z.strictObject({
    op: z.literal('update').describe('Update a guest. Omitted fields stay unchanged.'),
    kind: guestKindSchema,
    ...guestPayloadSchema.pick({
      vmid: true,
      node: true,
      identity: true,
      reset: true,
      complete: true,
      unmanaged: true,
      baseline: true,
      make_template: true,
      disks: true,
      nics: true,
      add_tags: true,
      remove_tags: true,
      allow_pending: true,
      expect: true,
      cloud_init: true,
    }).shape,
    vmid,
    ...optionFields,
    ...membershipSchema.shape,
  }),
  z.strictObject({
    op: z
      .literal('delete')
      .describe('Request the deletion of a guest. Nothing is deleted until a second person approves.'),
    kind: guestKindSchema,
    ...guestPayloadSchema.pick({ vmid: true, node: true, identity: true, keep_replicas: true }).shape,
    name: guestNameSchema.optional().describe('Name that the guest must have.'),
    reason: z
      .string()
      .trim()
      .min(3)
      .max(255)
      .pipe(plainLine)
      .describe('Reason for the deletion, in one line. It is shown to the approver.'),
  }),
]);
export type DocumentGuest = z.infer<typeof documentGuestSchema>;

/** An intent document (`*.proxbox-intent.yaml` or `.json`). Passwords are not allowed in it. */
export const intentDocumentSchema = lazyStrictObject(() => ({
  version: z.literal(1).describe('Version of the document format. Always 1.'),
  cluster: z.string().min(1).max(63).describe('Key of the target cluster.'),
  guests: z
    .array(documentGuestSchema)
    .max(1_000)
    .describe('Guests to create, update or delete, in this order.'),
  ha_groups: z
    .array(documentGroupSchema)
    .max(200)
    .optional()
    .describe('HA groups to create or update (Proxmox VE 8).'),
  ha_rules: z
    .array(documentRuleSchema)
    .max(200)
    .optional()
    .describe('HA rules to create or update (Proxmox VE 9).'),
  pools: z.array(documentPoolSchema).max(200).optional().describe('Pools to create before the guests.'),
  downloads: z
    .array(documentDownloadSchema)
    .max(200)
    .optional()
    .describe('Images and container templates to download before the guests are created.'),
}));
export type IntentDocument = z.infer<typeof intentDocumentSchema>;

const sections = [
  ['ha_groups', 'ha_group'],
  ['ha_rules', 'ha_rule'],
  ['pools', 'pool'],
  ['downloads', 'download'],
] as const;

/** Converts a document to diffs, in the order of {@link documentEntries}. */
export function documentToDiffs(document: IntentDocument): IntentDiff[] {
  const guests = document.guests.map(({ op, kind, ...rest }): IntentDiff => {
    const { reason, ...payload } = { reason: undefined, ...rest };
    return { op, kind, payload, ...(reason === undefined ? {} : { reason }) };
  });
  return [
    ...guests,
    ...sections.flatMap(([list, kind]) =>
      (document[list] ?? []).map((payload): IntentDiff => ({ op: 'ensure', kind, payload })),
    ),
  ];
}

/** Returns the entries of a document, each with its position and the field that identifies it. */
export function documentEntries(document: Omit<IntentDocument, 'version' | 'cluster'>) {
  return (['guests', ...sections.map(([list]) => list)] as const).flatMap((list) =>
    (document[list] ?? []).map((entry, index) => ({
      entry,
      path: [list, index] as const,
      idField: ['vmid', 'file'].find((field) => field in entry) ?? 'name',
    })),
  );
}
