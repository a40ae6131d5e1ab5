import { type ObjectKind, objectSyncRoutes } from '../../../contract/plugin/objectSyncRoutes.ts';
import type { Change } from '../../../netbox/reconcile/plan.ts';
import { netboxSyncMessages } from '../../netbox/netboxSyncMessages.ts';
import { ReplyError } from '../../serve/replyError.ts';
import type { RouteRegistrar } from '../../serve/routeRegistrar.ts';
import { identityOf } from '../../serve/routes/identityRoutes.ts';
import type { Plugin } from '../plugin.ts';
import { stageOf } from './stageScope.ts';
import { resolveStageTargets } from './stageTargets.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/**
 * Registers the routes behind the NetBox plugin's _Sync Now_ buttons. They return an error unless the object ends up in
 * sync.
 */
export function registerObjectSync(registrar: RouteRegistrar, plugin: Plugin): void {
  for (const kind of Object.keys(objectSyncRoutes) as ObjectKind[])
    registrar.route(objectSyncRoutes[kind], async ({ query }, request) => {
      const [target, ...others] = await resolveStageTargets(plugin, query);
      if (target === undefined || others.length > 0)
        throw ReplyError.application(422, syncStageMessages.oneEndpointRequired());
      const { cluster } = target;
      const vmKey = `vm:${cluster}/${query.vmid ?? ''}`;
      const objectKeys: Partial<Readonly<Record<ObjectKind, string>>> = {
        node: `device:${cluster}/${query.node_name ?? ''}`,
        storage: `pluginStorage:${cluster}/${query.storage_name ?? ''}`,
        cluster: `cluster:${cluster}`,
        'backup-routines': `cluster:${cluster}`,
      };
      const objectKey = objectKeys[kind] ?? vmKey;
      const changeFilters: Readonly<Record<ObjectKind, (change: Change) => boolean>> = {
        cluster: ({ subject }) => subject === objectKey,
        node: ({ subject }) => subject === objectKey,
        vm: ({ subject }) => subject === objectKey,
        storage: ({ key }) => key === objectKey,
        backup: (change) => change.subject === vmKey && stageOf(change) === 'vm-backups',
        snapshot: (change) => change.subject === vmKey && stageOf(change) === 'vm-snapshots',
        'task-history': (change) => change.subject === vmKey && stageOf(change) === 'task-history',
        'backup-routines': (change) => stageOf(change) === 'backup-routines',
      };
      const requestedResource = Object.fromEntries(
        Object.entries(query).filter(([name]) => !/^(overwrite|netbox|proxmox)_/.test(name)),
      );
      const stageRequest = {
        ...target,
        stage: 'devices' as const,
        selection: {
          name: JSON.stringify([kind, requestedResource]),
          requiredObjectKey: objectKey,
          isSelected: changeFilters[kind],
        },
        startedBy: identityOf(request).actor,
      };
      const result = await plugin.stages
        .run(stageRequest, () => undefined, new AbortController().signal)
        .catch((error: unknown) => {
          throw ReplyError.application(
            502,
            error instanceof Error ? error.message : netboxSyncMessages.unexpectedError(),
          );
        });
      if (result.failed.length > 0) throw ReplyError.application(502, result.failed.join('; '));
      return {
        object_type: kind,
        action:
          result.created > 0 ? 'created' : result.updated + result.deleted > 0 ? 'updated' : 'unchanged',
        proxmox_resource: requestedResource,
        netbox_object: null,
        dry_run: false,
        dependencies_synced: [],
        error: null,
      } as const;
    });
}
