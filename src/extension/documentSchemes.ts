/** URI schemes of the extension's read-only documents. */

/** Both sides of a planned change. */
export const planScheme = 'proxbox-plan';
/** Both sides of a deletion request's diff: the guest at the time of the request, and now. */
export const deletionScheme = 'proxbox-deletion';
export const journalScheme = 'proxbox-journal';
/** The log of a Proxmox task. */
export const taskLogScheme = 'proxbox-task-log';
/** Configuration of a guest, now or at a snapshot. */
export const snapshotScheme = 'proxbox-snapshot';
/** A cluster's HA configuration, to which findings are attached as diagnostics. */
export const haDocumentScheme = 'proxbox-ha';
/** The differences between NetBox and Proxmox. */
export const netboxScheme = 'proxbox-netbox';
