import type { AccessLevel } from '../../contract/config/accessLevels.ts';
import { formatPveToken, pasteSeparators } from '../../contract/config/pveToken.ts';
import type { ConnectionSetting, ProxmoxEndpointSetting } from '../settings/connectionSettings.ts';
import type { ConnectionSecret } from '../storage/connectionSecrets.ts';
import { connectionSetupMessages } from './connectionSetupMessages.ts';

/** The data that the connection wizard collects, and its conversion to and from a setting. */

/** The user's answers so far. Nothing is saved until the last step. */
export interface ConnectionDraft {
  kind: ConnectionSetting['kind'];
  name: string;
  /** The last suggested name. A new suggestion never replaces a name that the user typed. */
  suggestedName: string;
  host: string;
  port: number;
  useHttps: boolean;
  /** Whether the address began with `http://` or `https://`, in which case the HTTPS step is skipped. */
  hasExplicitScheme?: boolean;
  /** TLS settings for an aggregator connection. */
  verifySsl: boolean;
  fingerprint: string | undefined;
  caFile: string | undefined;
  /** The cluster's key in IDs and routes, for a direct connection to Proxmox. */
  clusterName: string;
  onlyMyGuests?: boolean;
  /** The nodes of one cluster. Each has its own certificate and TLS settings. */
  nodes: DraftNode[];
  /** The cluster's CA certificate in PEM format. */
  ca: string | undefined;
  /** Timeout for each Proxmox API call. */
  callDeadlineSeconds: number | undefined;
  /** What the user wants to do with a new direct connection. */
  access: AccessLevel;

  /** The token that the copied commands create. */
  expectedTokenId?: string;
  /** What else those commands do. */
  commandsNote?: string;
  tokenId: string;
  /** Whether the secret was entered together with the ID, so that its step is skipped. */
  hasFullToken: boolean;
  /** The API key, or the secret part of the token. */
  secret: string;
}

export type DraftNode = Readonly<ProxmoxEndpointSetting>;

/** Creates a node with certificate verification turned on. */
export function draftNode(host: string, port: number): DraftNode {
  return { host, port, verifySsl: true };
}

/** Returns whether certificates are verified, or `null` if the nodes differ. */
export function verifiesSsl(draft: ConnectionDraft): boolean | null {
  if (draft.kind !== 'proxmox') return draft.verifySsl;
  const choices = new Set(draft.nodes.map(({ verifySsl }) => verifySsl));
  return choices.size > 1 ? null : ([...choices][0] ?? true);
}

/** Changes the TLS settings of the aggregator, or of the nodes that match `isTarget` (all by default). */
export function updateTlsSettings(
  draft: ConnectionDraft,
  choice: Partial<Pick<DraftNode, 'verifySsl' | 'fingerprint' | 'caFile'>>,
  isTarget: (node: DraftNode) => boolean = () => true,
): void {
  if (draft.kind === 'aggregator') Object.assign(draft, choice);
  draft.nodes = draft.nodes.map((node) => (isTarget(node) ? { ...node, ...choice } : node));
}

/** Creates a draft with default values. */
export function emptyDraft(): ConnectionDraft {
  return {
    kind: 'proxmox',
    name: '',
    suggestedName: '',
    host: '',
    port: 8800,
    useHttps: false,
    verifySsl: true,
    fingerprint: undefined,
    caFile: undefined,
    clusterName: '',
    nodes: [],
    ca: undefined,
    callDeadlineSeconds: undefined,
    access: 'watch',
    tokenId: '',
    hasFullToken: false,
    secret: '',
  };
}

/** Converts a completed draft into a setting. */
export function draftToSetting(draft: ConnectionDraft, id: string): ConnectionSetting {
  const common = { id, name: draft.name, enabled: true };
  switch (draft.kind) {
    case 'demo':
      return { ...common, kind: 'demo' };
    case 'aggregator':
      return {
        ...common,
        kind: 'aggregator',
        host: draft.host,
        port: draft.port,
        useHttps: draft.useHttps,
        verifySsl: draft.verifySsl,
        ...(draft.caFile === undefined ? {} : { caFile: draft.caFile }),
        // A pinned certificate has no effect without HTTPS, so keeping it would be misleading.
        ...(draft.fingerprint === undefined || !draft.useHttps ? {} : { fingerprint: draft.fingerprint }),
      };
    case 'proxmox':
      return {
        ...common,
        kind: 'proxmox',
        ...(draft.callDeadlineSeconds === undefined
          ? {}
          : { callDeadlineSeconds: draft.callDeadlineSeconds }),
        clusters: [
          {
            name: draft.clusterName,
            endpoints: draft.nodes.map((node) => ({ ...node })),
            ...(draft.onlyMyGuests && { onlyMyGuests: true }),
            ...(draft.ca === undefined ? {} : { ca: draft.ca }),
          },
        ],
      };
  }
}

/** Returns the secret of a completed draft, or `null` for the demo. */
export function draftToSecret(draft: ConnectionDraft): ConnectionSecret | null {
  switch (draft.kind) {
    case 'demo':
      return null;
    case 'aggregator':
      return { kind: 'aggregator', apiKey: draft.secret };
    case 'proxmox':
      return {
        kind: 'proxmox',
        tokens: { [draft.clusterName]: formatPveToken({ id: draft.tokenId, secret: draft.secret }) },
      };
  }
}

/** Creates a draft for editing a connection. It omits the secret, which stays unchanged unless a new one is entered. */
export function settingToDraft(setting: ConnectionSetting): ConnectionDraft {
  const draft: ConnectionDraft = { ...emptyDraft(), kind: setting.kind, name: setting.name };
  if (setting.kind === 'aggregator') {
    draft.host = setting.host;
    draft.port = setting.port;
    draft.useHttps = setting.useHttps;
    draft.verifySsl = setting.verifySsl;
    draft.fingerprint = setting.fingerprint;
    draft.caFile = setting.caFile;
  }
  if (setting.kind === 'proxmox') {
    const cluster = setting.clusters[0];
    draft.clusterName = cluster?.name ?? '';
    draft.onlyMyGuests = cluster?.onlyMyGuests === true;
    draft.ca = cluster?.ca;
    draft.callDeadlineSeconds = setting.callDeadlineSeconds;
    draft.nodes = cluster?.endpoints.map((endpoint) => ({ ...endpoint })) ?? [];
  }
  return draft;
}

/** The scheme, host and port of an address that the user typed, or a validation error. */
export type ParsedAddress =
  | { readonly host: string; readonly port: number | null; readonly https: boolean | null }
  | { readonly validationError: string };

/** Parses `host`, `host:port`, `[v6]:port` and URLs, ignoring a path and surrounding quotes or table borders. */
export function parseAddressInput(text: string): ParsedAddress {
  const input = splitPasted(text)
    .join(' ')
    .replace(/^((?:[a-z][a-z0-9+.-]*:\/\/)?[^/?#]*).*$/is, '$1');
  if (input === '') return { validationError: connectionSetupMessages.addressRequired() };
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(input)?.[1]?.toLowerCase() ?? null;
  if (scheme !== null && scheme !== 'http' && scheme !== 'https')
    return { validationError: connectionSetupMessages.schemeUnsupported({ scheme }) };
  let url: URL;
  try {
    url = new URL(scheme === null ? `http://${withIpv6Brackets(input)}` : input);
  } catch {
    if (/[^:]:\d{5,}\/?$/.test(input)) return { validationError: connectionSetupMessages.portOutOfRange() };
    return {
      validationError: connectionSetupMessages.addressInvalid(),
    };
  }
  if (url.username !== '' || url.password !== '')
    return {
      validationError: connectionSetupMessages.addressHasCredentials(),
    };
  const explicitPort = /:(\d+)$/.exec(scheme === null ? withIpv6Brackets(input) : url.host)?.[1];
  const port =
    url.port === '' ? (explicitPort === undefined ? null : Number(explicitPort)) : Number(url.port);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: port ?? (scheme === 'https' ? 443 : scheme === 'http' ? 80 : null),
    https: scheme === null ? null : scheme === 'https',
  };
}

/** Parses a list of addresses with any separator. */
export function parseAddressList(text: string): ParsedAddress[] {
  // The fragment of a browser's URL can contain separators.
  return splitPasted(text.replace(/[?#]\S*/g, '')).map(parseAddressInput);
}

/** Splits at separators, except at spaces around the colon before a port. */
function splitPasted(text: string): string[] {
  return text
    .replace(/(?<=[^\s:]) ?: ?(?=\d{2,5}(?![\w.:]))/g, ':')
    .split(pasteSeparators)
    .filter((part) => part !== '');
}

/** An IPv6 address needs brackets inside a URL. */
function withIpv6Brackets(input: string): string {
  return input.split(':').length > 2 && !input.startsWith('[') ? `[${input}]` : input;
}
