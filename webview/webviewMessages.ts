import { defineMessages } from '../src/base/messageCatalog.ts';

/** Texts that the webview adds to the content of a page. */
export const webviewMessages = defineMessages('webview', {
  skipToContent: 'Skip to content',
  renderFailed:
    'This page could not display the latest data and is out of date. Close and reopen it. See the Proxbox log for details.',
  messages: 'Messages',
  showFewer: 'Show fewer',
  showMore: '+{count} more',
  disabledButton: '{label} (unavailable): {reason}',
  linkTarget: 'of {target}',
  noData: 'No data',
  breadcrumb: 'Breadcrumb',
  detailsOf: 'Details of {subject}',
  before: 'Before',
  after: 'After',

  showOnlyGuest: 'Show only this guest',
  legendOk: 'OK',
  legendTransition: 'In transition',
  legendPlanned: 'Planned',
  legendWarning: 'Warning',
  legendCritical: 'Critical',
  legendUnknown: 'Unknown',
  legendOff: 'Off',

  rowCount: '{shown} of {total}',
  rowsToShow: 'Rows to show',
  problemsTab: 'Problems {count}',
  allTab: 'All {count}',
  groupBy: 'Group by',
  noGrouping: 'None',
  filter: 'Filter',
  filterTable: 'Filter {table}',
  resort: 'Re-sort ({count} {count:row|rows} out of order)',
  loadingRows: 'Loading {count} more {count:row|rows}…',
  noProblems: 'No problems found.',
  noMatches: 'No rows match "{filter}". Press Escape to clear the filter.',
  removed: 'Removed',
  selectAll: 'Select all rows',
  selectRow: 'Select {row}',
  gridKeys: 'Press Space to select a row, Shift with an arrow key to select several, and Enter to open one.',
});
