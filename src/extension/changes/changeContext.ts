import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { Services } from '../services.ts';

/** The dependencies of the commands that plan, apply and approve changes. */
export interface ChangeContext {
  readonly services: Services;
  readonly poller: ChangesPoller;
}
