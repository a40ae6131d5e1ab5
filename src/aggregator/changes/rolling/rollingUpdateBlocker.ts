import type { RollingStore } from '../../store/repositories/rollingRepository.ts';
import type { ConflictBlocker } from '../operations/checkStep.ts';
import { previewMessages } from './rollingMessages.ts';
import { currentStep, parseRunState } from './rollingState.ts';

/**
 * Blocks rebooting or shutting down a node while a rolling update works on another one, because both could be down at
 * once. A paused run blocks nothing, so that the user can handle an emergency.
 */
export function createRollingUpdateBlocker(store: Pick<RollingStore, 'list'>): ConflictBlocker {
  return async (cluster, { operation, node }) => {
    if (operation !== 'reboot_node' && operation !== 'shut_down_node') return null;
    const [run] = await store.list({ clusters: null, cluster, isActive: true, limit: 1 });
    const state = run === undefined ? null : parseRunState(run);
    const current = state === null ? undefined : currentStep(state)?.node.name;
    if (state === null || state.pause !== null || current === undefined || current === node) return null;
    return {
      code: 'rolling_update_active',
      message: previewMessages.otherNodeInProgress({ actor: state.actor, node: current }),
    };
  };
}
