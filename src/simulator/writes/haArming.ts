import { allowedValues, required } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { requireHaLock } from './haConfigWrites.ts';
import type { WriteContext, WriteRoute } from './writeContext.ts';

const privileges = [{ path: '/', privileges: ['Sys.Console'] }];

/** `POST /cluster/ha/status/disarm-ha` and `arm-ha`, since HA manager 5.1.3. Both queue a command for the manager. */
export const haArmingRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/cluster/ha/status/disarm-ha',
    rules: { 'resource-mode': required(allowedValues('freeze', 'ignore')) },
    privileges,
    handle(context) {
      requireArmingSupport(context);
      const { live, params, view } = context;
      live.behavior.disarm(params['resource-mode'] === 'ignore' ? 'ignore' : 'freeze', view.nowMs);
    },
  },
  {
    method: 'POST',
    template: '/cluster/ha/status/arm-ha',
    rules: {},
    privileges,
    handle(context) {
      requireArmingSupport(context);
      context.live.behavior.arm(context.view.nowMs);
    },
  },
];

function requireArmingSupport(context: WriteContext): void {
  if (!context.view.cluster.release.hasFencingStatus)
    throw new PveError(501, "Method 'POST /cluster/ha/status' not implemented");
  requireHaLock(context, '');
}
