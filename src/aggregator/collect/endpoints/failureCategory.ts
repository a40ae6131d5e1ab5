import { HttpFailure } from '../../../http/httpFailure.ts';
import { isMigratedToRules, isNotImplemented } from '../../../pve/pveClient.ts';

/** Classifies failed Proxmox requests, to decide whether to fail over to another address. */

/**
 * What a failed request implies about the address it was sent to.
 * - `responded`: Proxmox responded, although with an error.
 * - `proxied`: the request was proxied to a node, which can take 30s to time out. The address may be healthy.
 * - `refused`: the credential was rejected.
 * - `call`: this request fails at this address, but may work at another.
 * - `address`: the address is unreachable.
 */
export type FailureCategory = 'responded' | 'proxied' | 'refused' | 'call' | 'address';

/** Classifies the error of a request for a path. */
export function classifyFailure(error: unknown, path: string): FailureCategory {
  if (!(error instanceof HttpFailure)) return 'address';
  switch (error.code) {
    case 'unauthorized':
      return 'refused';
    case 'forbidden':
      return 'responded';
    case 'httpError':
    case 'nodeUnreachable': {
      const isServerError =
        (error.httpStatus ?? 0) >= 500 && !isNotImplemented(error) && !isMigratedToRules(error);
      return !isServerError ? 'responded' : isNodePath(path) ? 'proxied' : 'call';
    }
    case 'timeout':
    case 'redirected':
    case 'htmlInsteadOfJson':
    case 'invalidJson':
    case 'unexpectedShape':
    case 'bodyTooLarge':
      return isNodePath(path) ? 'proxied' : 'call';
    default:
      return 'address';
  }
}

/** Whether the request is proxied to a specific node, which may be the responding node itself. */
function isNodePath(path: string): boolean {
  return /^\/nodes\/[^/]/.test(path);
}
