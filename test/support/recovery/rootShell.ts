import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { moveConfiguration } from '../../../src/simulator/world/disasters.ts';
import type { Site } from '../alarmLifecycle/site.ts';

/** Pastes a recovery's block into a real shell, with a folder in place of `/etc/pve`. It opens no connection. */

export interface StandInNode {
  readonly name: string;
  readonly isOnline: boolean;
  /** Its address in the member list, which is absent after a restart of the cluster file system. */
  readonly ip?: string | undefined;
  readonly ring: string;
  /** When its LRM last wrote its status. */
  readonly lastSeenSeconds: number;
}

export interface StandInCluster {
  readonly name: string;
  readonly isQuorate: boolean;
  readonly nodes: readonly StandInNode[];
  /** The contents of files below `nodes`, such as `pve1/lxc/100.conf`. */
  readonly configs: Readonly<Record<string, string>>;
  /** The addresses at which port 8006 accepts a connection. */
  readonly responding: readonly string[];
  /** What any other attempt reports. Default: that there is no route. */
  readonly connectError?: string;
}

export interface PasteResult {
  readonly status: number;
  readonly output: string;
  readonly configs: Record<string, string>;
}

/** The format is that of pmxcfs. */
function membersOf({ name, isQuorate, nodes }: StandInCluster): string {
  const rows = nodes.map(
    ({ name, isOnline, ip }, index) =>
      `  "${name}": { "id": ${index + 1}, "online": ${Number(isOnline)}${ip ? `, "ip": "${ip}"` : ''}}`,
  );
  const cluster = `"name": "${name}", "version": 3, "nodes": ${nodes.length}, "quorate": ${Number(isQuorate)} `;
  return `{\n"nodename": "x",\n"version": 7,\n"cluster": { ${cluster}},\n"nodelist": {\n${rows.join(',\n')}\n  }\n}\n`;
}

/** Throws if the block ends the shell that it is pasted into. */
export function paste(commands: readonly string[], cluster: StandInCluster): PasteResult {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-pve-'));
  const write = (file: string, text: string): void => {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text, { mode: 0o700 });
  };
  try {
    write('.members', membersOf(cluster));
    const sections = cluster.nodes.map(
      ({ name, ring }) => `  node {\n    name: ${name}\n    quorum_votes: 1\n    ring0_addr: ${ring}\n  }\n`,
    );
    write('corosync.conf', `nodelist {\n${sections.join('')}}\n`);
    for (const { name, lastSeenSeconds } of cluster.nodes) {
      write(`nodes/${name}/lrm_status`, '{}');
      utimesSync(path.join(folder, `nodes/${name}/lrm_status`), lastSeenSeconds, lastSeenSeconds);
      for (const kind of ['lxc', 'qemu-server']) mkdirSync(path.join(folder, 'nodes', name, kind));
    }
    for (const [file, text] of Object.entries(cluster.configs)) write(`nodes/${file}`, text);
    write('responding', `${cluster.responding.join('\n')}\n`);
    write(
      'bin/timeout',
      `#!/bin/sh\ngrep -qxF -e "$5" '${folder}/responding' && exit\necho '${cluster.connectError ?? 'No route to host'}' >&2\nexit 1\n`,
    );
    const lines = commands.map((line) => (line === 'pve=/etc/pve' ? `pve='${folder}'` : line));
    if (lines.some((line) => line.includes('/etc/pve'))) throw new Error('The block names /etc/pve twice');
    const { stdout } = spawnSync('bash', [], {
      input: `exec 2>&1\n${lines.join('\n')}\necho "status $?"\n`,
      cwd: folder,
      env: { PATH: `${folder}/bin:${process.env.PATH}` },
      encoding: 'utf8',
    });
    const [, output, status] = /^(.*)status (\d+)\n$/s.exec(stdout) ?? [];
    if (output === undefined) throw new Error(`The block closed the shell: ${stdout}`);
    const nodes = path.join(folder, 'nodes');
    const files = readdirSync(nodes, { recursive: true, encoding: 'utf8' }).filter((file) =>
      file.endsWith('.conf'),
    );
    const configs = Object.fromEntries(
      files.map((file) => [file, readFileSync(path.join(nodes, file), 'utf8')]),
    );
    return { status: Number(status), output, configs };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Pastes a block on a simulated cluster, and applies its changes. */
export function pasteOn({ actualState: world, clock }: Site, commands: readonly string[]): PasteResult {
  const nodes = [...world.nodes.values()];
  const result = paste(commands, {
    name: world.name,
    isQuorate: world.quorate,
    nodes: nodes.map(({ name, member, ip }) => ({
      name,
      isOnline: member,
      ip,
      ring: ip,
      lastSeenSeconds: member ? clock.now() / 1000 : 0,
    })),
    configs: Object.fromEntries(
      [...world.guests.values()].map(({ vmid, type, config }) => [
        `${world.store.guestNodes.get(vmid)}/${type === 'lxc' ? type : 'qemu-server'}/${vmid}.conf`,
        [...config].map(([key, value]) => `${key}: ${value}\n`).join(''),
      ]),
    ),
    responding: nodes.flatMap(({ power, ip }) => (power === 'on' ? ip : [])),
  });
  for (const [file, text] of Object.entries(result.configs)) {
    const [node = '', , name = ''] = file.split('/');
    const vmid = Number.parseInt(name, 10);
    if (world.store.guestNodes.get(vmid) !== node) moveConfiguration(world, vmid, node);
    const guest = world.guests.get(vmid);
    if (guest?.config.has('onboot') && !/^onboot:/m.test(text)) {
      guest.config.delete('onboot');
      guest.onboot = false;
    }
  }
  return result;
}
