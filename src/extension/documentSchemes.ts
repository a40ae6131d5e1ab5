/** URI schemes of the extension's virtual documents. */

/** Both sides of a planned change. */
export const planScheme = 'proxbox-plan';
/** Changes that a command such as Edit Tags builds in memory. They have a plan page, but no editor. */
export const draftScheme = 'proxbox-draft';
/** The notes of a guest while they are edited. */
export const notesScheme = 'proxbox-notes';
/** Both sides of an approval request's diff: the guest at the time of the request, and now. */
export const requestComparisonScheme = 'proxbox-deletion';
export const journalScheme = 'proxbox-journal';
/** The log of a Proxmox task. */
export const taskLogScheme = 'proxbox-task-log';
/** Configuration of a guest, now or at a snapshot. */
export const snapshotScheme = 'proxbox-snapshot';
/** A cluster's HA configuration, to which findings are attached as diagnostics. */
export const haDocumentScheme = 'proxbox-ha';
/** The differences between NetBox and Proxmox. */
export const netboxScheme = 'proxbox-netbox';
