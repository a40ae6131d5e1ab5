import { strict as assert } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { unpackDebianPostgres } from '../../../scripts/lib/postgres.mjs';

/** Uses fake Debian programs that offer a server and one missing library. Each package unpacks one file. */
describe('PostgreSQL from Debian packages', () => {
  const { PATH } = process.env;
  const { write } = process.stderr;
  let folder: string;

  const putProgram = (name: string, script: string): void => {
    const file = path.join(folder, name);
    writeFileSync(file, `#!/bin/sh\n${script}\n`);
    chmodSync(file, 0o755);
  };

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-postgres-'));
    putProgram(
      'apt-get',
      `case "$*" in
*install*) echo 'Inst libc6 [2.41-1] (2.41-2 Debian [amd64])'
  for name in libicu76 libllvm19 ssl-cert postgresql-common postgresql-17 postgresql; do echo "Inst $name (1 Debian [amd64])"; done ;;
*download*) echo "$*" > "${folder}/downloaded"; : > postgresql-17.deb; : > libicu76.deb ;;
esac`,
    );
    putProgram(
      'dpkg-deb',
      `case "$2" in
*postgresql*) mkdir -p "$3/usr/lib/postgresql/17/bin" "$3/usr/lib/postgresql/17/lib"
  printf '#!/bin/sh\\necho "$LD_LIBRARY_PATH $*"' > "$3/usr/lib/postgresql/17/bin/initdb"
  chmod +x "$3/usr/lib/postgresql/17/bin/initdb" ;;
*) mkdir -p "$3/usr/lib/x86_64-linux-gnu" ;;
esac`,
    );
    process.env.PATH = `${folder}:${PATH}`;
    process.stderr.write = () => true;
  });

  afterEach(() => {
    process.stderr.write = write;
    process.env.PATH = PATH;
    rmSync(folder, { recursive: true, force: true });
  });

  it('is unpacked with its missing libraries and runs from any location', async () => {
    const dir = path.join(folder, 'part');
    mkdirSync(dir);
    await unpackDebianPostgres(dir);
    assert.match(
      readFileSync(path.join(folder, 'downloaded'), 'utf8'),
      / download postgresql-17 postgresql-client-17 libicu76\n$/,
    );
    const copy = path.join(folder, 'a copy');
    cpSync(dir, copy, { recursive: true });
    rmSync(dir, { recursive: true });
    const output = execFileSync(path.join(copy, 'bin', 'initdb'), ['-D', 'x y'], {
      encoding: 'utf8',
      env: { PATH },
    });
    assert.equal(output, `${copy}/bin/../usr/lib/x86_64-linux-gnu -D x y\n`);
  });
});
