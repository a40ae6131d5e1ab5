import { plainText } from '../../base/text.ts';
import { ServerRejectionError } from '../../client/apiCaller.ts';
import { toFleetError } from '../../client/clientError.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Formats the error of a request about a rolling update: what failed, why, and what to do. */
export function formatRollingError(error: unknown, connectionName: string): string {
  return !(error instanceof ServerRejectionError) && toFleetError(error).code === 'unsupported'
    ? messages.notSupported({ connection: plainText(connectionName, 60) })
    : formatIntentError(error, connectionName);
}
