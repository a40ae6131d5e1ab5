import { isSameName } from './hostNames.ts';
import { contains, type IpNetwork, parseNetwork } from './ipNetworks.ts';
import type { Match } from './match.ts';
import { fieldOf, isRecord, type PresentObject, type PresentObjects, textOf } from './present.ts';
import type { WantedObject } from './wanted.ts';

/** ID of a VRF, or `null` for the global table. */
export type VrfId = number | null;

export function vrfOf(object: PresentObject): VrfId {
  const id = fieldOf(object, 'vrf');
  return typeof id === 'number' ? id : null;
}

/** Chooses the VRF of an address: the configured one, else its interface's, else that of the prefixes which contain it. */
export class VrfChoice {
  readonly #present: PresentObjects;
  readonly #prefixes: readonly { readonly object: PresentObject; readonly network: IpNetwork | null }[];

  constructor(present: PresentObjects) {
    this.#present = present;
    this.#prefixes = present
      .all('prefix')
      .map((object) => ({ object, network: parseNetwork(textOf(object, 'prefix')) }));
  }

  /** The VRF that the configuration names; `undefined` when it names none, a match when it is not usable. */
  configured({ vrfName }: WantedObject): VrfId | Match | undefined {
    if (vrfName == null) return vrfName;
    const [vrf, other] = this.#present
      .all('vrf')
      .filter((object) => isSameName(textOf(object, 'name'), vrfName) || textOf(object, 'rd') === vrfName);
    if (vrf !== undefined && other === undefined) return vrf.id;
    const why =
      vrf === undefined
        ? (this.#present.unread.get('vrf') ?? 'NetBox has no VRF with that name or route distinguisher')
        : 'NetBox has several with that name; use the route distinguisher';
    return { state: 'blocked', why: `is left out: the configuration names the VRF "${vrfName}", but ${why}` };
  }

  /**
   * @param card the address's interface in NetBox
   * @param existing address objects for the same host
   * @returns a match when no VRF can be chosen
   */
  choose(
    address: WantedObject,
    card: PresentObject | null,
    existing: readonly PresentObject[],
  ): VrfId | Match {
    const configured = this.configured(address);
    if (configured !== undefined) return configured;
    if (card !== null && vrfOf(card) !== null) return vrfOf(card);
    const host = parseNetwork(String(address.fields.address?.value));
    const holding = this.#prefixes
      .filter(({ network }) => contains(network, host))
      .map(({ object }) => object);
    const used = holding.filter((prefix) => fieldOf(prefix, 'status') !== 'container');
    const prefixes = used.length > 0 ? used : holding;
    const [only, other] = new Set(prefixes.map(vrfOf));
    if (only !== undefined && other === undefined) return only;
    // Without a prefix, a free address in a VRF may well be the one that was meant.
    const free = existing.filter(
      (object) => vrfOf(object) !== null && fieldOf(object, 'assigned_object_id') === null,
    );
    if (only === undefined && free.length === 0) return null;
    const tables = [...new Set([...prefixes, ...free].map(tableName))].join(', ');
    return {
      state: 'skipped',
      why: `is left out: its VRF is unclear (NetBox has it or its prefix in: ${tables}). Set netbox.vrfs, or the VRF of its interface`,
    };
  }
}

function tableName({ row }: PresentObject): string {
  return isRecord(row.vrf) ? String(row.vrf.name) : 'global table';
}
