import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for reviewing, applying and saving the plan of a command that creates or edits guests. */
export const draftMessages = defineMessages('draft', {
  showPlan: 'Show Plan',
  saveAsDocument: 'Save as Document',
  applyQuestionForClusters: 'Apply {count} {count:change|changes} to {clusters} clusters?',
  guestOnCluster: '{guest} on {cluster}',
  settingChange: '{label}: {before} → {after}',
  skippedHeading: 'The following will be skipped:',
  skipped: '{subject}: {reason}',
  notPossible: '"{title}" cannot be completed. {reason}',
  nothingToChange: 'Nothing was changed because the settings already have these values.',
  serverTooOld:
    'This command requires a newer version of the aggregator. Update the aggregator, or use an intent document.',
  savedComment: 'Select Plan above to check this document against the cluster.',
  passwordOmitted: 'The root password was left out because documents must not contain passwords.',
  secretInNotes:
    'The notes appear to contain a password or key, so they were not saved as a document. Remove the secret, or apply the plan directly.',
  applyingToClusters: 'Applying changes to {count} clusters',
  appliedToClusters: 'Applied {count} {count:change|changes} to {clusters} clusters.',
  failedOnClusters: 'Applied {count} of {total} changes. {problems}',
  noResult: 'The result is not known yet.',

  invalidNumber: 'Enter a whole number from {min} to {max}.',
  invalidMemory: 'Enter a size in GiB, such as 4, or with a unit, such as 512 MiB.',
  invalidName: 'Enter a DNS name with only letters, digits, hyphens and dots, such as db-2.',
  invalidDiskSize: 'Enter a size in GiB, such as 64, or an increase, such as +10.',
  diskTooSmall: 'The disk is already {size} and cannot be shrunk. Enter a larger size.',
  invalidTag: '"{tag}" is not a valid tag. Use only letters, digits and the characters _ + . -',
  tooManyTags: 'Enter at most {max} tags.',
  invalidAddress: 'Enter "dhcp", or an IPv4 address with its prefix length, such as 10.0.0.5/24.',
  invalidGateway: 'Enter an IPv4 address, such as 10.0.0.1.',
  gatewayNeedsAddress: 'A gateway needs a static IP address. Enter one, or clear the gateway.',
  invalidKey: 'Enter one public key, such as "ssh-ed25519 AAAA… name".',
  invalidUser: 'Enter a user name without spaces.',
  invalidPassword: 'Enter 5 to 128 characters.',
});
