'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { pathToFileURL } = require('node:url');

/**
 * Runs a program built by scripts/prepare.mjs. It is missing if npm installed the package from Git with scripts disabled.
 * @param {string} name
 */
module.exports = function startProgram(name) {
  const file = path.join(__dirname, '..', 'dist', 'programs', `${name}.js`);
  if (!fs.existsSync(file)) {
    process.stderr.write(
      `${name}: This installation was not built because npm scripts are disabled (ignore-scripts). ` +
        'Reinstall it with --ignore-scripts=false, or install the archive created by `npm run package`.\n',
    );
    process.exit(1);
  }
  void import(pathToFileURL(file).href);
};
