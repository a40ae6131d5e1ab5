/** An accepted difference between simulated and recorded responses, in the form `name place: what`, with its reason. */
export interface KnownDifference {
  readonly difference: RegExp;
  readonly reason: string;
}

export const knownDifferences: readonly KnownDifference[] = [
  {
    difference: /^\S*config\S* data\.[\w]+: (?:missing|not in the real answer)$/,
    reason:
      'A configuration holds what was set: the recorded guests were made by hand, the simulated ones by dialogs.',
  },
  {
    difference: /^\S*pending\S* data\[\]\.(?:value|pending): /,
    reason: 'Which values are numbers, and whether one waits, depends on the keys of the guest.',
  },
  {
    difference: /\.(?:tags|serial|clipboard): missing$/,
    reason: 'Only guests that were given such a thing have the field.',
  },
  {
    difference:
      /status-current data\.(?:agent|nics|blockstat): not in|qemu-status-running data\.agent: not in/,
    reason: 'The recorded guest had no agent, card or disk.',
  },
  {
    difference: /data\.blockstat\.scsi0\.\w+: missing$/,
    reason: 'QEMU counts thirty things per disk; only bytes read and written are simulated.',
  },
  {
    difference: /pressure\w+: string in place of null$/,
    reason: 'The recorded node had no pressure figures for containers; a usual one has.',
  },
  {
    difference: /data\.boot-info\.secureboot: not in/,
    reason: 'Simulated nodes start by EFI, the recorded ones did not.',
  },
  {
    difference: /^\S*cluster-options data\.(?:ha|keyboard|migration): not in/,
    reason: 'Options that nobody had set in the recorded cluster.',
  },
  {
    difference: /^access-ticket data\.cap\.\w+\.\S+: /,
    reason: 'What a ticket tells of rights is a sketch; `/access/permissions` has them all.',
  },
  {
    difference: /node_request: missing$|\{sid\}\.running: not in/,
    reason: 'The recorded manager was in the middle of something else.',
  },
  {
    difference: /^pve8-nodes-node-time data\.timezone: /,
    reason: 'The recorded node had no time zone.',
  },
  {
    difference: /^pve8-nodes-node-qemu-100-rrddata data\[\]\.\w+: not in/,
    reason: 'The recorded guest was too new to have a series.',
  },
  {
    difference: /^write-json-bad (?:reason|body): /,
    reason: "Words of Perl's parser, which tell where a text stops being JSON.",
  },
];
