import { deepEqual } from '../../base/deepEqual.ts';
import { netboxConfigSchema } from '../../contract/netboxConfig.ts';
import { type PluginNetBox, pluginNetBoxSchema } from '../../contract/plugin/pluginEndpoints.ts';
import { type ResolvedNetBox, resolveNetBox } from '../netbox/resolveNetBox.ts';
import type { PluginRecord, PluginRepository, Registrant } from '../store/pluginRecord.ts';
import type { CredentialVault } from './credentialVault.ts';
import { hostOf, originOf } from './pushedPlace.ts';
import { RegistrationRefusal } from './registrationRefusal.ts';

export interface PluginNetBoxOptions {
  readonly store: PluginRepository;
  /** `null`: no token is taken, so that only the NetBox of the configuration can register. */
  readonly vault: CredentialVault | null;
  /** The NetBox of the configuration, which has a token of its own; `null` without one. */
  readonly configured: ResolvedNetBox | null;
  readonly onSecret: (secret: string) => void;
}

/** The NetBox that the plugin has registered. */
export interface RegisteredNetBox {
  readonly config: ResolvedNetBox;
  /** Why its token is not at hand, for people; `null` when it is. */
  readonly fault: string | null;
}

/** NetBox's only row; the plugin refuses to work with a backend that has two. */
const onlyId = 1;

/** Address and token of the NetBox whose plugin this server works for. */
export class PluginNetBoxPlace {
  readonly #options: PluginNetBoxOptions;

  constructor(options: PluginNetBoxOptions) {
    this.#options = options;
  }

  async find(): Promise<PluginRecord | null> {
    return (await this.#options.store.list('netbox'))[0] ?? null;
  }

  /** Takes what the plugin sends; what it leaves out stays as it was. */
  async save(pushed: Partial<PluginNetBox>, by: Registrant): Promise<PluginRecord> {
    const { store, vault } = this.#options;
    const known = await this.find();
    const { token, token_key: tokenKey, ...rest } = pushed;
    const fields = pluginNetBoxSchema.safeParse({ ...known?.fields, ...rest }).data;
    if (fields === undefined)
      throw new RegistrationRefusal(
        'No NetBox is registered yet. Register it with POST /netbox/endpoint first.',
        'unknown',
      );
    const url = urlOf(fields);
    const before = known === null ? null : this.#tokenOf(known);
    const isSamePlace = known !== null && urlOf(pluginNetBoxSchema.parse(known.fields)) === url;
    const given = tokenText(token, tokenKey) ?? (isSamePlace ? before : null);
    const record = { kind: 'netbox', id: onlyId, cluster: null, isAdded: false, fields } as const;
    const save = async (sealed: string | null): Promise<PluginRecord> => {
      const next = { ...record, sealed };
      if (!deepEqual(next, known)) await store.save(next, by);
      return next;
    };
    if (this.#configuredAt(url) !== null) return save(null);
    if (vault === null)
      throw new RegistrationRefusal(
        `This server does not keep credentials of NetBox. Set netboxPlugin.encryptionKeyEnv in its configuration, or netbox with the address ${url} and a token.`,
      );
    if (given === null)
      throw new RegistrationRefusal(`${url} is a new address, which needs its token again.`);
    return save(isSamePlace && given === before ? known.sealed : vault.seal(given, url));
  }

  /** Whether its token can be read with the key of the configuration. */
  async isReadable(): Promise<boolean> {
    const record = await this.find();
    return record === null || record.sealed === null || this.#tokenOf(record) !== null;
  }

  /** The registered NetBox; `null` when there is none, or it is switched off. */
  async registered(): Promise<RegisteredNetBox | null> {
    const record = await this.find();
    if (record === null || record.fields.enabled === false) return null;
    const fields = pluginNetBoxSchema.parse(record.fields);
    const url = urlOf(fields);
    const configured = this.#configuredAt(url);
    if (configured !== null) return { config: configured, fault: null };
    const token = this.#tokenOf(record);
    if (token !== null) this.#options.onSecret(token);
    const config = netboxConfigSchema.parse({
      url,
      tokenEnv: 'none',
      verifyTls: fields.verify_ssl !== false,
    });
    return {
      config: { ...resolveNetBox(config, () => token ?? ''), readsPluginChoices: true },
      fault:
        token === null
          ? `The token for ${url} cannot be read any more. Save the NetBox endpoint in NetBox once more.`
          : null,
    };
  }

  /** How the registered NetBox is reached. @throws RegistrationRefusal when it cannot be */
  async resolve(): Promise<ResolvedNetBox> {
    const netbox = await this.registered();
    if (netbox === null)
      throw new RegistrationRefusal(
        'NetBox has not told its own address yet. Enter a NetBox endpoint there.',
      );
    if (netbox.fault !== null) throw new RegistrationRefusal(netbox.fault);
    return netbox.config;
  }

  #tokenOf({ sealed, fields }: PluginRecord): string | null {
    const { vault } = this.#options;
    return sealed === null ? null : (vault?.open(sealed, urlOf(pluginNetBoxSchema.parse(fields))) ?? null);
  }

  #configuredAt(url: string): ResolvedNetBox | null {
    const { configured } = this.#options;
    return configured !== null && authorityOf(configured.url) === authorityOf(url) ? configured : null;
  }
}

/** The plugin has no switch for HTTPS of its own here: it goes by the port and by the check of the certificate. */
function urlOf(fields: PluginNetBox): string {
  const host = hostOf(fields);
  if (host === null)
    throw new RegistrationRefusal(`${fields.name}: neither its domain nor its IP address is one.`);
  const isSecure = fields.port === 443 || fields.verify_ssl !== false;
  return originOf(isSecure ? 'https' : 'http', host, fields.port);
}

/** `host:port`. */
function authorityOf(url: string): string {
  const { protocol, hostname, port } = new URL(url);
  return `${hostname}:${port === '' ? (protocol === 'https:' ? 443 : 80) : port}`;
}

/** The token as NetBox takes it; those of the second version come in two parts. */
function tokenText(token: string | null | undefined, key: string | null | undefined): string | null {
  if (token === undefined || token === null || token === '') return null;
  if (key === undefined || key === null || key === '' || token.startsWith('nbt_')) return token;
  return `nbt_${key.replace(/^nbt_/, '')}.${token}`;
}
