/** URI schemes of the extension's virtual documents. */

/** The notes of a guest while they are edited. */
export const notesScheme = 'proxbox-notes';
/** The read-only texts that flows show, by kind. */
export const textSchemes = {
  text: 'proxbox-text',
  journal: 'proxbox-journal',
  taskLog: 'proxbox-task-log',
  nodeLog: 'proxbox-node-log',
  snapshot: 'proxbox-snapshot',
} as const;
/** A cluster's HA configuration, to which findings are attached as diagnostics. */
export const haDocumentScheme = 'proxbox-ha';
/** The differences between NetBox and Proxmox. */
export const netboxScheme = 'proxbox-netbox';
