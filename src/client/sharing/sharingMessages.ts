import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors of the local sockets through which windows share a process. */
export const sharingMessages = defineMessages('sharing', {
  folderNotPrivate: '{folder} must be a folder that only you can access. Remove it and try again.',
});
