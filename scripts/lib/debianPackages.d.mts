export interface PackageSetUpOptions {
  /** The delay between attempts while another program holds the package lock. */
  readonly retryDelayMs?: number;
}
export function updatePackageLists(options?: PackageSetUpOptions): Promise<void>;
export function setUpPackages(required: readonly string[], options?: PackageSetUpOptions): Promise<void>;
