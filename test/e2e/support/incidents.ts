import assert from 'node:assert/strict';
import { createAuthority, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import type { Workbench } from './workbench.ts';

/** Does something to the simulated cluster prod. */
type Step = (simulator: Simulator, workbench: Workbench) => unknown;

/** Something that fails, what of it has to be readable without a click, and how it is made good. */
export interface Incident {
  readonly title: string;
  readonly begin: Step;
  /** In the status bar and the row of the cluster. */
  readonly news: RegExp;
  /** What has failed or since when, and what it costs, however they are worded. The bare state of a row in a list is none of it. */
  readonly facts: readonly RegExp[];
  /** Above the tree. */
  readonly meaning: RegExp;
  readonly end: Step;
}

const prod = ({ world }: Simulator) => world.cluster('prod').world;

const both =
  (...steps: Step[]): Step =>
  async (...on) => {
    for (const step of steps) await step(...on);
  };

const power =
  (on: boolean, ...nodes: readonly string[]): Step =>
  ({ world }) =>
    world.command('prod', (behaviour, nowMs) => {
      for (const node of nodes) behaviour.setNodePower(node, on, nowMs);
    });

const isolate =
  (isolated: boolean, ...nodes: readonly string[]): Step =>
  ({ world }) =>
    world.command('prod', (behaviour, nowMs) => {
      for (const node of nodes) behaviour.setNodeIsolated(node, isolated, nowMs);
    });

const reach =
  (isUp: boolean): Step =>
  async (simulator) => {
    simulator.faults.get('prod')?.set({ kind: isUp ? 'none' : 'down' });
    await simulator.updateListeners();
  };

/** Sets the run state of db-01. */
export const database =
  (status: string): Step =>
  (simulator) =>
    Object.assign(prod(simulator).guests.get(1010) ?? {}, { status });

const fill =
  (share: number): Step =>
  (simulator) => {
    const storage = prod(simulator).storages.find((one) => one.storage === 'ceph-vm');
    assert.ok(storage);
    for (const place of storage.usedBytes.keys())
      storage.usedBytes.set(place, Math.round(storage.totalBytes * share));
  };

/** A guest is started as well: where something has moved, tasks are read sooner than after half a minute. */
const backUp =
  (status: string, line: (vmid: number) => string): Step =>
  (simulator) => {
    const { tasks, guests, store } = prod(simulator);
    const task = tasks.start('px-02', 'vzdump', '', simulator.world.nowMs);
    const own = [...guests.values()].filter(({ vmid }) => store.guestNodes.get(vmid) === 'px-02');
    task.log.push(...own.slice(0, 2).map(({ vmid }) => line(vmid)));
    tasks.finish(task, simulator.world.nowMs + 1_000, status);
    const off = [...guests.values()].find((guest) => guest.status === 'stopped' && !guest.template);
    assert.ok(off);
    off.status = 'running';
  };

/** Nodes report certificates that are good for so many more days. They are read now and then, and when somebody refreshes. */
const certify =
  (leftDays: number): Step =>
  async (simulator, workbench) => {
    const node = prod(simulator).nodes.get('px-02');
    assert.ok(node);
    node.certificate = (
      await createNodeCertificate(await createAuthority('renewed'), node.name, [], leftDays)
    ).cert;
    await workbench.runCommand('Proxbox: Refresh');
  };

/** What prod has all the time. */
export const standingIncident: Incident = {
  title: 'a rule cannot be held',
  begin: both(),
  news: /rule "lonely" infeasible · HA places erp-report without it/,
  facts: [/lonely"?\s+(is )?infeasible(?!, not applied)/g, /places erp-report without it/g],
  meaning:
    /rule "lonely": HA ignores this rule .* Affected: erp-report\. Also: Frankfurt: key not readable · its clusters are not watched/,
  end: both(),
};

/** In an order in which each finds the cluster well enough. */
export const incidents: readonly Incident[] = [
  {
    title: 'a certificate has expired',
    begin: certify(-0.5),
    news: /certificate of px-02 expired 12 h ago · clients refuse it/,
    facts: [/expired/g, /clients refuse it/g],
    meaning: /certificate of px-02: Guests keep running\./,
    end: certify(700),
  },
  {
    title: 'a guest is paused by an I/O error',
    begin: database('io-error'),
    news: /db-01 paused by a storage error .*· 1 guest down/,
    facts: [/(storage error|paused) <?\d/g, /1 guest down(?! if)/g],
    meaning: /db-01: A disk .* Its disks are on ceph-vm/,
    end: database('running'),
  },
  {
    title: 'a storage is full',
    begin: fill(1),
    news: /storage ceph-vm 100 % full · \d+ guests about to stop/,
    facts: [/ceph-vm\W+100 % full/g, /guests about to stop/g],
    meaning: /storage ceph-vm: With nothing free.* \d+ running guests have disks on it/,
    end: fill(0.5),
  },
  {
    title: 'a backup failed',
    begin: backUp('job errors', (vmid) => `ERROR: Backup of VM ${vmid} failed - VM is locked (snapshot)`),
    news: /backup on px-02 failed · 2 guests not backed up/,
    facts: [/px-02 failed/g, /not backed up/g],
    meaning: /VM is locked.* Affected: \S+, \S+\.$/,
    end: backUp('OK', (vmid) => `INFO: Finished Backup of VM ${vmid} (00:00:09)`),
  },
  {
    title: 'HA is disarmed',
    begin: ({ world }) => world.command('prod', (behaviour, nowMs) => behaviour.disarm('freeze', nowMs)),
    news: /HA disarm(ing|ed).* · no failover for \d+ guests/,
    facts: [/disarm(ing|ed)( \(\w+\))? <?\d/g, /no failover for/g],
    meaning: /Guests keep running\. .* HA does not restart it/,
    end: ({ world }) => world.command('prod', (behaviour, nowMs) => behaviour.arm(nowMs)),
  },
  {
    title: 'the cluster cannot be reached',
    begin: reach(false),
    news: /prod: no answer <?\d[^·]+ · state of \d+ guests unknown/,
    facts: [/no answer (<?\d|since)|stale \d/g, /guests unknown/g],
    meaning: /All 5 addresses fail; whether guests run is not known/,
    end: reach(true),
  },
  {
    title: 'a node is dead',
    begin: power(false, 'px-04'),
    news: /^px-04 lost <?\d[^·]+ · \d+ guests? down/,
    facts: [/px-04\s+(lost|being fenced)( at least)? <?\d/g, /\d+ guests? down(?! if)|without HA on it/g],
    meaning: /px-04: \d+ guests .* without HA stays? down \(ci-runner-1/,
    end: power(true, 'px-04'),
  },
  {
    title: 'a guest cannot be recovered',
    begin: power(false, 'px-05'),
    news: /^px-05 lost <?\d[^·]+ · \d+ guests? down/,
    facts: [/px-05\s+(lost|being fenced)( at least)? <?\d/g, /\d+ guests? down(?! if)|without HA on it/g],
    meaning: /render-gpu cannot.*: rule gpu allows only px-05/,
    end: power(true, 'px-05'),
  },
  {
    title: 'a node is dead and a storage full at once',
    begin: both(fill(1), power(false, 'px-03')),
    news: /^px-03 lost <?\d[^·]+ · \d+ guests? down/,
    facts: [/px-03\s+(lost|being fenced)( at least)? <?\d/g, /\d+ guests? down(?! if)|without HA on it/g],
    meaning: /px-03: \d+ guests .* Also: .*storage ceph-vm 100 % full/,
    end: both(fill(0.5), power(true, 'px-03')),
  },
  {
    title: 'two sites are cut from each other',
    begin: isolate(true, 'px-04', 'px-05'),
    news: /prod: network split.* · \d+ guests? cut off/,
    facts: [/network split/g, /guests? cut off/g],
    meaning: /px-04, px-05 are up without quorum.* guests? .*(restart|elsewhere)/,
    end: isolate(false, 'px-04', 'px-05'),
  },
  {
    title: 'quorum is lost',
    begin: power(false, 'px-03', 'px-04', 'px-05'),
    news: /prod: no quorum \d\/5.* · \d+ guests at risk/,
    facts: [/no quorum \d/g, /guests at risk/g],
    meaning: /Out of sight: .*px-05, with \d+ guests that may be down already/,
    end: power(true, 'px-03', 'px-04', 'px-05'),
  },
];

const readableText = `(() => {
  const label = document.querySelector('.statusbar-item[id*="proxbox.quorum"] .statusbar-item-label');
  if (label === null) return '';
  const edge = Math.min(label.getBoundingClientRect().right, window.innerWidth);
  const texts = document.createTreeWalker(label, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  let read = '';
  while (texts.nextNode()) {
    const node = texts.currentNode;
    for (let at = 0; at < node.data.length; at += 1) {
      range.setStart(node, at);
      range.setEnd(node, at + 1);
      if (range.getBoundingClientRect().right > edge + 1) return read.trim();
      read += node.data[at];
    }
  }
  return read.trim();
})()`;

/** As much of the status bar item as can be read: the editor cuts long ones. */
export async function readableStatus({ page }: Workbench): Promise<string> {
  return (await page.evaluate(readableText)) as string;
}
