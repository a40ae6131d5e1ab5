import { formatPveToken, parsePveToken } from '../../contract/config/pveToken.ts';
import type { PluginProxmoxEndpoint } from '../../contract/plugin/pluginEndpoints.ts';
import type { EndpointCredential } from '../config/config.ts';

/** Builds a Proxmox credential from the secrets that the NetBox plugin sends. */

/** The credentials that the plugin sends, except for the user name. */
export type EndpointSecrets = Pick<PluginProxmoxEndpoint, 'password' | 'token_name' | 'token_value'>;

/** Returns the API token, or else the password. Returns `null` if neither is complete. */
export function credentialOf(username: string, secrets: EndpointSecrets): EndpointCredential | null {
  const { password, token_name: name, token_value: value } = secrets;
  if (isNonEmpty(name) && isNonEmpty(value)) {
    const token = parsePveToken(`${name.includes('!') ? name : `${username}!${name}`}=${value}`);
    return token === null ? null : { kind: 'token', token: formatPveToken(token) };
  }
  return isNonEmpty(password) ? { kind: 'password', username, password } : null;
}

function isNonEmpty(text: string | null | undefined): text is string {
  return text !== undefined && text !== null && text !== '';
}
