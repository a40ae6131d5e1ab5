/** The newest release of Proxmox VE that `docs/reference/tested.md` lists. */
export const newestTestedRelease = '9.3';

/** The versions of pve-manager that behavior depends on. */
export const firstVersionWith = {
  /** The first that requires packages with all stricter checks for cloud-init, rollbacks and protected containers. */
  stricterGuestChecks: '9.2.29',
  /** The option `next-id` has `unique` and `enforce`. */
  uniqueVmids: '9.2.30',
  /** A guest gets an identity at its next configuration write, and can then move only to nodes that keep it. */
  guestIdentity: '9.2.33',
  /** A running container takes the flags `backup` and `replicate` of its volumes at once. */
  liveMountFlags: '9.2.33',
  /** The node that receives the call needs it, whichever node the call names. */
  maintenanceApi: '9.2.33',
} as const;
