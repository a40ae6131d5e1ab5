// Compares a lock file with the packages that npm recorded as installed. npm's exit code is not reliable: after a
// network failure it silently skips optional packages, and npm 10 can succeed without installing anything.

/** @typedef {{ version?: string, optional?: boolean, cpu?: string[], os?: string[], libc?: string[] }} LockedPackage */

/** @returns {{ os: string, cpu: string, libc: string }} */
function thisMachine() {
  /** @type {{ header?: { glibcVersionRuntime?: string } }} */
  const report = process.report.getReport();
  const isGlibc = Boolean(report.header?.glibcVersionRuntime);
  return { os: process.platform, cpu: process.arch, libc: isGlibc ? 'glibc' : 'musl' };
}

/**
 * Whether an optional package contains the binary for this platform, which its parent package cannot run without.
 * @param {LockedPackage} entry
 * @param {ReturnType<typeof thisMachine>} machine
 */
function isPlatformBinary(entry, machine) {
  return (
    entry.cpu?.includes(machine.cpu) === true &&
    (entry.os?.includes(machine.os) ?? true) &&
    (entry.libc?.includes(machine.libc) ?? true)
  );
}

/**
 * Whether `installed` contains every package of `wanted` that this machine needs. Both are keyed by path, as in lock
 * files.
 * @param {Record<string, LockedPackage>} wanted
 * @param {Record<string, LockedPackage> | undefined} installed
 */
export function hasLockedPackages(wanted, installed, machine = thisMachine()) {
  return Object.entries(wanted).every(([name, entry]) => {
    const found = installed?.[name];
    return (
      name === '' ||
      (found ? found.version === entry.version : entry.optional === true && !isPlatformBinary(entry, machine))
    );
  });
}
