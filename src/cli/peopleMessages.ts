import { defineMessages } from '../base/messageCatalog.ts';

/** The help and output of the `people` command. */
export const peopleMessages = defineMessages('peopleCommand', {
  summary: 'link keys and NetBox users to people',
  description:
    'Lists the people who have used single sign-on, and links their keys and NetBox users to them for the two-person rule.',
  list: 'list all people with their links',
  link: 'count keys or a NetBox user as this person',
  unlink: 'remove a link',
  idOption: 'ID of the person (link, unlink)',
  keyOption: "actor name of the person's keys",
  netboxOption: "the person's user name in NetBox",
  none: 'No user has signed in through the identity provider yet.',
  linkRequired: 'Pass --id and either --key-actor or --netbox-user, with a name that has no parentheses.',
  unknownPerson: 'No person with this ID was found. Run "people list" to see the IDs.',
  unknownLink: 'This person has no such link. Run "people list" to see the links.',
});
