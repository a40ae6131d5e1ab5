import * as z from 'zod';
import { haOperations, haRequestedStates } from '../operate/haOperations.ts';
import { haRuleOptionsSchema, haSectionName } from '../operate/haSchemas.ts';
import { optionsSchema } from '../operate/optionsSchema.ts';
import { optionValidationMessages } from '../operate/optionValidationMessages.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { guestPayloadSchema } from './guestPayload.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';

/** The parts of a document that operations apply: HA settings, pools, HA groups and HA rules. */

const resource = optionsSchema(haOperations.add_to_ha.options).shape;
const group = optionsSchema(haOperations.create_ha_group.options).shape;
const [{ shape: nodeRule }, { shape: resourceRule }] = haRuleOptionsSchema.options;

/** The fields of a guest's entry that are not part of the guest's own configuration. */
export const membershipSchema = lazyObject(() => ({
  pool: guestPayloadSchema.shape.pool,
  ha: z
    .strictObject({
      state: z
        .enum([...haRequestedStates, 'unmanaged'])
        .optional()
        .describe(
          'Requested state. `unmanaged` removes the guest from HA. By default, the guest keeps its power state.',
        ),
      group: resource.group.describe('HA group (Proxmox VE 8). An empty string means none.'),
      failback: resource.failback.describe('Return to a node with a higher priority (Proxmox VE 9).'),
      max_restart: resource.max_restart.describe('Start attempts on the same node.'),
      max_relocate: resource.max_relocate.describe('Start attempts on other nodes.'),
      comment: resource.comment.describe('Comment on the HA resource.'),
    })
    .refine(
      (ha) => ha.state !== 'unmanaged' || Object.keys(ha).length === 1,
      intentValidationMessages.unmanagedWithSettings(),
    )
    .optional()
    .describe('Lets HA manage the guest. Omitted settings stay unchanged.'),
}));
export type GuestMembership = z.infer<typeof membershipSchema>;

const common = {
  name: haSectionName.describe('Name, which identifies the entry.'),
  comment: group.comment.describe('Comment.'),
};
const nodes = group.nodes.describe(
  'Nodes, such as `[{ name: pve1, priority: 2 }, { name: pve2 }]`. A higher priority is preferred.',
);
const disabled = nodeRule.disabled.describe('Keep the rule without applying it.');
const resources = z
  .array(z.union([nodeRule.resources.element, z.string().regex(/^[A-Za-z\d][A-Za-z\d.-]{0,252}$/)]))
  .max(1_000)
  .refine((list) => new Set(list).size === list.length, optionValidationMessages.duplicateResource())
  .describe('HA resources, or the names of guests in this document, such as `[vm:101, web-2]`.');

/** An HA group in a document. Omitted fields stay unchanged. */
export const documentGroupSchema = lazyStrictObject(() => ({
  ...common,
  nodes,
  restricted: group.restricted.describe('Allow no other node.'),
  nofailback: group.nofailback.describe('Do not return to a node with a higher priority.'),
}));
export type DocumentGroup = z.infer<typeof documentGroupSchema>;

/** An HA rule in a document. Omitted fields stay unchanged. */
export const documentRuleSchema = z.discriminatedUnion('type', [
  z.strictObject({
    type: nodeRule.type.describe('Keep guests on certain nodes.'),
    ...common,
    resources: resources.min(1),
    nodes,
    strict: nodeRule.strict.describe('Allow no other node.'),
    disabled,
  }),
  z.strictObject({
    type: resourceRule.type.describe('Keep guests together or apart.'),
    ...common,
    resources: resources.min(2, optionValidationMessages.tooFewResources()),
    affinity: resourceRule.affinity.describe(
      '`positive` keeps them on one node, `negative` on separate nodes.',
    ),
    disabled,
  }),
]);
export type DocumentRule = z.infer<typeof documentRuleSchema>;
