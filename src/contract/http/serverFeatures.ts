/**
 * The request parameters that an older aggregator rejects, with the release that added each. A missing route needs no
 * entry, because a current aggregator can lack it too, and both answer with status 404.
 */
const firstReleases = {
  /** `baseline` in the export of a document. */
  exportBaseline: '0.7.0',
  /** `preview` in the check of steps. */
  previewInCheck: '0.7.0',
  /** `cached` in `/fleet/attention`. */
  cachedAttention: '0.7.0',
  /** `advisories` in the routes for alarms. */
  advisoryAlarms: '0.8.0',
  /** `untilMs` in a dismissal, which otherwise lasts 30 days. */
  dismissalDuration: '0.8.0',
  /** `unknown_owner` in a request for volumes. */
  unknownOwner: '0.9.0',
  /** `delete_copy` in the options of a test restore. */
  deleteTestCopy: '0.9.0',
  /** `usage` in the search for guests. */
  guestUsage: '0.9.0',
  /** `use_shared_disks` in the choices of a recovery. */
  sharedDiskRecovery: '0.9.0',
} as const;

export type ServerFeature = keyof typeof firstReleases;

/** Returns whether an aggregator has a feature. An unknown version counts as current. */
export function hasServerFeature(version: string | null | undefined, feature: ServerFeature): boolean {
  return !(releaseNumber(version ?? '') < releaseNumber(firstReleases[feature]));
}

/** Returns a number that grows with each minor release, or `NaN`. */
function releaseNumber(version: string): number {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return Number(major) * 1_000 + Number(minor);
}
