import { defineFindings, informs, unchecked } from '../../../../../contract/operate/findingCatalog.ts';

/** Texts about the command with which `root` replaces an operation. */
export const rootCommandMessages = defineFindings('rootCommand', {
  available: 'For a checked command that root can run instead, use "proxbox {name}" with --as-root.',
  oneAtATime: 'These steps cannot be checked together. Request a command for one at a time.',
  noCommand: 'No command can replace this operation, because it has further steps. Run it in Proxbox.',
  notPrintable:
    'The command is not shown because a value has a secret, a line break or a leading hyphen. Change that value, or make the change in Proxmox.',
  runNow: informs(
    'Command',
    'Run it now',
    'Run the command now. It checks nothing again, and can undo changes that are made in the meantime.',
  ),
  readDenied: unchecked(
    'Some checks',
    'Not checked without more access',
    'The API token may not read {path}, so the checks that need it were skipped.',
  ),
  notesUnread: unchecked('Side effects', 'Not checked', 'The side effects could not be read.'),
  noStore: unchecked(
    'HA and backups',
    'Not checked',
    'This aggregator has no store, so it did not check other clusters, or the consequences for HA and backups.',
  ),
});
