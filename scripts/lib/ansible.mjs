// Installs Ansible, which runs the playbook of the manual in a test.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, isWindows, runStep } from './base.mjs';

const venvDir = path.join(cacheDir, 'ansible');
const program = path.join(venvDir, 'bin', 'ansible-playbook');

/**
 * Returns the path of `ansible-playbook`, and first installs ansible-core from PyPI if it is missing. Returns undefined
 * without Python 3.11 and its venv module.
 */
export async function setUpAnsible() {
  if (existsSync(program)) return program;
  if (
    isWindows ||
    spawnSync('python3', ['-c', 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))']).status !== 0
  )
    return undefined;
  await runStep('Python environment for Ansible', 'python3', ['-m', 'venv', '--clear', venvDir]);
  await runStep('Ansible', path.join(venvDir, 'bin', 'pip'), [
    'install',
    '--no-compile',
    'ansible-core~=2.19.0',
  ]);
  return program;
}
