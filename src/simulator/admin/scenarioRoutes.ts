import * as z from 'zod';
import { scenarioIds } from '../scenario/scenario.ts';
import type { ScenarioRunner } from '../scenario/scenarioRunner.ts';
import { scenarios } from '../scenario/scenarios.ts';
import { WorldCommandError } from '../world/behavior.ts';
import { AdminError, type AdminRoute, emptyBody, post, route } from './adminRoute.ts';

/** The part of the simulator's admin API that controls the demo scenarios. */

/** Returns the current or most recent scenario, with the field names of the admin API. */
function scenarioFields(state: ScenarioRunner['state']): object {
  if (state === null) return { playing: null };
  const { id, cluster, messages, isFinished } = state;
  return { playing: { id, cluster, said: messages, isOver: isFinished } };
}

/** Admin routes that list, start and stop scenarios. */
export const scenarioRoutes: readonly AdminRoute[] = [
  route('GET', '/scenario', ({ scenario, world }) => ({
    scenarios: scenarios.map(({ id, title, description, isApplicable }) => ({
      id,
      title,
      description,
      clusters: [...world.clusters.values()]
        .filter((live) => isApplicable(live.world))
        .map((live) => live.world.name),
    })),
    ...scenarioFields(scenario.state),
  })),
  post(
    '/scenario',
    z.strictObject({ id: z.enum(scenarioIds), cluster: z.string().min(1).optional() }),
    async ({ scenario, updateListeners }, _segments, { id, cluster }) => {
      try {
        scenario.start(id, cluster);
      } catch (error) {
        if (error instanceof WorldCommandError) throw new AdminError(409, error.message);
        throw error;
      }
      await updateListeners();
      return { ok: true, ...scenarioFields(scenario.state) };
    },
  ),
  post('/scenario/stop', emptyBody, async ({ scenario, updateListeners }) => {
    scenario.stop();
    await updateListeners();
    return { ok: true, ...scenarioFields(scenario.state) };
  }),
];
