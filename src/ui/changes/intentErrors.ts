import { plainText } from '../../base/text.ts';
import { ServerRejectionError } from '../../client/apiCaller.ts';
import { toFleetError } from '../../client/clientError.ts';
import { formatFleetError } from '../../domain/text/errorText.ts';
import { readOnlyMessages } from './changeTextMessages.ts';

/** Formats the error of a change request for the user: which connection failed, why, and what to do. */
export function formatIntentError(error: unknown, connectionName: string): string {
  if (error instanceof ServerRejectionError) {
    // A direct connection is named after its cluster, with which some messages begin.
    const prefix = `${plainText(connectionName, 60)}: `;
    return error.message.startsWith(prefix) ? error.message : prefix + error.message;
  }
  const failure = toFleetError(error);
  if (failure.code === 'unsupported')
    return readOnlyMessages.serverIsReadOnly({ connection: plainText(connectionName, 60) });
  return formatFleetError(failure, { connectionName });
}

/** Returns whether the server's reason for a refusal is that write access is off, globally or for the cluster. */
export function isWritesDisabledCode(code: string | null | undefined): boolean {
  return code === 'writes_disabled' || code === 'endpoint_writes_disabled';
}
