name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        suites:
          - unit contract simulator store service released pve-simulated netbox
          - webview browser host oldest e2e
    runs-on: ubuntu-latest
    # Setup installs Debian's packages as root.
    container:
      image: node:20-bookworm
      options: --init --shm-size=4g
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.suites }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-results-${{ strategy.job-index }}
          path: test-results

  desktop:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci --ignore-scripts
      - name: Download VS Code
        run: |
          node -e "require('@vscode/test-electron').downloadAndUnzipVSCode().then((file) =>
            require('node:fs').appendFileSync(process.env.GITHUB_ENV, 'PROXBOX_VSCODE=' + file + '\n'))"
      - run: npm run test:desktop
