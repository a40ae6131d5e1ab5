import type { Message } from '../../base/messageCatalog.ts';
import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, fieldOf, textOf } from '../actual.ts';
import { contains, type IpNetwork, parseNetwork } from '../ipNetworks.ts';
import type { Match } from '../matching/match.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { DesiredObject } from './desired.ts';
import { isSameName } from './hostNames.ts';

/** Chooses the NetBox VRF of an IP address. */

/** ID of a VRF, or `null` for the global table. */
export type VrfId = number | null;

/** Returns the VRF of an address, prefix or interface. */
export function vrfOf(object: ActualObject): VrfId {
  const id = fieldOf(object, 'vrf');
  return typeof id === 'number' ? id : null;
}

/** Chooses the VRF of an address: the configured one, else its interface's, else that of the prefixes which contain it. */
export class VrfSelector {
  readonly #actual: ActualObjects;
  readonly #prefixes: readonly { readonly object: ActualObject; readonly network: IpNetwork | null }[];

  constructor(actual: ActualObjects) {
    this.#actual = actual;
    this.#prefixes = actual
      .all('prefix')
      .map((object) => ({ object, network: parseNetwork(textOf(object, 'prefix')) }));
  }

  /** Returns the configured VRF, `undefined` if there is none, or a blocking match if it cannot be resolved. */
  findConfigured({ vrfName }: DesiredObject): VrfId | Match | undefined {
    if (vrfName == null) return vrfName;
    const [vrf, other] = this.#actual
      .all('vrf')
      .filter((object) => isSameName(textOf(object, 'name'), vrfName) || textOf(object, 'rd') === vrfName);
    if (vrf !== undefined && other === undefined) return vrf.id;
    return { state: 'blocked', reason: this.#lookupError(vrfName, vrf !== undefined) };
  }

  #lookupError(vrf: string, isAmbiguous: boolean): Message {
    if (isAmbiguous) return netboxFindingMessages.vrfAmbiguous.message({ vrf });
    const reason = this.#actual.readErrors.get('vrf');
    return reason === undefined
      ? netboxFindingMessages.vrfNotFound.message({ vrf })
      : netboxFindingMessages.vrfsUnreadable.message({ vrf, reason });
  }

  /**
   * Returns the VRF for an address, or a match that explains why none can be selected.
   *
   * @param nic the address's interface in NetBox
   * @param existing address objects for the same host
   */
  choose(address: DesiredObject, nic: ActualObject | null, existing: readonly ActualObject[]): VrfId | Match {
    const configured = this.findConfigured(address);
    if (configured !== undefined) return configured;
    if (nic !== null && vrfOf(nic) !== null) return vrfOf(nic);
    const host = parseNetwork(String(address.fields.address?.value));
    const containingPrefixes = this.#prefixes
      .filter(({ network }) => contains(network, host))
      .map(({ object }) => object);
    const nonContainerPrefixes = containingPrefixes.filter(
      (prefix) => fieldOf(prefix, 'status') !== 'container',
    );
    const prefixes = nonContainerPrefixes.length > 0 ? nonContainerPrefixes : containingPrefixes;
    const [firstVrf, other] = new Set(prefixes.map(vrfOf));
    if (firstVrf !== undefined && other === undefined) return firstVrf;
    // Without a matching prefix, an unassigned address in a VRF may be the intended one.
    const unassigned = existing.filter(
      (object) => vrfOf(object) !== null && fieldOf(object, 'assigned_object_id') === null,
    );
    if (firstVrf === undefined && unassigned.length === 0) return null;
    const tables = [...new Set([...prefixes, ...unassigned].map(tableName))].join(', ');
    return {
      state: 'skipped',
      reason: netboxFindingMessages.vrfUndetermined.message({ tables }),
    };
  }
}

function tableName({ row }: ActualObject): string {
  return isRecord(row.vrf) ? String(row.vrf.name) : netboxFindingMessages.globalTable();
}
