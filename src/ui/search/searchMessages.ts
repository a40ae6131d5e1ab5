import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of the fleet search. */
export const searchMessages = defineMessages('search', {
  moreResults: '{count} more {count:result|results}. Keep typing to narrow the search.',
  noProblems: 'No problems found. Type to search.',
  noResults: 'No results. Available filters: {filters}',
  searchingAddress: 'Searching for this address…',
  addressProgress: 'Searching IP addresses ({scanned} of {total} guests scanned).',
});
