import { deepEqual } from '../../base/deepEqual.ts';
import { netboxConfigSchema } from '../../contract/config/netboxConfig.ts';
import {
  type PluginNetBoxEndpoint,
  pluginNetBoxEndpointSchema,
} from '../../contract/plugin/pluginEndpoints.ts';
import type { CredentialVault } from '../identity/credentialVault.ts';
import { type ResolvedNetBox, resolveNetBox } from '../netbox/resolveNetBox.ts';
import type { PluginRecord, PluginRepository, RegistrationActor } from '../store/records/pluginRecord.ts';
import { hostOf, originOf } from './endpointAddress.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';
import { RegistrationError } from './registrationError.ts';

/** Stores the address and token of the NetBox instance whose plugin uses this aggregator. */

export interface PluginNetBoxOptions {
  readonly store: PluginRepository;
  /** If `null`, tokens are not stored, so only the configured NetBox can register. */
  readonly vault: CredentialVault | null;
  /** The configured NetBox, which has its own token, or `null`. */
  readonly configured: ResolvedNetBox | null;
  readonly onSecret: (secret: string) => void;
}

/** The NetBox that the plugin has registered. */
export interface RegisteredNetBox {
  readonly config: ResolvedNetBox;
  /** The reason why its token is unavailable, or `null` if it is available. */
  readonly error: string | null;
}

/** The ID of the only NetBox row. The plugin does not work with a backend that has two. */
const singletonId = 1;

/** Stores the address and token of the NetBox whose plugin uses this aggregator. */
export class PluginNetBoxRegistration {
  readonly #options: PluginNetBoxOptions;

  constructor(options: PluginNetBoxOptions) {
    this.#options = options;
  }

  async find(): Promise<PluginRecord | null> {
    return (await this.#options.store.list('netbox'))[0] ?? null;
  }

  /** Saves the fields that the plugin sends, and keeps the others. */
  async save(submitted: Partial<PluginNetBoxEndpoint>, registrant: RegistrationActor): Promise<PluginRecord> {
    const { store, vault } = this.#options;
    const existing = await this.find();
    const { token, token_key: tokenKey, ...rest } = submitted;
    const fields = pluginNetBoxEndpointSchema.safeParse({ ...existing?.fields, ...rest }).data;
    if (fields === undefined) throw new RegistrationError(pluginBackendMessages.netboxNotFound(), 'unknown');
    const url = urlOf(fields);
    const storedToken = existing === null ? null : this.#decryptToken(existing);
    const isSameAddress =
      existing !== null && urlOf(pluginNetBoxEndpointSchema.parse(existing.fields)) === url;
    const provided = formatToken(token, tokenKey) ?? (isSameAddress ? storedToken : null);
    const record = { kind: 'netbox', id: singletonId, cluster: null, isAdded: false, fields } as const;
    const save = async (sealed: string | null): Promise<PluginRecord> => {
      const next = { ...record, sealed };
      if (!deepEqual(next, existing)) await store.save(next, registrant);
      return next;
    };
    if (this.#findConfigured(url) !== null) return save(null);
    if (vault === null) throw new RegistrationError(pluginBackendMessages.netboxNotConfigured({ url }));
    if (provided === null) throw new RegistrationError(pluginBackendMessages.tokenRequired({ url }));
    return save(isSameAddress && provided === storedToken ? existing.sealed : vault.seal(provided, url));
  }

  /** Whether its token can be decrypted with the configured key. */
  async canDecrypt(): Promise<boolean> {
    const record = await this.find();
    return record === null || record.sealed === null || this.#decryptToken(record) !== null;
  }

  /** Returns the registered NetBox, or `null` if there is none or it is disabled. */
  async getRegistered(): Promise<RegisteredNetBox | null> {
    const record = await this.find();
    if (record === null || record.fields.enabled === false) return null;
    const fields = pluginNetBoxEndpointSchema.parse(record.fields);
    const url = urlOf(fields);
    const configured = this.#findConfigured(url);
    if (configured !== null) return { config: configured, error: null };
    const token = this.#decryptToken(record);
    if (token !== null) this.#options.onSecret(token);
    const config = netboxConfigSchema.parse({
      url,
      tokenEnv: 'none',
      verifyTls: fields.verify_ssl !== false,
    });
    return {
      config: { ...resolveNetBox(config, () => token ?? ''), followsPlugin: true },
      error: token === null ? pluginBackendMessages.tokenUnreadable({ url }) : null,
    };
  }

  /**
   * Returns the connection settings of the registered NetBox.
   *
   * @throws RegistrationError if there is none, or its token is unavailable
   */
  async resolve(): Promise<ResolvedNetBox> {
    const netbox = await this.getRegistered();
    if (netbox === null) throw new RegistrationError(pluginBackendMessages.netboxNotRegistered());
    if (netbox.error !== null) throw new RegistrationError(netbox.error);
    return netbox.config;
  }

  /** Whether these are the settings of the configuration file, which no key can replace. */
  isConfigured(config: ResolvedNetBox): boolean {
    return config === this.#options.configured;
  }

  #decryptToken({ sealed, fields }: PluginRecord): string | null {
    const { vault } = this.#options;
    return sealed === null
      ? null
      : (vault?.open(sealed, urlOf(pluginNetBoxEndpointSchema.parse(fields))) ?? null);
  }

  #findConfigured(url: string): ResolvedNetBox | null {
    const { configured } = this.#options;
    return configured !== null && findClusterCa(configured.url) === findClusterCa(url) ? configured : null;
  }
}

/**
 * Returns NetBox's URL. The plugin has no HTTPS setting for this endpoint. It derives the scheme from the port and from
 * `verify_ssl`.
 */
function urlOf(fields: PluginNetBoxEndpoint): string {
  const host = hostOf(fields);
  if (host === null) throw new RegistrationError(pluginBackendMessages.invalidAddress({ name: fields.name }));
  const isSecure = fields.port === 443 || fields.verify_ssl !== false;
  return originOf(isSecure ? 'https' : 'http', host, fields.port);
}

/** `host:port`. */
function findClusterCa(url: string): string {
  const { protocol, hostname, port } = new URL(url);
  return `${hostname}:${port === '' ? (protocol === 'https:' ? 443 : 80) : port}`;
}

/** Returns the token in NetBox's format. The plugin sends version 2 tokens in two parts. */
function formatToken(token: string | null | undefined, key: string | null | undefined): string | null {
  if (token === undefined || token === null || token === '') return null;
  if (key === undefined || key === null || key === '' || token.startsWith('nbt_')) return token;
  return `nbt_${key.replace(/^nbt_/, '')}.${token}`;
}
