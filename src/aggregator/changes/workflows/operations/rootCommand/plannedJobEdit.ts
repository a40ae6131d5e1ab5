import { readObject } from '../../../../../pve/values.ts';
import type { OperationCall } from '../sendOperationCall.ts';

const listPath = '/cluster/backup';

/** Combines the edits of one backup job. Each replaces its list of guests, so it must build on the earlier ones. */
export class PlannedJobEdit {
  #call: Extract<OperationCall, { path: string }> | null = null;

  /** Returns one call that makes this edit and the earlier ones; `null` if the call edits no backup job. */
  add(call: OperationCall): OperationCall | null {
    if (!('path' in call && call.path.startsWith(listPath))) return null;
    const params = { ...this.#call?.params, ...call.params };
    delete params[String(params.delete)];
    this.#call = { ...(this.#call ?? call), params };
    return this.#call;
  }

  /** Returns a response as it will be after the edits. */
  applyTo(path: string, response: unknown): unknown {
    if (this.#call === null || path !== listPath || !Array.isArray(response)) return response;
    const { path: jobPath, params } = this.#call;
    if (jobPath === listPath) return [...response, params];
    return response
      .map(readObject)
      .map((job) =>
        jobPath === `${listPath}/${job?.id}`
          ? { ...job, ...params, [String(params.delete)]: undefined }
          : job,
      );
  }
}
