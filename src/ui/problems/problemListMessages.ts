import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the alarms that another page lists. */
export const problemListMessages = defineMessages('problemList', {
  title: 'Alarms',
  nothing: 'Nothing was found.',
  notMonitored: 'Backups and storages are not monitored.',
  nothingElse: 'Nothing else was found.',
  nothingFound: 'Nothing was found, but not everything was checked.',
  showAll: 'Show {count} More',
  showDismissed: 'Show Silenced ({count})',
  showFewer: 'Show Fewer',
  notice: 'Notice',
});
