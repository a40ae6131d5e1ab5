import * as z from 'zod';
import { pveText } from './values.ts';

/** Parses the HA manager's internal status. */

/** A service's migration target, and the node that it returns to after maintenance. */
const serviceRecord = z.object({ target: pveText, maintenance_node: pveText });

/** Strings by name. Entries of other types are dropped. */
const stringRecord = z
  .record(z.string(), z.unknown())
  .transform(
    (entries): Record<string, string> =>
      Object.fromEntries(
        Object.entries(entries).flatMap(([name, value]) =>
          typeof value === 'string' ? [[name, value]] : [],
        ),
      ),
  );

/**
 * The fields of `/cluster/ha/status/manager_status` that the product uses. It is the only source of the HA node
 * states before Proxmox VE 8.3, and of service targets in all versions. The status is empty until a manager has run.
 */
export const pveManagerStatus = z.object({
  manager_status: z.object({
    node_status: stringRecord.default({}),
    service_status: z
      .record(z.string(), serviceRecord.nullable().catch(null))
      .nullable()
      .catch(null)
      .default(null),
  }),
});
export type PveManagerStatus = z.infer<typeof pveManagerStatus>;
