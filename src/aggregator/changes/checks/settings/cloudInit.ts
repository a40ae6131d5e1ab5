import { isIPv6 } from 'node:net';
import { type Document, isScalar, parseDocument, stringify, visit } from 'yaml';
import { formatPropertyString, parsePropertyString } from '../../../../base/propertyString.ts';
import type { CloudInitPayload } from '../../../../contract/intent/guestPayload.ts';
import { findExceededLimit, maxYamlItems } from '../../../../contract/source/yamlLimits.ts';
import { dropUnusedGateways } from './mergeDevice.ts';

/** Converts cloud-init settings to Proxmox parameters, and inspects user data. */

/** Parts of `cicustom` that name a snippet. */
const customPart = /^(user|network|vendor|meta)=/;

/** Returns the value of `cicustom`, if the settings have user data. */
export function snippetsOf(settings: CloudInitPayload): string | undefined {
  const userData = userDataText(settings);
  if (userData === null) return undefined;
  return customPart.test(userData) ? userData : `user=${userData}`;
}

/**
 * Merges a new `ipconfig0` or `cicustom` into the existing value, keeping the parts that it does not mention. Returns
 * `live` if no part differs, and `desired` for any other setting.
 */
export function mergeCloudInit(
  key: string,
  live: string | undefined,
  desired: string,
  settings: CloudInitPayload = {},
): string {
  if ((key !== 'ipconfig0' && key !== 'cicustom') || live === undefined || desired === '') return desired;
  if (key === 'cicustom' && inspectUserData(settings)?.isSnippet !== true) return desired;
  const before = parsePropertyString(live).pairs;
  const requested = parsePropertyString(desired).pairs;
  // The raw field gives the whole value, which is the way to remove a part.
  const isWhole = key === 'ipconfig0' && settings.network?.ipconfig0 !== undefined;
  const pairs = new Map(isWhole ? requested : [...before, ...requested]);
  dropUnusedGateways(pairs, requested);
  const isUnchanged =
    pairs.size === before.size && [...pairs].every(([name, value]) => before.get(name) === value);
  return isUnchanged ? live : formatPropertyString({ head: null, pairs });
}

function userDataText({ user_data: userData }: CloudInitPayload): string | null {
  if (userData === undefined) return null;
  return typeof userData === 'string' ? userData : stringify(userData);
}

/** The result of statically checking user data. */
export interface UserDataFindings {
  /** Whether it is a snippet reference (`user=local:snippets/x.yaml`) rather than inline content. */
  readonly isSnippet: boolean;
  /** `null` for valid YAML. */
  readonly yamlError: string | null;
  /** Paths of plain-text passwords, such as `users[0].plain_text_passwd`. */
  readonly plaintextPasswords: readonly string[];
}

/** Checks the user data; `null` when there is none. */
export function inspectUserData(settings: CloudInitPayload): UserDataFindings | null {
  const text = userDataText(settings);
  if (text === null) return null;
  if (customPart.test(text) || /^[A-Za-z0-9][\w.-]*:snippets\/\S+$/.test(text))
    return { isSnippet: true, yamlError: null, plaintextPasswords: [] };
  const exceeded = findExceededLimit(text, {
    depth: maxDepth,
    keys: Number.POSITIVE_INFINITY,
    items: maxYamlItems,
  });
  if (exceeded !== null) {
    const yamlError = exceeded.limit === 'depth' ? 'TOO_DEEP' : 'TOO_MANY_ITEMS';
    return { isSnippet: false, yamlError, plaintextPasswords: findPlaintextPasswords(text) };
  }
  // The parser's own uniqueness check is quadratic and would take minutes for many keys.
  const document = parseDocument(text, { prettyErrors: false, uniqueKeys: false });
  const error = document.errors[0]?.code ?? (hasRepeatedKey(document) ? 'DUPLICATE_KEY' : null);
  if (error !== null)
    return { isSnippet: false, yamlError: error, plaintextPasswords: findPlaintextPasswords(text) };
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: 100 });
  } catch {
    return { isSnippet: false, yamlError: 'TOO_MANY_ALIASES', plaintextPasswords: [] };
  }
  return { isSnippet: false, yamlError: null, plaintextPasswords: passwordPaths(value, '') };
}

/** Maximum nesting depth of a cloud-config. Real ones have only a few levels. */
const maxDepth = 64;

function hasRepeatedKey(document: Document): boolean {
  let isRepeated = false;
  visit(document, {
    Map(_key, { items }) {
      const keys = new Set(items.map(({ key }) => (isScalar(key) ? key.value : key)));
      isRepeated ||= keys.size < items.length;
      return isRepeated ? visit.BREAK : undefined;
    },
  });
  return isRepeated;
}

const passwordKeys = new Set(['password', 'plain_text_passwd', 'plain_text_password']);

function passwordPaths(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((inner, index) => passwordPaths(inner, `${path}[${index}]`));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const keyPath = path === '' ? key : `${path}.${key}`;
    const isPlain = passwordKeys.has(key.toLowerCase()) && typeof inner !== 'object' && inner !== null;
    return isPlain ? [keyPath] : passwordPaths(inner, keyPath);
  });
}

/** Finds passwords in text that is not valid YAML. */
function findPlaintextPasswords(text: string): string[] {
  return /^[ \t]*(?:-[ \t]*)?(?:password|plain_text_passwd)[ \t]*:[ \t]*\S/im.test(text) ? ['password'] : [];
}

/** Builds `ipconfig0` from the separate network fields, if they specify an address. */
export function ipConfigOf(network: NonNullable<CloudInitPayload['network']>): string | undefined {
  if (network.ipconfig0 !== undefined) return network.ipconfig0;
  const { ip, cidr } = network;
  const gateway = network.gw ?? network.gateway;
  const parts: string[] = [];
  if (ip !== undefined) {
    const prefix = String(cidr ?? '').replace(/^\//, '');
    const address = prefix === '' || ip.includes('/') ? ip : `${ip}/${prefix}`;
    parts.push(`${isV6(ip) ? 'ip6' : 'ip'}=${address}`);
  }
  if (gateway !== undefined) parts.push(`${isV6(gateway) ? 'gw6' : 'gw'}=${gateway}`);
  return parts.length === 0 ? undefined : parts.join(',');
}

function isV6(address: string): boolean {
  return isIPv6(address.split('/', 1)[0] ?? '');
}
