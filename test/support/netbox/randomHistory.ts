import assert from 'node:assert/strict';
import type { NetBoxPlan } from '../../../src/netbox/reconcile/plan.ts';
import type { FleetSource, GuestNic } from '../../../src/netbox/source.ts';
import { assignedToInterface, mergeFleets, paths, putNamed, writtenValue } from './existingData.ts';
import { fleetOf, macOf, type UpdateOptions, update } from './netboxFleet.ts';
import type { Row } from './netboxRow.ts';
import type { NetBoxUnderTest } from './netboxUnderTest.ts';

/** A randomized test of the NetBox sync against a model of Proxmox. */

/** A guest in the model of Proxmox. */
interface Guest {
  /** Never reused. The UUID and the MAC addresses are derived from it. */
  readonly serial: number;
  readonly kind: 'qemu' | 'lxc';
  cluster: string;
  vmid: number;
  node: number;
  name: string;
  notes: string | null;
  tags: string[];
  diskGib: number[];
  /** The addresses of each interface, or `null` while the guest agent is not responding. */
  nics: (string[] | null)[];
  /** ID of its VM in NetBox, once there is one. */
  vm: number | null;
  /** Whether its VM was created manually and can be identified only by its name and cluster. */
  awaitsAdoption: boolean;
}

/** A value that a user entered. */
interface Entry {
  readonly path: string;
  readonly id: number;
  readonly field: string;
  readonly value: unknown;
  /** The VM whose deletion also deletes this value, or `null` if the value must outlive every VM. */
  readonly vm: number | null;
}

const clusters = ['north', 'south'];
const vmids = [100, 101, 102, 103];

/**
 * One random history of manual edits in NetBox, changes in Proxmox and syncs. After every sync it asserts that no manual value was
 * lost, that every guest has kept one VM of its own, and that a second run writes nothing.
 */
export class RandomHistory {
  /** The steps so far, for failure messages. */
  readonly log: string[] = [];
  readonly counts = { syncs: 0, manualValues: 0, possibleMatches: 0, deletions: 0 };
  readonly #netbox: NetBoxUnderTest;
  readonly #random: () => number;
  readonly #options: UpdateOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #knownVms = new Set<number>();
  #guests: Guest[] = [];
  #serial = 0;

  constructor(netbox: NetBoxUnderTest, random: () => number) {
    this.#netbox = netbox;
    this.#random = random;
    this.#options =
      random() < 0.5
        ? {}
        : { overwrite: { vm_description: false, ip_status: false, ip_address_dns_name: false } };
  }

  async run(rounds: number): Promise<void> {
    for (const cluster of [...clusters, ...clusters]) this.#create(cluster);
    await this.#sync();
    for (let round = 0; round < rounds; round += 1) {
      for (let step = 0; step < 5; step += 1) await this.#editNetBox();
      for (let step = 0; step < 5; step += 1) await this.#changeProxmox();
      await this.#sync();
    }
  }

  #pick<T>(list: readonly T[]): T | undefined {
    return list[Math.floor(this.#random() * list.length)];
  }

  #next(): number {
    this.#serial += 1;
    return this.#serial;
  }

  /** The pool is small, so that addresses pass between guests and collide with reserved ones. */
  #address(): string {
    return `10.1.0.${1 + Math.floor(this.#random() * 12)}/24`;
  }

  #freeVmid(cluster: string): number | undefined {
    return vmids.find(
      (vmid) => !this.#guests.some((guest) => guest.cluster === cluster && guest.vmid === vmid),
    );
  }

  #create(cluster: string): Guest | undefined {
    const vmid = this.#freeVmid(cluster);
    if (vmid === undefined) return undefined;
    const serial = this.#next();
    const guest: Guest = {
      serial,
      kind: this.#random() < 0.6 ? 'qemu' : 'lxc',
      cluster,
      vmid,
      node: 1,
      name: `guest${serial}`,
      notes: this.#random() < 0.5 ? null : 'Title\nmore notes',
      tags: [],
      diskGib: [8, 16],
      nics: [[this.#address(), `2001:db8::${serial}/64`], [`10.2.0.${serial}/24`]],
      vm: null,
      awaitsAdoption: false,
    };
    this.#guests.push(guest);
    return guest;
  }

  async #changeProxmox(): Promise<void> {
    const guest = this.#pick(this.#guests.filter(({ awaitsAdoption }) => !awaitsAdoption));
    const cluster = this.#pick(clusters) ?? '';
    if (guest === undefined) return void this.#create(cluster);
    const destroy = (): void => {
      this.#guests = this.#guests.filter((other) => other !== guest);
    };
    const changes: Record<string, () => unknown> = {
      destroy,
      create: () => this.#create(cluster),
      reuseVmid: () => [destroy(), this.#create(guest.cluster)],
      createAfterManualEntry: () => this.#createManualVm(this.#create(cluster)),
      move: () =>
        Object.assign(
          guest,
          this.#freeVmid(cluster) === undefined ? {} : { vmid: this.#freeVmid(cluster), cluster },
        ),
      migrate: () => Object.assign(guest, { node: 3 - guest.node }),
      rename: () => Object.assign(guest, { name: `guest${this.#next()}` }),
      notes: () =>
        Object.assign(guest, { notes: this.#pick([null, 'One line', `Title\nversion ${this.#next()}`]) }),
      tags: () => Object.assign(guest, { tags: this.#pick([[], ['billing'], ['web']]) }),
      disks: () => Object.assign(guest, { diskGib: this.#pick([[8], [12, 16], [8, 16, 4]]) }),
      dropInterface: () => Object.assign(guest, { nics: guest.nics.slice(0, 1) }),
      newAddress: () => guest.nics.splice(0, 1, [this.#address()]),
      agentGap: () =>
        guest.nics.splice(0, 1, this.#pick([null, [], [`2001:db8::${guest.serial}/64`]]) ?? null),
    };
    const [name, change] = this.#pick(Object.entries(changes)) ?? assert.fail();
    this.log.push(`${name} ${guest.name}`);
    await change();
  }

  async #createManualVm(guest: Guest | undefined): Promise<void> {
    if (guest === undefined) return;
    const cluster = (await this.#netbox.getByName(paths.clusters, guest.cluster)).id;
    const name = this.#pick([guest.name.toUpperCase(), `${guest.name}.example.net`]);
    const vm = await this.#put(
      paths.vms,
      { name, description: 'manual', comments: 'manual\ncomments' },
      'itself',
      { cluster },
    );
    Object.assign(guest, { vm, awaitsAdoption: true });
    this.#knownVms.add(vm);
    const owner = { virtual_machine: vm };
    await this.#put(
      paths.disks,
      { name: this.#pick(['root', 'scsi0']), size: 5_000, description: 'manual' },
      vm,
      owner,
    );
    const interfaceId = await this.#put(
      paths.interfaces,
      { name: this.#pick(['eth0', 'net1']), enabled: false },
      vm,
      owner,
    );
    await this.#put(
      paths.addresses,
      { address: `10.2.0.${guest.serial}/16`, dns_name: 'manual.example.net' },
      null,
      assignedToInterface(interfaceId),
    );
  }

  async #put(path: string, fields: Row, vm: number | 'itself' | null, extra: Row = {}): Promise<number> {
    const id = await this.#netbox.put(path, { ...fields, ...extra });
    this.#remember(path, id, fields, vm === 'itself' ? id : vm);
    return id;
  }

  #remember(path: string, id: number, fields: Row, vm: number | null): void {
    this.log.push(`enter ${path}${id} ${JSON.stringify(fields)}`);
    this.counts.manualValues += Object.keys(fields).length;
    for (const [field, value] of Object.entries(fields))
      this.#entries.set(`${path}${id} ${field}`, { path, id, field, value, vm });
  }

  async #editNetBox(): Promise<void> {
    const netbox = this.#netbox;
    const text = `manual ${this.#next()}`;
    const edit = async (path: string, choices: readonly Row[]): Promise<void> => {
      const row = this.#pick(await netbox.all(path));
      const fields = this.#pick(choices) ?? {};
      if (row === undefined) return;
      await netbox.change(path, Number(row.id), fields);
      const vm = path === paths.vms ? row.id : writtenValue(row.virtual_machine);
      this.#remember(path, Number(row.id), fields, typeof vm === 'number' ? vm : null);
    };
    const vm = this.#pick(await netbox.all(paths.vms));
    const vmId = Number(vm?.id);
    const edits = [
      () => edit(paths.vms, [{ comments: text }, { description: text }]),
      async () => edit(paths.vms, [{ tenant: await putNamed(netbox, paths.tenants, 'Acme') }]),
      () => edit(paths.disks, [{ description: text }]),
      () => edit(paths.interfaces, [{ description: text }, { mtu: 9000 }]),
      () =>
        edit(paths.addresses, [
          { description: text },
          { comments: text },
          { dns_name: 'www.example.net' },
          { status: 'dhcp' },
        ]),
      async () => {
        const address = this.#address().replace('/24', '');
        if ((await netbox.all(paths.addresses)).some((row) => String(row.address).startsWith(`${address}/`)))
          return;
        await this.#put(
          paths.addresses,
          { address: `${address}/23`, status: 'reserved', dns_name: 'printer.example.net' },
          null,
        );
      },
      async () => {
        const tag = await putNamed(netbox, paths.tags, 'billing');
        const tags = ((vm?.tags ?? []) as Row[]).map(writtenValue);
        if (vm === undefined || tags.includes(tag)) return;
        await netbox.change(paths.vms, vmId, { tags: [...tags, tag] });
        this.#remember(paths.vms, vmId, { tags: tag }, vmId);
      },
      () => vm && this.#put(paths.disks, { name: text, size: 1_234 }, vmId, { virtual_machine: vmId }),
    ];
    await this.#pick(edits)?.();
  }

  #fleet(): FleetSource {
    return mergeFleets(
      ...clusters.map((key, index) =>
        fleetOf({
          key,
          cluster: { name: key },
          nodes: [1, 2].map((node) => ({ name: `${key}${node}`, ip: `10.0.${index}.${node}` })),
          guests: Object.fromEntries(
            this.#guests
              .filter(({ cluster }) => cluster === key)
              .map(({ serial, kind, vmid, node, name, notes, tags, diskGib, nics }) => [
                vmid,
                {
                  kind,
                  name,
                  tags,
                  node: `${key}${node}`,
                  parts: {
                    uuid: kind === 'qemu' ? `uuid-${serial}` : null,
                    hostName: name,
                    notes,
                    disks: diskGib.map((gib, slot) => ({
                      key: `scsi${slot}`,
                      sizeBytes: gib * 2 ** 30,
                      storage: key,
                      format: null,
                    })),
                    nics: nics.map(
                      (addresses, slot): GuestNic => ({
                        name: `net${slot}`,
                        mac: macOf(serial * 2 + slot),
                        enabled: true,
                        bridge: null,
                        vlan: slot === 0 ? null : 20,
                        addresses,
                      }),
                    ),
                  },
                },
              ]),
          ),
        }),
      ),
    );
  }

  async #sync(): Promise<void> {
    const fleet = this.#fleet();
    const run = async (extra: UpdateOptions) => {
      const result = await update(this.#netbox, fleet, { ...this.#options, ...extra });
      assert.deepEqual(
        result.outcome?.failed.map(({ change, message }) => `${change.key}: ${message}`),
        [],
      );
      assert.deepEqual(result.plan.problems, []);
      return result;
    };
    const adopt = this.#random() < 0.5 ? ['all'] : [];
    this.log.push(`sync ${adopt}`);
    const { plan } = await run({ adopt });
    const second = await run({});
    assert.deepEqual(
      [second.plan.changes.map(({ key, fields }) => [key, fields]), second.requestCounts.writes],
      [[], 0],
    );
    this.counts.syncs += 1;
    this.counts.possibleMatches += plan.possibleMatches.length;
    if (second.plan.orphans.length > 0 && this.#random() < 0.5) {
      this.log.push('sweep');
      await run({ sweep: 'mark' });
      for (const { id } of (await run({ sweep: 'delete' })).plan.orphans) {
        assert.ok(
          !this.#guests.some(({ vm }) => vm === id),
          `VM ${id} was deleted although its guest exists`,
        );
        for (const [key, { vm }] of this.#entries) if (vm === id) this.#entries.delete(key);
        this.counts.deletions += 1;
      }
    }
    await this.#assertOneVmPerGuest(second.plan);
    await this.#assertNothingLost();
  }

  async #assertOneVmPerGuest({ ids, possibleMatches }: NetBoxPlan): Promise<void> {
    for (const guest of this.#guests) {
      const key = `vm:${guest.cluster}/${guest.vmid}`;
      const id = ids.get(key) ?? possibleMatches.find((match) => match.key === key)?.id;
      assert.ok(id !== undefined, `${guest.name} has no VM`);
      if (guest.vm === null) assert.ok(!this.#knownVms.has(id), `${guest.name} inherited VM ${id}`);
      else assert.equal(id, guest.vm, `${guest.name} got a second VM`);
      Object.assign(guest, { vm: id, awaitsAdoption: !ids.has(key) });
      this.#knownVms.add(id);
    }
    assert.deepEqual(
      (await this.#netbox.all(paths.vms)).filter(({ id }) => !this.#knownVms.has(Number(id))),
      [],
    );
    const macs = (await this.#netbox.all(paths.macs)).map((row) => row.mac_address);
    assert.equal(new Set(macs).size, macs.length, 'a MAC address is in NetBox twice');
    assert.equal((await this.#netbox.all(paths.devices)).length, 4);
  }

  async #assertNothingLost(): Promise<void> {
    for (const path of Object.values(paths)) {
      const entries = [...this.#entries.values()].filter((entry) => entry.path === path);
      if (entries.length === 0) continue;
      const rows = await this.#netbox.all(path);
      for (const { id, field, value } of entries) {
        const stored = [rows.find((row) => row.id === id)?.[field]].flat().map(writtenValue);
        assert.ok(
          stored.includes(value),
          `${path}${id} ${field}: ${JSON.stringify(value)} became ${JSON.stringify(stored)}`,
        );
      }
    }
  }
}
