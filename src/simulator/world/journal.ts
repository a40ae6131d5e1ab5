import type { JournalEntry, SimCluster, SimGuest, SimNode } from './model.ts';

/** The entries of a simulated node's journal that cannot be derived from its tasks, and its earlier boots. */

const maxEntries = 50_000;
const maxBoots = 20;

/** Appends entries to a node's journal. */
export function writeJournal(node: SimNode, entries: readonly JournalEntry[]): void {
  node.journal = [...(node.journal ?? []), ...entries].slice(-maxEntries);
}

/** Records the end of a running node's boot. A power cut leaves no entry. */
export function endBoot(node: SimNode, cause: 'power' | 'shutdown' | 'watchdog', atMs: number): void {
  if (node.power !== 'on') return;
  const entries = {
    power: [],
    shutdown: [
      { atMs, text: 'systemd-shutdown[1]: Sending SIGTERM to remaining processes...' },
      { atMs, text: 'systemd-journald[412]: Journal stopped' },
    ],
    // As recorded on Proxmox VE 9.2. The program writes to standard error, so its lines have the default priority.
    watchdog: [
      { atMs: atMs - 20_000, text: 'watchdog-mux[157]: client (PID 283) watchdog is about to expire' },
      {
        atMs: atMs - 10_000,
        text: 'watchdog-mux[157]: client (PID 283) watchdog expired - disable watchdog updates',
      },
      { atMs: atMs - 9_000, text: 'watchdog-mux[157]: exit watchdog-mux with active connections' },
      { atMs: atMs - 9_000, text: 'systemd[1]: watchdog-mux.service: Deactivated successfully.' },
    ],
  };
  writeJournal(node, entries[cause]);
  const boot = { bootedAtMs: node.bootedAtMs, endedAtMs: atMs, kernel: node.packages.runningKernel };
  node.pastBoots = [...(node.pastBoots ?? []), boot].slice(-maxBoots);
}

/** Writes what the kernel and systemd log when a VM's process is killed because the node is out of memory. */
export function logOutOfMemoryKill(
  { nodes, store }: SimCluster,
  { vmid, pid, memoryBytes }: SimGuest,
  atMs: number,
): void {
  const node = nodes.get(store.guestNodes.get(vmid) ?? '');
  if (node === undefined) return;
  const kib = Math.round(memoryBytes / 1024);
  writeJournal(node, [
    {
      atMs,
      priority: 4,
      text: 'kernel: kvm invoked oom-killer: gfp_mask=0x140cca, order=0, oom_score_adj=0',
    },
    {
      atMs,
      text: `kernel: oom-kill:constraint=CONSTRAINT_NONE,global_oom,task_memcg=/qemu.slice/${vmid}.scope,task=kvm,pid=${pid},uid=0`,
    },
    { atMs, priority: 3, text: `kernel: Out of memory: Killed process ${pid} (kvm) anon-rss:${kib}kB` },
    { atMs, priority: 4, text: `systemd[1]: ${vmid}.scope: Failed with result 'oom-kill'.` },
  ]);
}
