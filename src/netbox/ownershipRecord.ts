import type { Scalar } from './wanted.ts';

/**
 * How an object came under the sync.
 *
 * - `created`: the sync created it. Facts follow Proxmox, the overwrite flags apply, and it may be deleted.
 * - `adopted`: a user entered it and handed it over. Facts follow Proxmox; all other values stay.
 * - `linked`: a user entered it and did not hand it over. Only empty facts are filled in.
 */
export type Origin = 'created' | 'adopted' | 'linked';

/** What the sync owns of one object. It is stored in a hidden custom field, in the same request as the values it describes. */
export interface Ownership {
  readonly origin: Origin;
  /** Fingerprints of the values that the sync wrote. A field is the sync's as long as it still holds that value. */
  readonly fields: Readonly<Record<string, Scalar>>;
  /** Slugs of the Proxmox tags that the sync added. */
  readonly tags?: readonly string[];
  /** SMBIOS UUID of the guest. */
  readonly uuid?: string;
  /** Proxmox's name for a disk or interface that has another name in NetBox. */
  readonly part?: string;
  /** Addresses of an interface that NetBox had elsewhere and was already asked to store a second time. */
  readonly attempted?: readonly string[];
}
