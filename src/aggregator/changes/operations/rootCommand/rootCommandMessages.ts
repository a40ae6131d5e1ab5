import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Texts about the command with which `root` replaces an operation. */
export const rootCommandMessages = defineMessages('rootCommand', {
  available: 'For a checked command that root can run instead, use "proxbox {name}" with --as-root.',
  oneAtATime: 'These steps cannot be checked together. Request a command for one at a time.',
  noCommand: 'No command can replace this operation, because it has further steps. Run it in Proxbox.',
  notPrintable:
    'The command is not shown because a value has a secret, a line break or a leading hyphen. Change that value, or make the change in Proxmox.',
  runNow: 'Run the command now. It checks nothing again, and can undo changes that are made in the meantime.',
  readDenied: 'The API token may not read {path}, so the checks that need it were skipped.',
  notesUnread: 'The side effects could not be read.',
  noStore:
    'This aggregator has no store, so it did not check other clusters, or the consequences for HA and backups.',
});
