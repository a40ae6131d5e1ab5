import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the list of problems. */
export const problemListMessages = defineMessages('problemList', {
  title: 'Alarms',
  advisories: 'Advisories',
  nothing: 'No problems were found.',
  notMonitored: 'Backups and storages are not monitored.',
  nothingElse: 'No other problems were found.',
  nothingFound: 'No problems were found, but not everything was checked.',
  showAll: 'Show {count} More',
  showDismissed: 'Show Silenced ({count})',
  showFewer: 'Show Fewer',
  notice: 'Notice',
});
