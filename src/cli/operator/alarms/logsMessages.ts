import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of `proxbox logs` and `proxbox explain`. */
export const logsMessages = defineMessages('cliLogs', {
  logs: "print a node's system log before and after a moment",
  nodeArgument: 'the name of a node (default: that of the task or alarm)',
  atOption: 'a local time such as 14:05 or "2026-03-01 14:05", or an age such as 2h (default: the end)',
  taskOption: 'use the start of this Proxmox task as the moment',
  alarmOption: 'use the failure behind this current or past alarm as the moment',
  linesOption: 'the maximum number of lines on each side of the moment (default: {count})',
  nodeRequired: 'Name a node, or use --task or --alarm.',
  oneMoment: 'Use only one of --at, --task and --alarm.',
  invalidTask: '"{text}" is not the ID of a task. Such an ID starts with "UPID:".',
  invalidLines: '"{text}" is not a number of lines. Use a number from 1 to {max}.',
  alarmWithoutNode: 'This alarm is not tied to a node. Name the node whose log you want.',
  explain: 'show what was logged, what failed and what changed before an alarm',
  reportOption: 'print the timeline as Markdown, for a colleague or a forum',
  nextStep: 'Next step: {step}',
  explainHint: 'To see why, run: proxbox explain {id}',
  unsupported: '{server} does not support this command. It needs an aggregator of version 0.8.0 or later.',
});
