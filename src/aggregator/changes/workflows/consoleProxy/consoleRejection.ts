import type { HttpFailure } from '../../../../http/httpFailure.ts';
import { TokenTerminalError } from '../../../../pve/pveConsole.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { consoleProxyMessages } from './consoleProxyMessages.ts';
import type { ConsoleTarget } from './consoleTarget.ts';

/** Converts Proxmox errors into explanations of why a console did not open. */

/** The first versions whose terminals accept an API token, by target type. */
const minVersionMessages: Readonly<Record<string, () => string>> = {
  node: consoleProxyMessages.nodeShellVersion,
  qemu: consoleProxyMessages.vmTerminalVersion,
  lxc: consoleProxyMessages.containerTerminalVersion,
};

/**
 * Matches Proxmox's errors for a token where it expects a user. A token ID can also exceed the maximum user name
 * length.
 */
const tokenAsUserPattern =
  /look like a valid user name|user name '[^']*![^']*' is too long|not available with API token/i;

/** Converts a Proxmox error into a rejection that explains why the console did not open and what to do. */
export function consoleRejection(
  cluster: string,
  { target, node }: ConsoleTarget,
  failure: HttpFailure,
): ChangeRejectedError {
  const { endpoint, message: reason } = failure;
  const summary = consoleProxyMessages.proxmoxFailed({ cluster, target, node, reason });
  const requirement = minVersionMessages[target.split('/', 1)[0] ?? '']?.();
  if (tokenAsUserPattern.test(failure.message))
    return new ChangeRejectedError(
      403,
      'token_not_allowed',
      `${summary} ${requirement} ${consoleProxyMessages.upgradeNode({ endpoint })}`,
    );
  // Proxmox gives no reason here, so the version is the likely cause but not a certain one.
  if (failure instanceof TokenTerminalError)
    return new ChangeRejectedError(
      502,
      'console_failed',
      `${summary} ${requirement} ${consoleProxyMessages.upgradeNodeIfOlder({ endpoint })}`,
    );
  if (failure.code === 'forbidden')
    return new ChangeRejectedError(
      403,
      'proxmox_permission_missing',
      `${summary} ${consoleProxyMessages.grantPrivileges()}`,
    );
  return new ChangeRejectedError(502, 'console_failed', `${summary} ${consoleProxyMessages.tryAgain()}`);
}
