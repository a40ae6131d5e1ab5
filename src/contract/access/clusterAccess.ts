import * as z from 'zod';
import { type AccessLevel, accessLevels, type FeatureName, featureNames } from '../config/accessLevels.ts';
import { route } from '../http/routeDefinition.ts';
import { type Permission, permissionSchema, permissions } from '../intent/permissions.ts';
import { type OperationName, operationNames } from '../operate/operations.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows, openEnum } from '../schemas/lenient.ts';
import { clusterNameSchema } from './accessSchemas.ts';

/** The route that says which rights an action lacks in a cluster, and how to get them. */

/** What a caller wants to do. A permission stands for an action whose privileges depend on choices that follow. */
export type AccessNeed = AccessLevel | FeatureName | OperationName | Permission;

export const accessNeeds: readonly AccessNeed[] = [
  ...accessLevels,
  ...featureNames,
  ...operationNames,
  ...permissions,
];

const rightsCheckSchema = lazyObject(() => ({
  name: z.string().describe('A level, a feature, an operation or a permission.'),
  state: openEnum(['available', 'limited', 'unavailable']).describe(
    '`limited`: only for some guests, nodes or storages. `unknown`: the privileges of the token could not be read.',
  ),
  missingPrivileges: lenientRows(z.string()).describe("What the cluster's Proxmox token lacks."),
  missingPermissions: lenientRows(permissionSchema).describe('What the caller lacks.'),
  needsWriteAccess: z.boolean().describe('Whether write access is needed, and is off.'),
  grant: z
    .object({
      commands: z.string().describe('The commands for a root shell on any node.'),
      createsToken: z.boolean().describe('Whether they create a token that must replace the current one.'),
      furtherPrivileges: lenientRows(z.string()).describe('What they grant besides the missing privileges.'),
      risk: z.string().describe('What else the token could then do.'),
    })
    .nullable()
    .describe('How to get the missing privileges. Null if none are missing, or with Only My Guests.'),
}));
export type RightsCheck = z.infer<typeof rightsCheckSchema>;

export const clusterAccessRoute = route({
  method: 'GET',
  path: '/intent/clusters/{cluster}/access',
  isPublic: false,
  scope: 'cluster',
  summary: 'Lists the privileges, permissions and switches that the caller lacks for each feature',
  params: z.strictObject({ cluster: clusterNameSchema }),
  query: z.strictObject({
    for: z.enum(accessNeeds).optional().describe('Checks only this level, feature, operation or permission.'),
  }),
  reply: z.object({
    checks: lenientRows(rightsCheckSchema).describe('One check per feature, or the requested one.'),
  }),
});
