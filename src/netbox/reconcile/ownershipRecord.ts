import type { Scalar } from '../desired/desired.ts';

/** Types of the record in which the sync stores the values that it wrote to a NetBox object. */

/**
 * How the sync came to manage an object.
 *
 * - `created`: the sync created it. Authoritative fields and overwrite flags apply, and it may be deleted.
 * - `adopted`: a user entered it and let the sync adopt it. Only authoritative fields are updated.
 * - `linked`: a user entered it and it was not adopted. Only empty authoritative fields are filled in.
 */
export type Origin = 'created' | 'adopted' | 'linked';

/** The values that the sync owns on one object. Stored in a hidden custom field, in the same request as those values. */
export interface Ownership {
  readonly origin: Origin;
  /** Fingerprints of the values that the sync wrote. The sync owns a field as long as it still holds that value. */
  readonly fields: Readonly<Record<string, Scalar>>;
  /** Slugs of the Proxmox tags that the sync added. */
  readonly tags?: readonly string[];
  /** SMBIOS UUID of the guest. */
  readonly uuid?: string;
  /** Proxmox's name for a disk or interface that has another name in NetBox. */
  readonly part?: string;
  /** The addresses of an interface that the sync has already tried to create as duplicates. */
  readonly attempted?: readonly string[];
  /** For a VM whose data is not restored completely yet: the ID of its deletion in the change log. */
  readonly restoring?: number;
}
