import type { RollingPreview } from '../contract/rolling/rollingPreview.ts';
import {
  type RollingPreviewRequest,
  type RollingStartRequest,
  type RollingStepRequest,
  rollingRoutes,
} from '../contract/rolling/rollingRoutes.ts';
import type { RollingUpdate } from '../contract/rolling/rollingUpdate.ts';
import { createApiCaller, longTimeoutMs } from './apiCaller.ts';
import type { HttpClient } from './httpClient.ts';

/** The client for rolling updates. Its promises reject like those of {@link createApiCaller}. */
export interface RollingClient {
  preview(request: RollingPreviewRequest): Promise<RollingPreview>;
  /** Repeating a `run_uuid` returns the same run. */
  start(request: RollingStartRequest): Promise<RollingUpdate>;
  /** Returns the newest runs first. */
  list(query: { readonly active?: 'true'; readonly limit: number }): Promise<RollingUpdate[]>;
  get(runUuid: string): Promise<RollingUpdate>;
  control(runUuid: string, action: 'pause' | 'resume' | 'cancel'): Promise<RollingUpdate>;
  /** Confirms or skips a step. Rejects if `step` is no longer the current one. */
  completeStep(runUuid: string, action: 'confirm' | 'skip', step: RollingStepRequest): Promise<RollingUpdate>;
}

/** Creates the client. `client` is called for each request. */
export function createRollingClient(client: () => Promise<HttpClient>): RollingClient {
  const { call } = createApiCaller(client);
  return {
    preview: (body) => call(rollingRoutes.preview, { body, timeoutMs: longTimeoutMs }),
    start: (body) => call(rollingRoutes.start, { body, timeoutMs: longTimeoutMs }),
    list: async (query) => (await call(rollingRoutes.list, { query: { ...query } })).rolling_updates,
    get: (runUuid) => call(rollingRoutes.get, { params: { run_uuid: runUuid } }),
    control: (runUuid, action) => call(rollingRoutes[action], { params: { run_uuid: runUuid } }),
    completeStep: (runUuid, action, body) =>
      call(rollingRoutes[action], { params: { run_uuid: runUuid }, body }),
  };
}
