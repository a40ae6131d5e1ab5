// What the Debian packages of set-up are called by other distributions, so that a person there can install them.

const managers = {
  dnf: {
    install: 'dnf install',
    names: {
      'libkrb5-dev': 'krb5-devel',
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
      'libkrb5-dev': 'krb5',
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
      'libkrb5-dev': 'krb5-devel',
      'g++': 'gcc-c++',
      'fonts-dejavu-core': 'dejavu-fonts',
      'libpq-dev': 'postgresql-devel',
      'redis-tools': 'redis',
      postgresql: 'postgresql-server',
    },
  },
};

const plainNames = {
  'libkrb5-dev': 'the headers of Kerberos',
  'g++': 'a C++ compiler',
  'fonts-dejavu-core': 'a TrueType font',
  chromium: 'Chromium or Chrome (PROXBOX_CHROMIUM may name the executable)',
  python3: 'Python 3',
  'libpq-dev': 'the headers of libpq',
  'redis-tools': 'Redis or Valkey',
  postgresql: 'PostgreSQL (PROXBOX_POSTGRES_BIN may name the folder with initdb and postgres)',
};

/** What a person does on a machine without apt. `hasCommand` tells which package manager there is. */
export function adviceWithoutApt(debianNames, hasCommand) {
  const manager = Object.keys(managers).find(hasCommand);
  if (manager === undefined) {
    const things = debianNames.map((name) => plainNames[name] ?? name).join(', ');
    return `Missing on this machine: ${things}. Install them, then run the command again.`;
  }
  const { install, names } = managers[manager];
  const packages = debianNames.map((name) => names[name] ?? name).join(' ');
  return `Missing on this machine: ${packages}. Run this, then run the command again:\n  sudo ${install} ${packages}`;
}
