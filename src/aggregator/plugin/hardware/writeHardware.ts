import * as z from 'zod';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { hardwareDiscoveryMessages } from './hardwareDiscoveryMessages.ts';
import { hardwarePaths, type NodeRecord } from './nodeRecords.ts';
import type { HardwareInfo } from './readHardware.ts';

/** Writes a node's discovered hardware to NetBox. */

type Fields = Readonly<Record<string, unknown>>;

/** Maximum length of a NetBox device's serial number. */
const maxSerialLength = 50;

export interface HardwareWriteOptions {
  readonly shouldWriteMacs: boolean;
  /** If false, only the empty fields of a device and its sync state are written. */
  readonly overwritesDevices: boolean;
  /** The same for the sync state of an interface. */
  readonly overwritesInterfaces: boolean;
}

/** Writes one node's discovered hardware to NetBox, only where it differs, and counts the writes. */
export class HardwareWriter {
  created = 0;
  updated = 0;
  /** Warnings about values that a user entered and that differ from the discovered ones. */
  readonly warnings: string[] = [];
  readonly #client: NetBoxClient;
  readonly #message: string;

  /** @param message for NetBox's change log */
  constructor(client: NetBoxClient, message: string) {
    this.#client = client;
    this.#message = message;
  }

  /** Writes the discovered values. Fields that the node did not report are left unchanged. */
  async save(
    { name: node, device, state, interfaces }: NodeRecord,
    hardware: HardwareInfo,
    { shouldWriteMacs, overwritesDevices, overwritesInterfaces }: HardwareWriteOptions,
  ): Promise<void> {
    const { serial, manufacturer, product } = hardware;
    if (serial !== null && serial.length <= maxSerialLength && device.serial !== serial) {
      // The sync state has the last discovered serial number, which distinguishes it from one that a user entered.
      if (device.serial === null || (overwritesDevices && device.serial === state?.hardware_chassis_serial))
        await this.#send('PATCH', hardwarePaths.device, { id: device.id, serial });
      else
        this.warnings.push(
          hardwareDiscoveryMessages.serialPreserved({ node, current: device.serial, discovered: serial }),
        );
    }
    const chassis = {
      hardware_chassis_serial: serial,
      hardware_chassis_manufacturer: manufacturer,
      hardware_chassis_product: product,
    };
    const reported = Object.fromEntries(Object.entries(chassis).filter(([, value]) => value !== null));
    await this.#upsert(hardwarePaths.deviceState, state, { device: device.id }, reported, overwritesDevices);
    for (const { name, mac, link } of hardware.nics) {
      const nic = interfaces.find((candidate) => candidate.name === name);
      if (nic === undefined) continue;
      if (link !== null)
        await this.#upsert(
          hardwarePaths.interfaceState,
          nic.state,
          { interface: nic.id },
          {
            nic_speed_gbps: link.speedGbps,
            nic_duplex: link.duplex ?? '',
            nic_link: link.isUp,
          },
          overwritesInterfaces,
        );
      if (shouldWriteMacs) await this.#writeMac(node, nic, mac);
    }
  }

  async #writeMac(node: string, nic: NodeRecord['interfaces'][number], mac: string): Promise<void> {
    const primary = nic.primary_mac_address?.mac_address.toUpperCase() ?? null;
    if (primary !== null) {
      if (primary !== mac)
        this.warnings.push(
          hardwareDiscoveryMessages.macPreserved({ node, nic: nic.name, current: primary, discovered: mac }),
        );
      return;
    }
    const fields = { mac_address: mac, assigned_object_type: 'dcim.interface', assigned_object_id: nic.id };
    const id =
      nic.mac_addresses.find((candidate) => candidate.mac_address.toUpperCase() === mac)?.id ??
      (await this.#send('POST', hardwarePaths.mac, fields));
    if (id !== null)
      await this.#send('PATCH', hardwarePaths.interface, { id: nic.id, primary_mac_address: id });
  }

  async #upsert(
    path: string,
    row: (Fields & { readonly id: number }) | null,
    owner: Fields,
    discovered: Fields,
    shouldOverwrite: boolean,
  ): Promise<void> {
    const values = Object.fromEntries(
      Object.entries(discovered).filter(([name]) => shouldOverwrite || (row?.[name] ?? '') === ''),
    );
    if (Object.entries(values).every(([name, value]) => (row?.[name] ?? '') === (value ?? ''))) return;
    if (row === null) await this.#send('POST', path, { ...owner, ...values });
    else await this.#send('PATCH', path, { id: row.id, ...values });
  }

  /** Returns the ID of the object. */
  async #send(method: 'POST' | 'PATCH', path: string, fields: Fields): Promise<number | null> {
    const reply = await this.#client.send(method, path, [{ ...fields, changelog_message: this.#message }]);
    if (method === 'POST') this.created += 1;
    else this.updated += 1;
    return z.array(z.object({ id: z.number() })).safeParse(reply).data?.[0]?.id ?? null;
  }
}
