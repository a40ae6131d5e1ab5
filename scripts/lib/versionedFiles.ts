/** The files that repeat the version in package.json. */
export const versionedFiles = [
  'src/base/productVersion.ts',
  'deploy/Containerfile',
  'README.md',
  'docs/admin/install.md',
];

const versionPattern =
  /(?<=productVersion = '|ARG VERSION=|proxbox-operator-console-|proxbox_)\d+\.\d+\.\d+/g;

/** Replaces the product's version in the text of such a file. */
export function withVersion(text: string, version: string): string {
  return text.replace(versionPattern, version);
}
