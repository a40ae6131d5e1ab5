import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';

/*
 * The rows of the HA routes of proxbox-api, with the same fields. Every field is always present, and `null` if not
 * reported. The schemas are lenient because the server may be an older version.
 */

/** Row of `GET /proxmox/cluster/ha/status`. A cluster that failed has one row with `status` "error: <message>". */
export const haStatusItemSchema = lazyObject(() => ({
  cluster_name: lenientText,
  id: lenientText,
  /** `quorum`, `master`, `lrm`, `service`, `fencing`. */
  type: lenientText,
  sid: lenientText,
  node: lenientText,
  state: lenientText,
  /** Display text, not a state name. */
  status: lenientText,
  crm_state: lenientText,
  request_state: lenientText,
  quorate: lenientFlag,
  failback: lenientFlag,
  max_relocate: lenientNumber,
  max_restart: lenientNumber,
  /** Epoch seconds. */
  timestamp: lenientNumber,
  /** Not in proxbox-api. For the fencing row: `armed`, `standby`, `disarming` or `disarmed`. */
  armed_state: lenientText,
  /** Not in proxbox-api. `freeze` or `ignore` while HA is disarming or disarmed. */
  resource_mode: lenientText,
}));
export type HaStatusItem = z.infer<typeof haStatusItemSchema>;

/** Row of `GET /proxmox/cluster/ha/resources`: configuration with the runtime state of the same sid merged in. */
export const haWireResourceSchema = lazyObject(() => ({
  cluster_name: lenientText,
  sid: lenientText,
  /** `vm` or `ct`. */
  type: lenientText,
  /** Configured state. */
  state: lenientText,
  group: lenientText,
  max_relocate: lenientNumber,
  max_restart: lenientNumber,
  failback: lenientFlag,
  comment: lenientText,
  digest: lenientText,
  node: lenientText,
  crm_state: lenientText,
  request_state: lenientText,
  status: lenientText,
}));
export type HaWireResource = z.infer<typeof haWireResourceSchema>;

/** Row of `GET /proxmox/cluster/ha/groups`. */
export const haWireGroupSchema = lazyObject(() => ({
  cluster_name: lenientText,
  group: lenientText,
  type: lenientText,
  /** In Proxmox's format: `pve1:2,pve2`. */
  nodes: lenientText,
  restricted: lenientFlag,
  nofailback: lenientFlag,
  comment: lenientText,
  digest: lenientText,
}));
export type HaWireGroup = z.infer<typeof haWireGroupSchema>;

/** Row of `GET /proxmox/cluster/ha/rules`. */
export const haWireRuleSchema = lazyObject(() => ({
  cluster_name: lenientText,
  rule: lenientText,
  type: lenientText,
  affinity: lenientText,
  nodes: lenientText,
  /** Comma-separated service IDs. */
  resources: lenientText,
  strict: lenientFlag,
  disable: lenientFlag,
  comment: lenientText,
}));
export type HaWireRule = z.infer<typeof haWireRuleSchema>;

/** A section of one cluster that could not be loaded. proxbox-api does not have these entries. */
export const haSectionErrorSchema = z.object({
  cluster_name: z.string(),
  section: z.string(),
  message: z.string(),
});
export type HaSectionError = z.infer<typeof haSectionErrorSchema>;

/** Body of `GET /proxmox/cluster/ha/summary`. */
export const haSummarySchema = lazyObject(() => ({
  status: lenientRows(haStatusItemSchema),
  groups: lenientRows(haWireGroupSchema),
  resources: lenientRows(haWireResourceSchema),
  rules: lenientRows(haWireRuleSchema),
  errors: lenientRows(haSectionErrorSchema),
}));
export type HaSummary = z.infer<typeof haSummarySchema>;
