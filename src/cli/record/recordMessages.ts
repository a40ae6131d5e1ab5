import { defineMessages } from '../../base/messageCatalog.ts';

/** The help and output of `record`. */
export const recordMessages = defineMessages('cliRecord', {
  summary: "save a cluster's replies for a bug report",
  description:
    "Saves a cluster's replies over some minutes, without secrets or notes, and with placeholders for names, addresses and users. It only reads, and sends the file nowhere. You do not need to stop the aggregator.",
  clusterOption: 'cluster to record, if the configuration has several',
  outputOption: 'file to create',
  durationOption: 'how long to record, such as 90s or 10m, up to 1h',
  forceOption: 'replace the output file if it exists',
  showOption: 'check an existing recording, and print what it holds',
  exitCodes:
    'Exit codes:\n  0  the recording was saved, or is valid\n  2  invalid arguments, configuration, output path or recording',
  outputRequired: '--output FILE is required.',
  outputExists: '{file} already exists and was not overwritten. Choose another path, or add --force.',
  outputNotAFile: '{file} is not a regular file. Enter the path of a new file, such as recording.json.',
  tooLong: '--duration must be at most 1h.',
  noClusters: 'The configuration has no cluster to record. Add one with "proxbox-aggregator add-cluster".',
  selectCluster: 'Set --cluster to one of the configured clusters: {clusters}.',
  started: 'Recording {cluster} for {duration}. Press Ctrl+C to stop early and save.',
  empty:
    'The recording ended before any request to the cluster finished, so no file was saved. Record for longer.',
  full: 'The recording ended early because it reached the limit of {limit}.',
  saved: 'Saved {file} ({size}).',
  contents:
    'It holds {replies} {replies:reply|replies} and {errors} {errors:error|errors} from {addresses} {addresses:address|addresses} over {duration}.',
  onlyErrors:
    'Every request failed ({codes}). Unless that is the problem to report, fix the connection and record again.',
  versions: 'Versions: Proxbox {product}, Proxmox VE {proxmox}.',
  unknownVersion: 'unknown',
  alarms: 'Alarms at the end: {kinds}.',
  noAlarms: 'Alarms at the end: none.',
  removed:
    'Secrets and notes were left out. Names, addresses and users were replaced, except for generic names such as "local" or "backup".',
  kept: 'VMIDs, states, hardware settings, sizes, schedules, times and the time zone were kept.',
  notSent: 'The file was not sent anywhere. Read it before you share it.',
});
