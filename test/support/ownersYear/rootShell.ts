import { delay } from '../../../src/base/clock.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { orNull } from '../../../src/http/orNull.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { sendDestroy } from '../../../src/pve/pveClient.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import { type Options, parseCommand } from '../parseCommand.ts';
import { Pveum } from '../pveum.ts';

type Command = (args: string[], options: Options, node: string) => unknown;

export type ShellResult =
  | { readonly status: 'done' | 'uninterpreted' }
  | { readonly status: 'failed'; readonly error: string };

/** Runs the commands that Proxbox prints for `root` on a simulated cluster. A new shell has a new installation's roles. */
export class RootShell {
  readonly #cluster: SimulatedCluster;
  readonly #pveum = new Pveum();
  readonly #commands: Readonly<Record<string, Command>>;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    const api = cluster.operatorApi;
    this.#commands = {
      pveum: (words, options) => {
        this.#pveum.run(words, options, cluster.actualState.release.name);
        cluster.setPermissions(this.#pveum.permissionsOf(cluster.tokenId));
      },
      'pvesh create': ([path = ''], options) => api.write('POST', path, options),
      'pvesh set': ([path = ''], options) => api.write('PUT', path, options),
      'qm set': ([vmid], options, node) => api.write('PUT', `/nodes/${node}/qemu/${vmid}/config`, options),
      'pct set': ([vmid], options, node) => api.write('PUT', `/nodes/${node}/lxc/${vmid}/config`, options),
      'pvesm free': ([volid = ''], _options, node) =>
        api[sendDestroy](
          `/nodes/${node}/storage/${volid.split(':')[0]}/content/${encodeURIComponent(volid)}`,
        ),
      'pvesh delete': ([path = '']) => api[sendDestroy](path),
      'sed -i 1,/^\\[/{/^onboot:/d}': (files) => this.#removeOnboot(files),
      'systemctl reset-failed': () => undefined,
    };
  }

  /** Whether the aggregator's token has a privilege on any path. */
  hasGranted(privilege: string): boolean {
    return this.#pveum
      .permissionsOf(this.#cluster.tokenId)
      .some(({ privileges }) => privileges.includes(privilege));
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
      if (entry === undefined || (words[0] === 'pveum' && !Pveum.knows(words.slice(1))))
        return { status: 'uninterpreted' };
      const [name, command] = entry;
      steps.push(() => command(words.slice(name.split(' ').length), options, node));
    }
    try {
      let reply: unknown;
      for (const step of steps) {
        await this.#waitForTask(reply);
        reply = await step();
      }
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

  /** In a shell, Proxmox runs a task in the foreground, so the next command follows its end. */
  async #waitForTask(reply: unknown): Promise<void> {
    if (typeof reply !== 'string' || !reply.startsWith('UPID:')) return;
    const { operatorApi, clock } = this.#cluster;
    const task = { node: reply.split(':')[1] ?? '', upid: reply };
    while ((await pveApi.taskStatus.read(operatorApi, task)).status === 'running') await delay(clock, 1_000);
  }

  async #waitUntilGone(path: string): Promise<void> {
    const { operatorApi, clock } = this.#cluster;
    while ((await orNull(operatorApi.get(path))) !== null) await delay(clock, 5_000);
  }
}
