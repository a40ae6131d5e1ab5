// The names of the required Debian packages in other distributions, for instructions on installing them manually.

/** @type {Record<string, { install: string, names: Record<string, string> }>} */
const managers = {
  dnf: {
    install: 'dnf install',
    names: {
      'g++': 'gcc-c++',
      'fonts-dejavu-core': 'dejavu-sans-fonts',
      'libpq-dev': 'libpq-devel',
      'redis-tools': 'valkey',
      postgresql: 'postgresql-server',
    },
  },
  pacman: {
    install: 'pacman -S --needed',
    names: {
      'g++': 'gcc',
      python3: 'python',
      'fonts-dejavu-core': 'ttf-dejavu',
      'libpq-dev': 'postgresql-libs',
      'redis-tools': 'valkey',
    },
  },
  zypper: {
    install: 'zypper install',
    names: {
      'g++': 'gcc-c++',
      'fonts-dejavu-core': 'dejavu-fonts',
      'libpq-dev': 'postgresql-devel',
      'redis-tools': 'redis',
      postgresql: 'postgresql-server',
    },
  },
};

/** @type {Record<string, string>} */
const descriptions = {
  'g++': 'a C++ compiler',
  'fonts-dejavu-core': 'a TrueType font',
  chromium: 'Chromium or Chrome (or set PROXBOX_CHROMIUM to the executable)',
  python3: 'Python 3',
  'libpq-dev': 'the libpq headers',
  'redis-tools': 'Redis or Valkey',
  postgresql: 'PostgreSQL (or set PROXBOX_POSTGRES_BIN to the folder with initdb and postgres)',
};

/**
 * Returns installation instructions for a machine without apt. `hasCommand` detects the package manager.
 * @param {readonly string[]} debianNames
 * @param {(name: string) => boolean} hasCommand
 */
export function manualInstallInstructions(debianNames, hasCommand) {
  const manager = Object.entries(managers).find(([name]) => hasCommand(name))?.[1];
  if (manager === undefined) {
    const list = debianNames.map((name) => descriptions[name] ?? name).join(', ');
    return `Missing packages: ${list}. Install them, then try again.`;
  }
  const { install, names } = manager;
  const packages = debianNames.map((name) => names[name] ?? name).join(' ');
  return `Missing packages: ${packages}. Run this, then try again:\n  sudo ${install} ${packages}`;
}
