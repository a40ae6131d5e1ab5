/*
 * Emulates the NetBox plugin as a client. Requests use recorded formats, and responses are validated as strictly as the
 * plugin validates them.
 */
import assert from 'node:assert/strict';

/**
 * Returns the Proxmox endpoint that the plugin sends when its row is saved in NetBox, and again for every status card,
 * badge and job.
 */
export function pushedEndpoint(netboxId: number, url: string, token: string) {
  const { hostname, port } = new URL(url);
  const [, user = '', name = '', secret = ''] = /^(.+)!(.+)=(.+)$/.exec(token) ?? [];
  return {
    name: `cluster ${netboxId} (nb:${netboxId})`,
    node_device_name_template: '',
    ip_address: hostname,
    domain: null,
    port: Number(port),
    username: user,
    password: null,
    verify_ssl: false,
    timeout: 5,
    max_retries: 0,
    retry_backoff: 0.5,
    token_name: name,
    token_value: secret,
    enabled: true,
    allow_packer_template_builds: false,
    access_methods: 'api',
    site_id: null,
    site_slug: null,
    site_name: null,
    tenant_id: null,
    tenant_slug: null,
    tenant_name: null,
  };
}

/** Returns the NetBox endpoint that the plugin sends. */
export function pushedNetBox(url: string, token: string) {
  const { hostname, port } = new URL(url);
  const [, key = null, secret = token] = /^(nbt_[^.]+)\.(.+)$/.exec(token) ?? [];
  return {
    name: 'netbox',
    ip_address: hostname,
    domain: '',
    port: Number(port),
    verify_ssl: false,
    token_version: key === null ? 'v1' : 'v2',
    token: secret,
    ...(key === null ? {} : { token_key: key }),
  };
}

/** The query parameters of every stage other than the endpoint. The flags have the plugin's default values. */
const stageQuery = {
  fetch_max_concurrency: '8',
  use_guest_agent_interface_name: 'true',
  vm_interface_sync_strategy: 'guest_os_model',
  primary_ip_preference: 'ipv4',
  overwrite_device_role: 'true',
  overwrite_device_custom_fields: 'true',
  overwrite_vm_platform: 'false',
  overwrite_vm_cloudinit: 'true',
  sync_mode_vm: 'always',
  sync_mode_sdn: 'disabled',
};

/** The result of a stage as the plugin interprets it. */
export interface StageResult {
  readonly status: number;
  readonly ok: boolean;
  readonly message: string;
  /** The messages of `error` events. The job always logs these, but logs other events only if they arrive slowly. */
  readonly warnings: readonly string[];
}

export interface PluginReply {
  readonly status: number;
  readonly body: unknown;
}

/** A client that calls an aggregator as the plugin does. */
export class PluginClient {
  readonly #url: string;
  key: string;

  constructor(url: string, key: string) {
    this.#url = url;
    this.key = key;
  }

  async call(method: string, path: string, body?: object, isKeyless = false): Promise<PluginReply> {
    const response = await fetch(`${this.#url}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(isKeyless ? {} : { 'X-Proxbox-API-Key': this.key }),
        ...(body === undefined ? {} : { 'Content-Type': 'application/json' }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, body: text === '' ? null : JSON.parse(text) };
  }

  /** Starts a stage, and resolves as soon as its stream is open. */
  openStage(path: string, query: Readonly<Record<string, string>>): Promise<Response> {
    const parameters = new URLSearchParams({ ...stageQuery, ...query });
    return fetch(`${this.#url}${path}/stream?${parameters}`, {
      redirect: 'manual',
      headers: { 'X-Proxbox-API-Key': this.key },
    });
  }

  /**
   * Runs a stage as a plugin job does. Only frames with an `event:` line and one `data:` line are parsed, and the last
   * `complete` event determines the result.
   */
  async stage(path: string, query: Readonly<Record<string, string>> = {}): Promise<StageResult> {
    const response = await this.openStage(path, query);
    const text = await response.text();
    if (response.status !== 200) return { status: response.status, ok: false, message: text, warnings: [] };
    assert.match(response.headers.get('content-type') ?? '', /^text\/event-stream/);
    const frames = text.split('\n\n').flatMap((frame) => {
      const match = /^event: (\w+)\ndata: (.*)$/.exec(frame);
      return match === null ? [] : [{ event: match[1], data: JSON.parse(match[2] ?? '') }];
    });
    const last = frames.filter(({ event }) => event === 'complete').at(-1)?.data;
    if (last === undefined) return { status: 200, ok: false, message: 'no complete frame', warnings: [] };
    return {
      status: 200,
      ok: last.ok !== false,
      message: last.message,
      warnings: frames.flatMap(({ event, data }) =>
        event === 'error' && data.message ? [data.message] : [],
      ),
    };
  }

  /** Runs a full update as the standalone scheduler does, for which the first terminal event decides. */
  async schedulerResult(): Promise<string | undefined> {
    return /^event: (completed?|done|finished|error|failed|cancell?ed)$/m.exec(
      await this.fullUpdateEvents(),
    )?.[1];
  }

  /** Returns the whole event stream of a full update. */
  async fullUpdateEvents(query = ''): Promise<string> {
    const response = await fetch(`${this.#url}/full-update/stream${query}`, {
      headers: { 'X-Proxbox-API-Key': this.key },
    });
    return response.text();
  }

  /** Sends the calls that the plugin makes when a backend is saved with a key, and when a job starts. */
  async checkKey(): Promise<'accepted' | 'registered' | string> {
    const bootstrap = await this.call('GET', '/auth/bootstrap-status', undefined, true);
    const { needs_bootstrap: needsBootstrap, has_db_keys: hasDbKeys } = bootstrap.body as Record<
      string,
      unknown
    >;
    if (
      bootstrap.status !== 200 ||
      typeof needsBootstrap !== 'boolean' ||
      typeof hasDbKeys !== 'boolean' ||
      needsBootstrap === hasDbKeys
    )
      return 'inconsistent bootstrap status';
    if (needsBootstrap) {
      const body = { api_key: this.key, label: 'netbox-fastapi-pending' };
      const { status } = await this.call('POST', '/auth/register-key', body, true);
      return status === 201 ? 'registered' : `not registered: ${status}`;
    }
    const { status, body } = await this.call('GET', '/auth/keys');
    if (status !== 200) return `refused: ${status}`;
    const { keys } = body as { keys: Record<string, unknown>[] };
    const isValidKey = ({
      id,
      label,
      is_active: isActive,
      created_at: createdAt,
    }: Record<string, unknown>): boolean =>
      Number.isInteger(id) &&
      Number(id) > 0 &&
      typeof label === 'string' &&
      typeof isActive === 'boolean' &&
      typeof createdAt === 'number';
    return keys.length > 0 && keys.every(isValidKey) ? 'accepted' : 'invalid authenticated key list';
  }
}
