import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of `proxbox logs`. */
export const logsMessages = defineMessages('cliLogs', {
  logs: "print a node's system log before and after a moment",
  nodeArgument: 'the name of a node (default: that of the task)',
  atOption: 'a local time such as 14:05 or "2026-03-01 14:05", or an age such as 2h (default: the end)',
  taskOption: 'use the start of this Proxmox task as the moment',
  linesOption: 'the maximum number of lines on each side of the moment (default: {count})',
  nodeRequired: 'Name a node, or use --task.',
  oneMoment: 'Use only one of --at and --task.',
  invalidTask: '"{text}" is not the ID of a task. Such an ID starts with "UPID:".',
  invalidLines: '"{text}" is not a number of lines. Use a number from 1 to {max}.',
  unsupported: '{server} does not support this command. It needs an aggregator of version 0.8.0 or later.',
});
