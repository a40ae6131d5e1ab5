import type { HttpFailure } from '../../http/httpFailure.ts';
import { TokenTerminalClosed } from '../../pve/pveConsole.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import type { ConsoleTarget } from './consoleTarget.ts';

/** The first versions whose terminals accept an API token, by the first part of a target's name. */
const tokenVersions: Readonly<Record<string, string>> = {
  node: 'A node shell needs pve-manager 9.0.13 or later with an API token; Proxmox VE 8 does not support it.',
  qemu: 'A VM terminal needs qemu-server 9.1.7 or later with an API token (on Proxmox VE 8: 8.4.7, with pve-manager 8.4.19).',
  lxc: 'A container terminal needs pve-container 6.1.3 or later with an API token (on Proxmox VE 8: 5.3.4, with pve-manager 8.4.19).',
};

/** How Proxmox refuses a token where it expects a user. A token's ID can also exceed the length of a user name. */
const tokenAsUser =
  /look like a valid user name|user name '[^']*![^']*' is too long|not available with API token/i;

/** Returns why Proxmox did not open a console, and what to do. */
export function consoleRefusal(
  cluster: string,
  { target, node }: ConsoleTarget,
  failure: HttpFailure,
): IntentRefusal {
  const summary = `${cluster}: Proxmox opened no console of ${target} on ${node}: ${failure.message}.`;
  const needs = tokenVersions[target.split('/', 1)[0] ?? ''];
  const wayOut = `the node at ${failure.endpoint}, or connect to the cluster with a user name and password.`;
  if (tokenAsUser.test(failure.message))
    return new IntentRefusal(403, 'token_not_allowed', `${summary} ${needs} Upgrade ${wayOut}`);
  // Proxmox gives no reason here, so the version is the likely cause but not a certain one.
  if (failure instanceof TokenTerminalClosed)
    return new IntentRefusal(
      502,
      'console_failed',
      `${summary} ${needs} If that is missing, update ${wayOut}`,
    );
  if (failure.code === 'forbidden')
    return new IntentRefusal(
      403,
      'proxmox_permission_missing',
      `${summary} Give the token of this cluster VM.Console on guests and Sys.Console on nodes.`,
    );
  return new IntentRefusal(502, 'console_failed', `${summary} Try again.`);
}
