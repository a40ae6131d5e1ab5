import { defineMessages } from '../../base/messageCatalog.ts';

/** Notifications about invalid connection settings. */
export const settingProblemMessages = defineMessages('settingProblem', {
  invalidList: 'The connection list is invalid. {reason}. Fix it in the settings.',
  invalidConnection:
    'Connection {name} is invalid. {reason}. Fix it in the settings. Valid connections are not affected.',
  moreProblems: 'The list has {count} more {count:problem|problems}.',
});
