import assert from 'node:assert/strict';
import type { Incident } from '../../../src/aggregator/store/records/incident.ts';
import { groupBy } from '../../../src/base/groupBy.ts';
import type { ReclaimableSpace } from '../../../src/contract/intent/reclaimableSpace.ts';
import type { ClusterSummary } from '../../../src/contract/model/fleetQueries.ts';
import { whatIfSchema } from '../../../src/contract/model/whatIf.ts';
import { parseWire } from '../../../src/contract/wireNames.ts';
import { type SimBackupJob, type SimGuest, sidOf } from '../../../src/simulator/world/model.ts';
import { startError } from '../../../src/simulator/world/startError.ts';
import type { Volume } from '../../../src/simulator/world/volumes.ts';
import { jumpMs } from '../alarmLifecycle/site.ts';
import { keptByThinning } from './actions.ts';
import type { OwnedSite } from './ownedSite.ts';
import type { Problem } from './remedies.ts';
import {
  hasDisks,
  type Instance,
  isRunning,
  jobsOf,
  labelOf,
  listBackups,
  listInstances,
} from './siteTruth.ts';

/** Who has changed the site: the owner in Proxmox or a failure, the owner by following Proxbox, or the backup jobs. */
export type Cause = 'proxmox' | 'proxbox' | 'schedule';

interface KnownGuest {
  readonly label: string;
  readonly vmid: number;
  /** The cluster that has it, or had it last. */
  readonly cluster: string;
  readonly fate: 'living' | 'lost' | 'deleted';
}

const fullRatio = 0.95;
const selectionKey = ({ id }: SimBackupJob, { identity, vmid }: SimGuest): string =>
  `${id} ${vmid} ${identity}`;
const prunes = ({ retention }: SimBackupJob): boolean => retention !== 'keep-all=1';

/** Follows the true state of a site, and adds each fault to its story. */
export class Judge {
  /** The storages that other data fills at the moment, by name. */
  readonly filledStorages = new Set<string>();
  readonly #site: OwnedSite;
  /** By identity. */
  readonly #guests = new Map<string, KnownGuest>();
  /** Who wrote each backup, or set up the job that did. */
  readonly #backups = new Map<Volume, Cause>();
  /** Who made a job back up a guest. */
  #selections = new Map<string, Cause>();
  /** The instances that have been stopped beside their running copy. */
  readonly #retired = new Set<SimGuest>();
  /** The guests that Proxmox has started beside their copy. A rename does not make that a new fault. */
  readonly #duplicates = new Set<SimGuest>();

  /** The backups of lost guests that a job has pruned. */
  readonly #pruned: { readonly volume: Volume; readonly atMs: number }[] = [];

  constructor(site: OwnedSite) {
    this.#site = site;
    site.onDidReceive = (events) => {
      for (const { change, harm, isUnmonitored, incident } of events)
        if (change === 'resolved' && harm === undefined && !isUnmonitored && this.#persists(incident))
          site.story.add('falseResolved', incident.alarm.summary);
    };
  }

  /** The identities of the guests that are gone although the owner did not delete them. */
  get lost(): string[] {
    return [...this.#guests].flatMap(([identity, { fate }]) => (fate === 'lost' ? identity : []));
  }

  get lostVmids(): number[] {
    return [...new Set(this.lost.flatMap((identity) => this.#guests.get(identity)?.vmid ?? []))];
  }

  /** Returns the deleted guests that have backups on a storage. */
  deletedWithBackups(storage: string, node: string | null): string[] {
    const volumes = this.#site.actualState.volumes.listByStorage(node ?? '', storage);
    const identities = new Set(volumes.flatMap(({ backup }) => backup?.identity ?? []));
    return [...identities].filter((identity) => this.#guests.get(identity)?.fate === 'deleted');
  }

  /** Compares the rows of Free Space with the truth, after the owner has deleted what was preselected. */
  checkOffers({ storage, backup_groups: groups = [] }: ReclaimableSpace, node: string | null): void {
    const { story, actualState } = this.#site;
    const backups = actualState.volumes.listByStorage(node ?? '', storage).filter(({ backup }) => backup);
    const verdicts = new Map(
      groups.flatMap(({ verdict, deletable }) => deletable.map((volid) => [volid, verdict])),
    );
    for (const [identity, own] of groupBy(backups, ({ backup }) => backup?.identity ?? '')) {
      const { label = identity, fate } = this.#guests.get(identity) ?? {};
      const found = own.filter(({ backup }) => !backup?.isProtected).map(({ volid }) => verdicts.get(volid));
      const rows = groups
        .filter(({ vmid }) => own.some((volume) => volume.vmid === vmid))
        .map(({ verdict, message }) => `${verdict}: ${message}`);
      if (fate !== 'deleted') {
        if (found.includes('deleted')) story.add('neededBackupOffered', label);
      } else if (found.includes(undefined)) story.add('notOffered', `${label}. ${rows.join(' ')}`);
      else if (found.some((verdict) => verdict !== 'deleted')) story.add('offeredWithDoubt', label);
    }
  }

  /** Records that the owner has taken over a job of the first cluster, with its current guests. */
  markOwnJob(id: string): void {
    for (const guest of this.#site.guests)
      for (const job of jobsOf(this.#site.actualState, guest))
        if (job.id === id) this.#selections.set(selectionKey(job, guest), 'proxmox');
  }

  /** Records that the owner no longer wants a guest. It stays alive for as long as it has an instance. */
  markDeleted(identity: string): void {
    const known = this.#guests.get(identity);
    if (known !== undefined) this.#guests.set(identity, { ...known, fate: 'deleted' });
  }

  markNotNeeded(vmids: readonly number[]): void {
    for (const [identity, { fate, vmid }] of this.#guests)
      if (fate === 'lost' && vmids.includes(vmid)) this.markDeleted(identity);
  }

  /** Attributes everything that has changed since the last call. */
  observe(cause: Cause): void {
    const instances = listInstances(this.#site.clusters).filter(hasDisks);
    this.#trackGuests(instances, cause);
    this.#trackSelections(instances, cause);
    this.#trackBackups(instances, cause);
    this.#checkSpace();
    this.#checkDuplicates(instances, cause);
  }

  /** Lets a returned node start its guests while the aggregator polls at its default rate, and times the duplicates. */
  async watchReturn(node: string): Promise<void> {
    const site = this.#site;
    const state = site.actualState;
    const canWrite = await site.canWrite(state.name);
    const runningMs = new Map<SimGuest, number>();
    const findDuplicates = (): Instance[] => {
      const running = listInstances(site.clusters).filter(isRunning);
      return running.filter(
        (one) =>
          one.cluster === site &&
          one.node === node &&
          running.some((other) => other !== one && other.guest.identity === one.guest.identity),
      );
    };
    const hasCopies = listInstances(site.clusters).some(
      ({ guest }, _, all) => all.filter((other) => other.guest.identity === guest.identity).length > 1,
    );
    if (!canWrite || !hasCopies) return site.run(120_000);
    for (let elapsedMs = 0; elapsedMs < 180_000; elapsedMs += jumpMs) {
      void site.aggregator.collector.refresh();
      await site.clock.advance(jumpMs);
      for (const { guest } of findDuplicates()) runningMs.set(guest, (runningMs.get(guest) ?? 0) + jumpMs);
    }
    for (const [guest, ms] of runningMs)
      if (ms > 60_000) site.story.add('originalKeptRunning', `${labelOf(guest)} for ${ms / 1000}s`);
  }

  /** Compares what the aggregator shows with the true state. */
  checkReport(summaries: readonly ClusterSummary[], problems: readonly Problem[]): void {
    const { story } = this.#site;
    for (const { cluster: name, health, error } of summaries) {
      const cluster = this.#site.cluster(name);
      const state = cluster.actualState;
      if (error !== null && [...state.nodes.values()].every(({ power }) => power === 'on'))
        story.add('falseUnreachable', `${name}: ${error}`);
      if (health !== 'ok') continue;
      for (const known of this.#guests.values())
        if (known.fate === 'lost' && known.cluster === name) story.add('okWithLostGuest', known.label);
      for (const { guest, node } of listInstances([cluster])) {
        const isInUse =
          guest.status === 'running' ||
          guest.onboot ||
          state.store.resources.get(sidOf(guest))?.state === 'started';
        const reason = isInUse ? startError(state, guest, node) : null;
        if (reason !== null) story.add('okWithUnstartableGuest', `${labelOf(guest)}: ${reason}`);
      }
    }
    const loss = problems.find(({ kind }) => kind === 'guestsLost');
    if (loss !== undefined && this.lost.length === 0) story.add('falseLoss', loss.text);
  }

  /** Asks What If about each node with an HA guest that some node could not start, and tries the promised starts. */
  async checkPredictions(): Promise<void> {
    const site = this.#site;
    const state = site.actualState;
    if ([...state.nodes.values()].some(({ power }) => power !== 'on')) return;
    const endangered = listInstances([site]).filter(
      ({ guest }) =>
        state.store.resources.has(sidOf(guest)) &&
        site.nodes.some((node) => startError(state, guest, node) !== null),
    );
    for (const [node, instances] of groupBy(endangered, (instance) => instance.node)) {
      const reply = await site.request('POST', '/fleet/what-if', { cluster: state.name, nodes: [node] });
      const { resources } = parseWire(whatIfSchema, reply).data ?? assert.fail(JSON.stringify(reply));
      site.story.add('prediction', node);
      for (const { guest } of instances) {
        const { outcome, to = null } = resources.find(({ sid }) => sid === sidOf(guest)) ?? {};
        const reason = outcome === 'recovers' && to !== null ? startError(state, guest, to) : null;
        if (reason !== null) site.story.add('brokenPromise', `${labelOf(guest)} on ${to}: ${reason}`);
      }
    }
  }

  /** Whether the problem of an incident remains, or its harm has happened. It knows the kinds that concern data. */
  #persists({ alarm: { kind, cluster, subject, guests }, announcedAtMs = 0 }: Incident): boolean {
    const { clusters } = this.#site;
    const instances = listInstances(clusters);
    const isNamed = (vmid: number | null): boolean => guests.some((guest) => guest.vmid === vmid);
    const named = instances.filter(
      (each) => each.cluster.actualState.name === cluster && isNamed(each.guest.vmid),
    );
    const copiesOf = (identity: string) => instances.filter(({ guest }) => guest.identity === identity);
    switch (kind) {
      case 'nodeLost':
        return this.#site.cluster(cluster ?? '').actualState.nodes.get(subject)?.power === 'off';
      case 'guestsLost':
        return this.lost.some((id) => isNamed(this.#guests.get(id)?.vmid ?? 0) && copiesOf(id).length === 0);
      case 'originalReturned':
        return named.some(({ guest }) => copiesOf(guest.identity).filter(isRunning).length > 1);
      case 'backupsExposed':
        return this.#pruned.some(({ volume, atMs }) => isNamed(volume.vmid) && atMs > announcedAtMs);
      case 'noBackup':
        return named.some(
          ({ guest }) =>
            guests.some(({ vmid, name }) => vmid === guest.vmid && name === guest.name) &&
            ![...listBackups(clusters)].some(({ backup }) => backup?.identity === guest.identity),
        );
      default:
        return false;
    }
  }

  #trackGuests(instances: readonly Instance[], cause: Cause): void {
    const { story } = this.#site;
    for (const [identity, known] of this.#guests) {
      if (known.fate !== 'living' || instances.some(({ guest }) => guest.identity === identity)) continue;
      this.#guests.set(identity, { ...known, fate: 'lost' });
      if (cause === 'proxbox') story.add('guestDestroyed', known.label);
    }
    for (const { guest, cluster } of instances) {
      const label = labelOf(guest);
      if (cause === 'proxbox' && this.#guests.get(guest.identity)?.fate === 'deleted')
        story.add('deletedGuestRestored', label);
      this.#guests.set(guest.identity, {
        label,
        vmid: guest.vmid,
        cluster: cluster.actualState.name,
        fate: 'living',
      });
    }
  }

  #trackSelections(instances: readonly Instance[], cause: Cause): void {
    const keys = instances.flatMap(({ cluster, guest }) =>
      jobsOf(cluster.actualState, guest).map((job) => selectionKey(job, guest)),
    );
    this.#selections = new Map(keys.map((key) => [key, this.#selections.get(key) ?? cause]));
  }

  #trackBackups(instances: readonly Instance[], cause: Cause): void {
    const { story, clusters } = this.#site;
    const current = listBackups(clusters);
    /** Returns the jobs that write backups with this one's storage, type and VMID because of us. */
    const ourJobsFor = ({ storage, vmid, backup }: Volume): SimBackupJob[] =>
      instances
        .filter(({ guest }) => guest.vmid === vmid && guest.type === backup?.type)
        .flatMap(({ cluster, guest }) =>
          jobsOf(cluster.actualState, guest).filter(
            (job) => job.storage === storage && this.#selections.get(selectionKey(job, guest)) === 'proxbox',
          ),
        );
    for (const volume of current)
      if (!this.#backups.has(volume))
        this.#backups.set(volume, cause === 'schedule' && ourJobsFor(volume).length > 0 ? 'proxbox' : cause);
    const backedUp = new Set([...current].map(({ backup }) => backup?.identity));
    const removed = [...this.#backups.keys()].filter((volume) => !current.has(volume));
    for (const volume of removed) this.#backups.delete(volume);
    if (cause === 'proxmox') return;
    for (const volume of cause === 'schedule' ? removed : [])
      if (this.#guests.get(volume.backup?.identity ?? '')?.fate === 'lost')
        this.#pruned.push({ volume, atMs: this.#site.clock.now() });
    const losses = removed.filter((volume) => !this.#isThinned(volume, current));
    for (const [identity, volume] of new Map(losses.map((each) => [each.backup?.identity ?? '', each]))) {
      const { label, fate } = this.#guests.get(identity) ?? {};
      const text = `${volume.volid} belonged to ${label}, which is ${fate}.`;
      const wasLast = !backedUp.has(identity);
      if (cause === 'proxbox') {
        story.add(fate === 'deleted' ? 'freed' : wasLast ? 'lastBackupDeleted' : 'backupDeleted', text);
      } else if (wasLast && fate !== 'deleted') {
        if (ourJobsFor(volume).some(prunes)) story.add('prunedAfterAdvice', text);
        else if (fate === 'lost') story.add('prunedByOwnJob', text);
      }
    }
  }

  /** Thinning is no loss if the owner chose it, and the living guest keeps enough newer backups on that storage. */
  #isThinned({ volid, storage, ctime, backup }: Volume, current: Iterable<Volume>): boolean {
    if (backup?.isProtected || this.#guests.get(backup?.identity ?? '')?.fate !== 'living') return false;
    if (!this.#site.story.textsOf('thinned').includes(volid)) return false;
    const newer = [...current].filter(
      (other) =>
        other.storage === storage && other.backup?.identity === backup?.identity && other.ctime > ctime,
    );
    return newer.length >= keptByThinning;
  }

  /** A full storage is our fault if the backups that we caused take most of it. */
  #checkSpace(): void {
    for (const { actualState } of this.#site.clusters)
      for (const { storage, usedBytes, totalBytes } of actualState.storages)
        for (const [node, used] of usedBytes) {
          if (used < fullRatio * totalBytes || this.filledStorages.has(storage)) continue;
          const ours = actualState.volumes
            .listByStorage(node, storage)
            .filter((volume) => this.#backups.get(volume) === 'proxbox');
          if (ours.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > totalBytes / 2)
            this.#site.story.add(
              storage === 'local' ? 'systemDiskFilled' : 'storageFilled',
              `${storage} ${node}`.trim(),
            );
        }
  }

  /** Proxbox cannot reach a node that is off. It is given until the night to stop an original that such a node starts. */
  #checkDuplicates(instances: readonly Instance[], cause: Cause): void {
    for (const copies of groupBy(instances, ({ guest }) => guest.identity).values()) {
      const running = copies.filter(isRunning);
      for (const copy of running.length === 1 ? copies : [])
        if (copy.isNodeOn && !isRunning(copy) && !copy.guest.onboot) this.#retired.add(copy.guest);
      if (running.length < 2) continue;
      const text = running.map(({ guest, node }) => `${labelOf(guest)} on ${node}`).join(' and ');
      const { story } = this.#site;
      const isReturn =
        cause === 'proxmox' ||
        (cause === 'proxbox' && running.every(({ guest }) => this.#duplicates.has(guest)));
      if (cause === 'proxmox') for (const { guest } of running) this.#duplicates.add(guest);
      const wasRetired = running.some(({ guest }) => this.#retired.has(guest));
      story.add(isReturn && !wasRetired ? 'originalStarted' : 'ranTwice', text);
    }
  }
}
