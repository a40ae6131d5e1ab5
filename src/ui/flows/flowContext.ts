import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { ActiveDrains } from '../operations/activeDrains.ts';
import type { FlowServices } from './flowServices.ts';
import { hostWithNamesFirst } from './hostWithNamesFirst.ts';
import { PageSelections } from './pageSelections.ts';
import { PlanRegistry } from './planRegistry.ts';

/** The services and the state that all flows of a window share. */
export interface FlowContext extends FlowServices {
  readonly plans: PlanRegistry;
  readonly selections: PageSelections;
  readonly drains: ActiveDrains;
  /** Fires when a run of operations that was started in this window has finished, or rights were granted. */
  readonly runFinished: Emitter<void>;
  /** The IDs of the rolling updates that were started in this window. */
  readonly startedRollingUpdates: Set<string>;
}

/** A command. Its arguments come from menus, links and other programs, so it must validate them. */
export type Flow = (context: FlowContext, argument: unknown, selection: unknown) => Promise<unknown>;

/** Creates the context of one window. */
export function createFlowContext(services: FlowServices): FlowContext & Disposable {
  const plans = new PlanRegistry(services);
  return {
    ...services,
    host: hostWithNamesFirst(services.host),
    plans,
    selections: new PageSelections(),
    drains: new ActiveDrains(),
    runFinished: new Emitter(),
    startedRollingUpdates: new Set(),
    dispose: () => plans.dispose(),
  };
}
