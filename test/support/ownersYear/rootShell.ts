import { delay } from '../../../src/base/clock.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { orNull } from '../../../src/http/orNull.ts';
import { sendDestroy } from '../../../src/pve/pveClient.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';

type Options = Record<string, string>;
type Command = (args: string[], options: Options, node: string) => unknown;

export type ShellResult =
  | { readonly status: 'done' | 'uninterpreted' }
  | { readonly status: 'failed'; readonly error: string };

/** Splits a simple command into words and `--name value` pairs. Returns `null` for other syntax, or a placeholder. */
export function parseCommand(line: string): { words: string[]; options: Options } | null {
  const parts = line.replace(/ 2>\/dev\/null(?: \|\| echo '[^']*')?$/, '').match(/'[^']*'|\S+/g) ?? [];
  if (parts.some((part) => !part.startsWith("'") && /[|;&<>$`'"]|^(?:--)?[A-Z]{3,}(?:$|,)/.test(part)))
    return null;
  const rest = parts.map((part) => part.replace(/^'|'$/g, ''));
  const words: string[] = [];
  const options: Options = {};
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('--')) words.push(word);
    else options[word.slice(2)] = rest[0]?.startsWith('--') ? '1' : (rest.shift() ?? '1');
  }
  return { words, options };
}

/** Runs the commands that Proxbox prints for `root` on a simulated cluster. A new shell has a new installation's roles. */
export class RootShell {
  readonly #cluster: SimulatedCluster;
  readonly #roles = new Map<string, Set<string>>();
  readonly #acl: { readonly path: string; readonly role: string }[] = [];
  readonly #commands: Readonly<Record<string, Command>>;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    const api = cluster.operatorApi;
    this.#commands = {
      'pveum role add': ([name = '']) => this.#roles.set(name, this.#roles.get(name) ?? new Set()),
      'pveum role modify': ([name = ''], options) => this.#modifyRole(name, options),
      'pveum user add': () => this.#applyAcl(),
      'pveum user token add': () => this.#applyAcl(),
      'pveum acl modify': ([path = ''], options) => this.#modifyAcl(path, options),
      'pvesh create': ([path = ''], options) => api.write('POST', path, options),
      'pvesh set': ([path = ''], options) => api.write('PUT', path, options),
      'qm set': ([vmid], options, node) => api.write('PUT', `/nodes/${node}/qemu/${vmid}/config`, options),
      'pct set': ([vmid], options, node) => api.write('PUT', `/nodes/${node}/lxc/${vmid}/config`, options),
      'pvesm free': ([volid = ''], _options, node) =>
        api[sendDestroy](
          `/nodes/${node}/storage/${volid.split(':')[0]}/content/${encodeURIComponent(volid)}`,
        ),
      'pvesh delete': ([path = '']) => api[sendDestroy](path),
      'sed -i /^onboot:/d': (files) => this.#removeOnboot(files),
      'systemctl reset-failed': () => undefined,
    };
  }

  /** Whether the aggregator's token has a privilege on any path. */
  hasGranted(privilege: string): boolean {
    return this.#acl.some(({ role }) => this.#roles.get(role)?.has(privilege));
  }

  /** Runs a block up to its first error. If any command is unknown, none runs. */
  async run(block: string, node: string): Promise<ShellResult> {
    const steps: (() => unknown)[] = [];
    for (const line of block.trim().split(/\n| && /)) {
      const awaited = /^while pvesh get (\S+) >\/dev\/null 2>&1; do sleep 5; done$/.exec(line)?.[1];
      if (awaited !== undefined) {
        steps.push(() => this.#waitUntilGone(awaited));
        continue;
      }
      const { words = [], options = {} } = parseCommand(line) ?? {};
      const entry = Object.entries(this.#commands).find(([name]) =>
        `${words.join(' ')} `.startsWith(`${name} `),
      );
      if (entry === undefined) return { status: 'uninterpreted' };
      const [name, command] = entry;
      steps.push(() => command(words.slice(name.split(' ').length), options, node));
    }
    try {
      for (const step of steps) await step();
      return { status: 'done' };
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      return { status: 'failed', error: error.message };
    }
  }

  #removeOnboot(files: readonly string[]): void {
    for (const node of this.#cluster.nodes)
      for (const guest of this.#cluster.guestsOn(node)) {
        const folder = guest.type === 'lxc' ? 'lxc' : 'qemu-server';
        if (!files.includes(`/etc/pve/nodes/${node}/${folder}/${guest.vmid}.conf`)) continue;
        guest.config.delete('onboot');
        guest.onboot = false;
      }
  }

  async #waitUntilGone(path: string): Promise<void> {
    const { operatorApi, clock } = this.#cluster;
    while ((await orNull(operatorApi.get(path))) !== null) await delay(clock, 5_000);
  }

  /** Proxmox VE 8 rejects the whole command if it names a privilege of version 9. */
  #modifyRole(name: string, { privs = '', append }: Options): void {
    const role = this.#roles.get(name);
    const isVersion8 = this.#cluster.actualState.release.name.startsWith('8');
    if (role === undefined || (isVersion8 && /VM\.(?:GuestAgent|Replicate)/.test(privs))) return;
    if (append !== '1') role.clear();
    for (const privilege of privs.split(',')) role.add(privilege);
    this.#applyAcl();
  }

  /** A token has only the privileges that its user has too. */
  #modifyAcl(path: string, { users, tokens = '', roles = '' }: Options): void {
    const { tokenId } = this.#cluster;
    if (!tokens.split(',').includes(tokenId) || !tokenId.startsWith(`${users}!`)) return;
    this.#acl.push(...roles.split(',').map((role) => ({ path, role })));
    this.#applyAcl();
  }

  #applyAcl(): void {
    const entries = this.#acl.map(({ path, role }) => ({
      path,
      privileges: [...(this.#roles.get(role) ?? [])],
    }));
    this.#cluster.setPermissions(entries.filter(({ privileges }) => privileges.length > 0));
  }
}
