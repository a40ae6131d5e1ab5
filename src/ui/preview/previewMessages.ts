import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts that frame the findings of a change. */
export const previewMessages = defineMessages('preview', {
  labeled: '{label}: {value}',
  labeledFor: '{label}: {value}, for {subjects}',
  guestCount: '{count} guests',
  details: 'Details',
  detailsWithFacts: 'Details ({count} more {count:fact|facts})',
  showDetails: 'Show Details',
  continuesInDetails: 'Select Show Details to read the rest.',
  continuesOnPage: 'The next page shows all consequences, before anything changes.',
  acceptRisks: 'Accept {count:Risk|Risks} and {action}',
  cancel: 'Cancel',
  question: '{action}?',
  typeName: 'Type {name} to confirm.',
  nameMismatch: 'The text does not match {name}.',
  detailsHint: 'Enter ? for details.',
});
