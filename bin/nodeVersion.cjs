// Exits with a clear message if Node is too old. Every entry point loads this file first, so it only uses syntax that
// Node 14 supports.
'use strict';

const required = require('../package.json').engines.node.replace('>=', '');

/**
 * @param {string} version
 * @param {string} minimum
 */
function isOlder(version, minimum) {
  const left = version.split('.').map(Number);
  const right = minimum.split('.').map(Number);
  const differing = left.findIndex((part, index) => part !== right[index]);
  return differing !== -1 && Number(left[differing]) < Number(right[differing]);
}

if (isOlder(process.versions.node, required)) {
  process.stderr.write(
    `This program requires Node ${required} or later, but ${process.execPath} is Node ${process.versions.node}. ` +
      'Install a newer Node from https://nodejs.org and run the command again.\n',
  );
  process.exit(1);
}
