import { strict as assert } from 'node:assert';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setUpPackages } from '../../../scripts/lib/debianPackages.mjs';

/** Uses fake Debian programs that log their calls. `make` appears once apt-get has installed it. */
describe('setting up Debian packages', () => {
  const { PATH, PROXBOX_CHROMIUM } = process.env;
  const { getuid } = process;
  const { write } = process.stderr;
  let folder: string;

  const putProgram = (name: string, script: string): void => {
    const file = path.join(folder, name);
    writeFileSync(file, `#!/bin/sh\n${script}\n`);
    chmodSync(file, 0o755);
  };
  const logged = (name: string): string => `echo "${name} $*" >> "${folder}/log"`;
  const calls = (): string[] => readFileSync(path.join(folder, 'log'), 'utf8').trim().split('\n');

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-packages-'));
    symlinkSync('/bin/sh', path.join(folder, 'sh'));
    putProgram('env', 'while case "$1" in *=*) true;; *) false;; esac; do shift; done; exec "$@"');
    putProgram('dpkg', logged('dpkg'));
    putProgram('dpkg-query', 'true');
    putProgram(
      'apt-get',
      `${logged('apt-get')}; case "$*" in *" install "*) echo '#!/bin/sh' > "${folder}/make"; /bin/chmod +x "${folder}/make";; esac`,
    );
    process.env.PATH = folder;
    process.getuid = () => 0;
    // Hide the progress lines of the fake installation.
    process.stderr.write = () => true;
  });

  afterEach(() => {
    process.stderr.write = write;
    process.env.PATH = PATH;
    if (PROXBOX_CHROMIUM === undefined) delete process.env.PROXBOX_CHROMIUM;
    else process.env.PROXBOX_CHROMIUM = PROXBOX_CHROMIUM;
    if (getuid) process.getuid = getuid;
    rmSync(folder, { recursive: true, force: true });
  });

  it('installs a missing package only once', async () => {
    await setUpPackages(['make']);
    assert.match(calls().at(-1) ?? '', /^apt-get .* install --no-install-recommends make$/);
    const count = calls().length;
    await setUpPackages(['make']);
    assert.equal(calls().length, count);
  });

  it('completes an interrupted installation even if the program already exists', async () => {
    process.env.PROXBOX_CHROMIUM = path.join(folder, 'dpkg');
    putProgram(
      'dpkg-query',
      `[ -e "${folder}/configured" ] || printf 'Package: chromium\\nStatus: install ok unpacked\\nPriority: optional\\n'`,
    );
    putProgram('dpkg', `${logged('dpkg')}; : > "${folder}/configured"`);
    await setUpPackages(['chromium']);
    const [, configure, install] = calls();
    assert.equal(configure, 'dpkg --configure -a');
    assert.match(install ?? '', /install --no-install-recommends chromium$/);
  });

  it('waits while another program holds the package lock', async () => {
    putProgram(
      'apt-get',
      `${logged('apt-get')}
if [ ! -e "${folder}/tried" ]; then : > "${folder}/tried"; echo 'E: Could not get lock /var/lib/apt/lists/lock.' >&2; exit 100; fi
: > "${folder}/make"; /bin/chmod +x "${folder}/make"`,
    );
    await setUpPackages(['make'], { retryDelayMs: 1 });
    assert.equal(calls().filter((call) => call.endsWith(' update')).length, 2);
    assert.ok(existsSync(path.join(folder, 'make')));
  });

  it('prints the right installation command if it has no root access', async () => {
    process.getuid = () => 1000;
    await assert.rejects(
      setUpPackages(['make']),
      /as root, then .*\n {2}apt-get update && apt-get install .* make$/,
    );
    putProgram('sudo', 'exit 1');
    await assert.rejects(
      setUpPackages(['make']),
      /\n {2}sudo apt-get update && sudo apt-get install .* make$/,
    );
  });

  it('looks for no Linux paths on macOS', async () => {
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    try {
      await assert.rejects(
        setUpPackages(['fonts-dejavu-core', 'libpq-dev']),
        /packages: the libpq headers\./,
      );
      putProgram('pg_config', 'true');
      await setUpPackages(['fonts-dejavu-core', 'libpq-dev']);
    } finally {
      Object.defineProperty(process, 'platform', { value: platform });
    }
  });

  it("uses the distribution's package names on machines without apt", async () => {
    rmSync(path.join(folder, 'apt-get'));
    await assert.rejects(setUpPackages(['make']), /^Error: Missing packages: make\. Install them/);
    putProgram('dnf', 'true');
    await assert.rejects(setUpPackages(['g++', 'make']), /sudo dnf install gcc-c\+\+ make$/);
  });
});
