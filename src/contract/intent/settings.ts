import * as z from 'zod';
import { noParams, noQuery, route } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { intentValidationMessages } from './intentValidationMessages.ts';
import { chosenProtectionSchema, protectionLevels } from './protection.ts';

/** Schemas and routes of the settings that control write access and approvals. */

/** The phrase that the user must type to enable write access. */
export const enableWritesPhrase = 'allow-edit-and-add-actions';

/** Days until an undecided approval request expires. */
const ttlDays = z.number().int().min(1).max(365);

export const endpointSettingSchema = lazyObject(() => ({
  /** Key of the cluster. */
  cluster: z.string(),
  /** ID of the cluster's first endpoint; `null` when the cluster is no longer configured. */
  endpoint_id: lenientNumber,
  /** Whether the aggregator may change this cluster. Defaults to false. */
  allow_writes: z.boolean().catch(false).default(false),
  /** The confirmation that clients ask for. `null` if no level is set. */
  protection: chosenProtectionSchema,
  updated_at: lenientNumber,
  updated_by: lenientText,
}));

/** The field names match the settings of the NetBox plugin. */
export const intentSettingsSchema = lazyObject(() => ({
  /** Enables write access globally. Defaults to false. */
  netbox_to_proxmox_enabled: z.boolean().catch(false).default(false),
  /** Whether users may approve their own requests. Defaults to false. */
  intent_apply_authorization_self_approve_allowed: z.boolean().catch(false).default(false),
  intent_warn_plaintext_password: z.boolean().catch(true).default(true),
  intent_deletion_request_ttl_days: lenientNumber,
  endpoints: lenientRows(endpointSettingSchema),
  updated_at: lenientNumber,
  updated_by: lenientText,
}));
export type IntentSettings = z.infer<typeof intentSettingsSchema>;

/** Body of `PATCH /intent/settings`. Omitted settings stay unchanged. */
export const intentSettingsPatchSchema = z
  .strictObject({
    netbox_to_proxmox_enabled: z.boolean().optional(),
    /** Required with `netbox_to_proxmox_enabled: true`, and must be {@link enableWritesPhrase}. */
    netbox_to_proxmox_typed_confirmation: z.string().max(255).optional(),
    intent_apply_authorization_self_approve_allowed: z.boolean().optional(),
    intent_warn_plaintext_password: z.boolean().optional(),
    intent_deletion_request_ttl_days: ttlDays.optional(),
    endpoints: z
      .array(
        z
          .strictObject({
            cluster: z.string().min(1).max(63),
            allow_writes: z.boolean().optional(),
            protection: z.enum(protectionLevels).nullable().optional(),
          })
          .refine((change) => change.allow_writes !== undefined || change.protection !== undefined, {
            error: intentValidationMessages.noSettings(),
          }),
      )
      .max(1_000)
      .refine((list) => new Set(list.map(({ cluster }) => cluster)).size === list.length, {
        error: intentValidationMessages.duplicateCluster(),
      })
      .optional(),
  })
  .refine((patch) => Object.values(patch).some((value) => value !== undefined), {
    error: intentValidationMessages.noSettings(),
  });
export type IntentSettingsPatch = z.infer<typeof intentSettingsPatchSchema>;

/** Routes that read and change the settings. */
export const settingsRoutes = {
  intentSettings: route({
    method: 'GET',
    path: '/intent/settings',
    isPublic: false,
    scope: 'filtered',
    summary: 'Returns the write access and approval settings',
    params: noParams,
    query: noQuery,
    reply: intentSettingsSchema,
  }),
  changeIntentSettings: route({
    method: 'PATCH',
    path: '/intent/settings',
    isPublic: false,
    permission: 'admin',
    scope: 'filtered',
    summary: 'Changes settings; enabling write access requires the confirmation phrase',
    params: noParams,
    query: noQuery,
    body: intentSettingsPatchSchema,
    reply: intentSettingsSchema,
  }),
} as const;
