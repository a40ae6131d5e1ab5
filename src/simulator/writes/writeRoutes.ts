import { consoleRoutes } from '../consoles/consoleRoutes.ts';
import { findRoute, prepareRoutes, type RouteMatch } from '../routes/routeTable.ts';
import { backupRoute } from './backup.ts';
import { backupJobRoutes } from './backupJobs.ts';
import { bulkRoutes } from './bulk.ts';
import { cephFlagRoute } from './cephFlags.ts';
import { cloneRoutes } from './cloneGuest.ts';
import { createLxcRoute } from './createLxc.ts';
import { createQemuRoute } from './createQemu.ts';
import { destroyRoutes } from './destroyGuest.ts';
import { downloadRoutes } from './downloads.ts';
import { haArmingRoutes } from './haArming.ts';
import { haGroupRoutes } from './haGroups.ts';
import { haResourceRoutes } from './haResources.ts';
import { haRuleRoutes } from './haRules.ts';
import { templateRoutes } from './makeTemplate.ts';
import { migrateRoutes } from './migrateGuest.ts';
import { moveDiskRoutes } from './moveDisk.ts';
import { nodeMaintenanceRoute } from './nodeMaintenance.ts';
import { nodePowerRoutes } from './nodePower.ts';
import { pauseRoutes } from './pauseGuest.ts';
import { poolWriteRoutes } from './poolWrites.ts';
import { powerRoutes } from './power.ts';
import { replicationJobRoutes } from './replicationJobs.ts';
import { resizeRoutes } from './resizeDisk.ts';
import { snapshotRoutes } from './snapshots.ts';
import { startServiceRoutes } from './startService.ts';
import { stopTaskRoute } from './stopTask.ts';
import { storageFileRoutes } from './storageFiles.ts';
import { configRoutes } from './updateConfig.ts';
import { uploadRoute } from './upload.ts';
import type { WriteRoute } from './writeContext.ts';

/** The table of POST, PUT and DELETE routes of the simulated Proxmox API. */
export const writeRoutes: readonly WriteRoute[] = [
  createQemuRoute,
  createLxcRoute,
  ...cloneRoutes,
  ...configRoutes,
  ...resizeRoutes,
  ...powerRoutes,
  ...destroyRoutes,
  ...pauseRoutes,
  ...migrateRoutes,
  backupRoute,
  ...bulkRoutes,
  ...snapshotRoutes,
  ...templateRoutes,
  ...moveDiskRoutes,
  ...storageFileRoutes,
  ...downloadRoutes,
  uploadRoute,
  ...nodePowerRoutes,
  nodeMaintenanceRoute,
  ...startServiceRoutes,
  ...replicationJobRoutes,
  ...backupJobRoutes,
  cephFlagRoute,
  ...haArmingRoutes,
  ...poolWriteRoutes,
  ...haResourceRoutes,
  ...haRuleRoutes,
  ...haGroupRoutes,
  stopTaskRoute,
  ...consoleRoutes,
];

const writeRouteIndex = prepareRoutes(writeRoutes);

/** Finds the write route for a method and a path below `/api2/json`. */
export function matchWrite(method: string, path: string): RouteMatch<WriteRoute> | null {
  return findRoute(writeRouteIndex, method, path);
}
