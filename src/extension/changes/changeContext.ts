import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { Services } from '../services.ts';

/** The services, and the poller that knows the user's permissions, requests and runs. */
export interface ChangeContext {
  readonly services: Services;
  readonly poller: ChangesPoller;
}
