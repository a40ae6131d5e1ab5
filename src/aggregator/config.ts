import { LineCounter, parseDocument } from 'yaml';
import type { core } from 'zod';
import {
  type AggregatorConfig,
  type ApprovalsConfig,
  aggregatorConfigSchema,
  apiKeyConfigSchema,
  type EndpointConfig,
  type HistoryConfig,
} from '../contract/aggregatorConfig.ts';
import { parsePveToken, pveTokenText } from '../contract/pveToken.ts';
import type { ConfiguredKey } from './identity/apiKeys.ts';
import { type ResolvedNetBox, resolveNetBox } from './netbox/resolveNetBox.ts';
import type { ResolvedStore } from './store/store.ts';

/** How an endpoint is logged in to, secrets resolved. */
export type EndpointCredential =
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'password'; readonly username: string; readonly password: string }
  /** There is none, so nothing is sent. */
  | { readonly kind: 'missing' };

export interface ResolvedEndpoint {
  readonly url: string;
  readonly credential: EndpointCredential;
  readonly verifyTls: boolean;
  /** SHA-256 the certificate must have, whoever signed it; `null` when not pinned. */
  readonly fingerprint: string | null;
  /** File with the authorities to trust; `null` for the system's. */
  readonly caFile: string | null;
  /** Authority of the cluster as PEM text; `null` when not given. */
  readonly clusterCa: string | null;
}

export interface ResolvedCluster {
  readonly name: string;
  readonly endpoints: readonly ResolvedEndpoint[];
}

/** A checked configuration in which every secret is at hand. */
export interface ResolvedConfig {
  readonly clusters: readonly ResolvedCluster[];
  readonly apiKeys: readonly ConfiguredKey[];
  /** `null`: this aggregator only reads. */
  readonly store: ResolvedStore | null;
  /** Where a proxy with TLS answers for this aggregator; `null` without one. */
  readonly publicUrl: string | null;
  readonly allowedHosts: readonly string[];
  readonly history: HistoryConfig;
  readonly approvals: ApprovalsConfig;
  /** `null`: there is no NetBox to keep. */
  readonly netbox: ResolvedNetBox | null;
  /** Encrypts what NetBox's plugin sends; `null`: no credentials are taken from it. */
  readonly pluginEncryptionKey: string | null;
  readonly pollIntervalMs: number;
  readonly callDeadlineMs: number;
  readonly rateLimitPerMinute: number;
}

/** What is wrong with a configuration, one line per finding, each with the path of the field. Never holds a value. */
export class ConfigError extends Error {
  readonly findings: readonly string[];

  constructor(findings: readonly string[]) {
    super(findings.join('\n'));
    this.findings = findings;
  }
}

/** What the parser's codes mean for who wrote the file; its own messages may quote a line, which may hold a secret. */
const faults: Readonly<Record<string, string>> = {
  TAB_AS_INDENT: 'it is indented by a tab; use blanks',
  DUPLICATE_KEY: 'this key stands twice',
  MISSING_CHAR: 'a quote, a bracket or a comma is missing',
  BAD_INDENT: 'it is indented unlike the lines around it',
  BLOCK_AS_IMPLICIT_KEY: 'it is indented unlike the lines around it, or a value with ": " needs quotes',
  MULTILINE_IMPLICIT_KEY: 'a colon is missing, or it is indented by something else than blanks',
};

/**
 * Text of a configuration file as editors save it: UTF-8, or UTF-16 as editors and shells on Windows write it, with or
 * without a mark at its start, and with the line ends of any system.
 */
export function decodeConfig(bytes: Uint8Array): string {
  const [first, second] = bytes;
  // A configuration begins with a plain character, which has a zero beside it in UTF-16.
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  const encoding = isLittle ? 'utf-16le' : isBig ? 'utf-16be' : 'utf-8';
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
}

/** Reads a configuration text. JSON is a part of YAML, so one parser takes both. */
export function parseConfigText(text: string): AggregatorConfig {
  const lineCounter = new LineCounter();
  // Pretty errors quote the line, which may hold a secret.
  const document = parseDocument(text, { lineCounter, prettyErrors: false, uniqueKeys: true });
  const findings = document.errors.map((error) => {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    const fault = faults[error.code];
    return `line ${line}, column ${col}: not readable as YAML or JSON (${error.code})${fault === undefined ? '' : `: ${fault}`}`;
  });
  if (findings.length > 0) throw new ConfigError(findings);
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: 100 });
  } catch {
    throw new ConfigError(['aliases in the file cannot be resolved']);
  }
  const foreign = foreignCharacters(value, []);
  if (foreign.length > 0) throw new ConfigError(foreign);
  return parseConfig(withoutEmptySections(value));
}

/** A character of another encoding in a comment does no harm; in a value it would be taken for another one. */
function foreignCharacters(value: unknown, path: readonly PropertyKey[]): string[] {
  if (typeof value === 'string')
    return value.includes('\ufffd')
      ? [`${formatPath(path)}: holds a character that is not UTF-8. Save the file with the encoding UTF-8`]
      : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    foreignCharacters(inner, [...path, Array.isArray(value) ? Number(key) : key]),
  );
}

/** A section of which every line is a comment has no value; it says as much as one that is left out. */
function withoutEmptySections(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([, inner]) => inner !== null));
}

/** Checks a configuration that is already data. Unknown keys are refused with their path. */
export function parseConfig(value: unknown): AggregatorConfig {
  const parsed = aggregatorConfigSchema.safeParse(value ?? {});
  if (parsed.success) return parsed.data;
  throw new ConfigError(
    parsed.error.issues.flatMap((issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => `${formatPath([...issue.path, key])}: unknown key`)
        : [`${formatPath(issue.path)}: ${reasonOf(issue)}`],
    ),
  );
}

/** A name without anything behind it is read as null. */
function reasonOf({ code, path, message }: core.$ZodIssue): string {
  if (code !== 'invalid_type') return message;
  if (/received null$/.test(message)) return 'has no value. Give one, or remove the line';
  if (path.length === 1 && path[0] === 'clusters' && /received undefined$/.test(message))
    return 'is missing or empty. List at least the name and one address of a cluster; [] stands for none';
  return message;
}

/** Path of a field as people write it: `clusters[0].endpoints[1].verifyTls`. */
export function formatPath(path: readonly PropertyKey[]): string {
  const text = path
    .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
    .join('')
    .replace(/^\./, '');
  return text === '' ? 'configuration' : text;
}

/**
 * Puts the values of the named environment variables in place. Only variables that the configuration names are read.
 *
 * @throws ConfigError with every variable that is missing or holds something unusable.
 */
export function resolveConfig(
  config: AggregatorConfig,
  environment: Readonly<Record<string, string | undefined>>,
): ResolvedConfig {
  const findings: string[] = [];
  const variable = (name: string, path: string): string => {
    const value = environment[name];
    if (value === undefined || value === '') {
      findings.push(`${path}: environment variable ${name} is ${value === undefined ? 'not set' : 'empty'}`);
      return '';
    }
    return value;
  };
  const credentialOf = (endpoint: EndpointConfig, path: string): EndpointCredential => {
    if (endpoint.noCredential === true) return { kind: 'missing' };
    if (endpoint.username !== undefined) {
      const password = endpoint.password ?? variable(endpoint.passwordEnv ?? '', `${path}.passwordEnv`);
      return { kind: 'password', username: endpoint.username, password };
    }
    if (endpoint.token !== undefined) return { kind: 'token', token: endpoint.token };
    const name = endpoint.tokenEnv ?? '';
    const text = variable(name, `${path}.tokenEnv`);
    const token = parsePveToken(text);
    if (token !== null) return { kind: 'token', token: pveTokenText(token) };
    if (text !== '')
      findings.push(
        `${path}.tokenEnv: environment variable ${name} does not hold a token of the form user@realm!tokenid=secret`,
      );
    return { kind: 'missing' };
  };

  const clusters = config.clusters.map((cluster, clusterIndex) => ({
    name: cluster.name,
    endpoints: cluster.endpoints.map((endpoint, index) => ({
      url: endpoint.url,
      credential: credentialOf(endpoint, `clusters[${clusterIndex}].endpoints[${index}]`),
      verifyTls: endpoint.verifyTls ?? true,
      fingerprint: endpoint.fingerprint ?? null,
      caFile: endpoint.caFile ?? null,
      clusterCa: cluster.ca ?? null,
    })),
  }));
  const apiKeys = config.apiKeys.map((entry, index) => {
    const path = `apiKeys[${index}].keyEnv`;
    const key = entry.key ?? variable(entry.keyEnv ?? '', path);
    if (key !== '' && !apiKeyConfigSchema.safeParse({ key }).success) {
      findings.push(`${path}: environment variable ${entry.keyEnv} holds fewer than 32 characters`);
    }
    const label = entry.label ?? null;
    return {
      key,
      label,
      actor: entry.actor ?? label ?? `key ${index + 1} of the configuration`,
      permissions: entry.permissions ?? (['view'] as const),
    };
  });
  const store = storeOf(config, variable);
  const netbox = config.netbox === undefined ? null : resolveNetBox(config.netbox, variable);
  const pluginEncryptionKey = pluginKeyOf(config, variable);
  if (pluginEncryptionKey !== null && pluginEncryptionKey !== '' && pluginEncryptionKey.length < 32)
    findings.push(
      `netboxPlugin.encryptionKeyEnv: environment variable ${config.netboxPlugin?.encryptionKeyEnv} holds fewer than 32 characters`,
    );
  if (findings.length > 0) throw new ConfigError(findings);
  return {
    clusters,
    apiKeys,
    store,
    publicUrl: config.publicUrl ?? null,
    allowedHosts: config.allowedHosts,
    history: config.history,
    approvals: config.approvals,
    netbox,
    pluginEncryptionKey,
    pollIntervalMs: config.pollIntervalMs,
    callDeadlineMs: config.callDeadlineMs,
    rateLimitPerMinute: config.rateLimitPerMinute,
  };
}

function pluginKeyOf(
  { netboxPlugin: plugin }: AggregatorConfig,
  variable: (name: string, path: string) => string,
): string | null {
  if (plugin === undefined) return null;
  return (
    plugin.encryptionKey ?? variable(plugin.encryptionKeyEnv ?? '', 'netboxPlugin.encryptionKeyEnv')
  ).trim();
}

function storeOf(
  { store }: AggregatorConfig,
  variable: (name: string, path: string) => string,
): ResolvedStore | null {
  if (store === undefined) return null;
  const existence = store.mustExist === true ? { mustExist: true } : {};
  if (store.sqlite !== undefined) return { kind: 'sqlite', file: store.sqlite, ...existence };
  return {
    kind: 'postgres',
    url: store.postgres ?? variable(store.postgresEnv ?? '', 'store.postgresEnv'),
    ...existence,
  };
}

/** Every secret of a configuration, for removing them from logs by value. */
export function secretsOf(config: ResolvedConfig): string[] {
  return [
    ...config.apiKeys.map(({ key }) => key),
    ...(config.netbox === null ? [] : [config.netbox.token]),
    ...(config.pluginEncryptionKey === null ? [] : [config.pluginEncryptionKey]),
    ...(config.store?.kind === 'postgres' ? secretsOfUrl(config.store.url) : []),
    ...config.clusters.flatMap((cluster) =>
      cluster.endpoints.flatMap(({ credential }) => secretsOfCredential(credential)),
    ),
  ];
}

function secretsOfCredential(credential: EndpointCredential): string[] {
  switch (credential.kind) {
    case 'password':
      return [credential.password];
    case 'token':
      return [credential.token, parsePveToken(credential.token)?.secret ?? credential.token];
    case 'missing':
      return [];
  }
}

function secretsOfUrl(url: string): string[] {
  try {
    const { password } = new URL(url);
    return password === '' ? [url] : [...new Set([url, password, decodeURIComponent(password)])];
  } catch {
    return [url];
  }
}
