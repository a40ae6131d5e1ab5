import { readFileSync } from 'node:fs';
import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { CallResult } from './call.ts';
import { shapeDifferences, shapeOf } from './shape.ts';
import { testlab } from './testlab.ts';
import { taskPath, WritingClient } from './writingClient.ts';

/** Replays operations that were recorded on a real cluster against the simulator. */

/** An operation recorded on a real cluster, with its response and the result of its task. */
interface OperationRecording {
  readonly name: string;
  readonly method: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: Readonly<Record<string, string | number | readonly string[]>>;
  readonly status: number;
  readonly reason?: string;
  /** The type and target of the task that it started. */
  readonly task?: string;
  readonly end?: string;
  /** The relevant lines of the task log. */
  readonly log?: readonly string[];
  readonly answer?: { readonly data?: unknown; readonly errors?: unknown; readonly message?: string };
}

export const operationRecordings: ReadonlyMap<string, OperationRecording> = new Map(
  readFileSync(new URL('../fixtures/verbAnswers.jsonl', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as OperationRecording)
    .map((recording) => [recording.name, recording]),
);

const guests: readonly GuestSpec[] = [
  { vmid: 101, name: 'web-2', node: 'pve2', storage: 'shared', ha: { state: 'started' } },
  { vmid: 102, name: 'db-1', node: 'pve3', storage: 'shared', ha: { state: 'started' } },
  { vmid: 200, type: 'lxc', name: 'dns-1', node: 'pve1', storage: 'local' },
  { vmid: 211, type: 'lxc', name: 'loop', node: 'pve3', storage: 'shared' },
  { vmid: 300, name: 'app-1', node: 'pve1', storage: 'shared' },
  { vmid: 301, name: 'app-local', node: 'pve1', storage: 'local' },
  { vmid: 302, name: 'app-raw', node: 'pve1', storage: 'shared' },
  { vmid: 303, name: 'acpi', node: 'pve1', storage: 'shared' },
  { vmid: 304, name: 'tied', node: 'pve1', storage: 'fast' },
  { vmid: 310, type: 'lxc', name: 'ct-1', node: 'pve1', storage: 'shared' },
  { vmid: 311, type: 'lxc', name: 'ct-2', node: 'pve1', storage: 'shared' },
  { vmid: 320, name: 'from-snap', node: 'pve1', storage: 'shared' },
  { vmid: 322, name: 'other', node: 'pve1', storage: 'shared' },
  { vmid: 330, name: 'broken', node: 'pve2', storage: 'shared', ha: { state: 'started' } },
  { vmid: 900, name: 'tmpl-debian', node: 'pve1', storage: 'shared', template: true },
].map((guest): GuestSpec => ({ status: 'stopped', diskGib: 1, memoryGib: 0.5, ...guest }) as GuestSpec);

/** Returns the recorded cluster with changes to some of its guests. */
export function operationLab(changes: Readonly<Record<number, Partial<GuestSpec>>> = {}): ClusterSpec {
  const [local, shared] = testlab.storages;
  if (local === undefined || shared === undefined) throw new Error('the recorded cluster has two storages');
  const fast = { ...local, storage: 'fast', nodes: ['pve1'], configuration: { path: '/mnt/fast' } };
  const install = { ...local, files: [{ content: 'iso' as const, name: 'install.iso', mib: 1 }] };
  return {
    ...testlab,
    master: 'pve2',
    rules: [],
    storages: [install, shared, fast],
    guests: guests.map((guest) => ({ ...guest, ...changes[guest.vmid] })),
  };
}

/** Replays recorded operations on a simulated cluster and reports where the responses differ. */
export class RecordingPlayer {
  readonly pve: WritingClient;
  readonly #tasks = new Map<string, string>();

  private constructor(pve: WritingClient) {
    this.pve = pve;
  }

  static async start(spec: ClusterSpec): Promise<RecordingPlayer> {
    return new RecordingPlayer(await WritingClient.start('testlab', { specs: [spec] }));
  }

  close(): Promise<void> {
    return this.pve.close();
  }

  /**
   * @param step the name of a recording. A trailing `…` leaves its task running, and a leading `!` waits for that
   * task to end.
   */
  async play(step: string): Promise<string[]> {
    const name = step.replace(/^!|…$/g, '');
    const recording = operationRecordings.get(name);
    if (recording === undefined) throw new Error(`there is no recording '${name}'`);
    if (step.startsWith('!')) return this.#end(recording);
    const result = await this.#sendRequest(recording);
    const found = responseDifferences(recording, result);
    if (recording.task === undefined || result.status !== 200) return label(name, found);
    const upid = String(result.json().data);
    this.#tasks.set(name, upid);
    const task = upid.split(':').slice(5, 7).join(':');
    if (task !== recording.task) found.push(`task ${task} in place of ${recording.task}`);
    return [...label(name, found), ...(step.endsWith('…') ? [] : await this.#end(recording))];
  }

  async #end({ name, end, log = [] }: OperationRecording): Promise<string[]> {
    const upid = this.#tasks.get(name) ?? '';
    if (!upid.startsWith('UPID:')) return [`${name}: no task`];
    const status = await this.pve.taskResult(upid);
    const lines = await this.pve.taskLog(upid);
    return label(name, [
      ...(end === undefined || maskVolatileParts(status) === maskVolatileParts(end)
        ? []
        : [`ended '${status}' in place of '${end}'`]),
      ...log
        .filter(
          (line) => !lines.some((candidate) => maskVolatileParts(candidate) === maskVolatileParts(line)),
        )
        .map((line) => `log lacks '${line}'`),
    ]);
  }

  async #sendRequest({ name, method, path, query, body }: OperationRecording): Promise<CallResult> {
    const { pve } = this;
    const target = await this.#resolvePath(name, path);
    const headers = pve.headers;
    if (/-no-permission$|^node-command-bad$/.test(name)) pve.headers = await this.#readerHeaders();
    if (name.endsWith('-by-root')) pve.headers = await pve.ticketHeaders();
    try {
      const search = query === undefined ? '' : `?${new URLSearchParams(query)}`;
      return await pve.send(method, `${target}${search}`, body ?? {});
    } finally {
      pve.headers = headers;
    }
  }

  /** Replaces the recorded task and backup names with the simulated ones. */
  async #resolvePath(name: string, path: string): Promise<string> {
    if (path.includes('/tasks/UPID')) {
      const upid = this.#tasks.get(name.replace(/-delete.*/, '')) ?? this.#tasks.get('qemu-shutdown-default');
      return path.replace(/^.*\/tasks\/UPID:[^/]+/, taskPath(upid ?? ''));
    }
    const [all = '', folder = ''] = /^(.*\/content)\/.*$/.exec(path) ?? [];
    if (all === '') return path;
    const [backup] = await this.pve.rows(`${folder}?content=backup`);
    return `${folder}/${backup?.volid}`;
  }

  async #readerHeaders(): Promise<Record<string, string>> {
    const created = await this.pve.admin('/tokens', {
      action: 'set',
      id: 'auditor@pve!read',
      permissions: [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] }],
    });
    return { authorization: `PVEAPIToken=${(JSON.parse(created.body) as { token: string }).token}` };
  }
}

function label(name: string, found: readonly string[]): string[] {
  return found.map((text) => `${name}: ${text}`);
}

/** Masks times and process ids, which differ between runs. */
function maskVolatileParts(text: string): string {
  return text
    .replace(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d /, '')
    .replace(/\(duration [\d:]+\)/, '(duration …)')
    .replace(/\d{4}_\d\d_\d\d-\d\d_\d\d_\d\d/, '…');
}

function responseDifferences(recording: OperationRecording, result: CallResult): string[] {
  const { status, reason = 'OK', answer = {} } = recording;
  if (status !== result.status || reason !== result.reason)
    return [`${result.status} ${result.reason} in place of ${status} ${reason}`];
  const { data = null, errors, message } = result.json();
  const found: string[] = [];
  const compare = (what: string, actual: unknown, expected: unknown): void => {
    if (JSON.stringify(actual) !== JSON.stringify(expected))
      found.push(`${what} ${JSON.stringify(actual)} in place of ${JSON.stringify(expected)}`);
  };
  compare('errors', errors, answer.errors);
  if (answer.message !== undefined) compare('message', message, answer.message);
  if (recording.task !== undefined) return found;
  const expected = answer.data ?? null;
  // Only the relevant rows of each list were recorded.
  const pairs = Array.isArray(expected)
    ? expected.map((row: Row) => [row, (data as Row[]).find((other) => nameOfRow(other) === nameOfRow(row))])
    : [[expected, data]];
  for (const [row, actualRow] of pairs) {
    const name = Array.isArray(expected) ? ` ${nameOfRow(row as Row)}` : '';
    found.push(...shapeDifferences(shapeOf(row), shapeOf(actualRow ?? null), `data${name}`));
    for (const key of comparedKeys)
      compare(
        `${key}${name}`,
        normalize((actualRow as Row | null)?.[key]),
        normalize((row as Row | null)?.[key]),
      );
  }
  return found.filter(
    (text) => !ignoredKeys.test(text) && !(recording.name.endsWith('-config') && /^data\.\w+: /.test(text)),
  );
}

type Row = Readonly<Record<string, unknown>>;

/** The fields whose values are compared, not only their types. */
const comparedKeys = [
  'status',
  'qmpstatus',
  'lock',
  'node',
  'ha',
  'hastate',
  'state',
  'crm_state',
  'request_state',
  'armed-state',
  'resource_mode',
  'running',
  'hasFeature',
  'parent',
  'notes',
  'protected',
  'subtype',
  'errors',
  'allowed_nodes',
  'allowed-nodes',
  'not_allowed_nodes',
  'not-allowed-nodes',
  'local_resources',
  'dependent-ha-resources',
  'blocking-resources',
  'comigrated-resources',
];

/** Ignored fields: a VM's metrics depend on its devices, and some configuration keys on how it was created. */
const ignoredKeys =
  /data\S*(?: \S+)?\.(?:agent|nics|blockstat|tags|pressure\w+|comment|failback|balloon\w*|\w+ \(.*)(?:\.\S+)?: /;

function nameOfRow(row: Row): string {
  if (row.upid !== undefined) return `${row.type} ${'endtime' in row ? 'ended' : 'running'}`;
  return maskVolatileParts(String(row.id ?? row.rule ?? row.volid ?? row.name ?? row.type ?? row.n));
}

/** Sorts lists of names and masks the times in texts. */
function normalize(value: unknown): unknown {
  if (typeof value === 'string') return value.replace(/\w{3} \w{3} +\d+ [\d:]{8} \d{4}/, '…');
  if (Array.isArray(value)) return value.map(normalize).sort();
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(
    Object.entries(value)
      .map(([key, inner]): [string, unknown] => [key, normalize(inner)])
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}
