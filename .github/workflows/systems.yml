# Runs the two commands of the README, and then the installed package, on each system and shell.
# .ci/run checks this file with actionlint, but the workflow has not run on GitHub yet.
name: Systems
on: [push, pull_request]
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, shell: bash }
          - { os: ubuntu-latest, shell: bash, npm: 12 }
          - { os: macos-latest, shell: bash }
          - { os: windows-latest, shell: cmd }
          - { os: windows-latest, shell: powershell }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: ${{ matrix.shell }}
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - if: matrix.npm
        run: npm install --global npm@${{ matrix.npm }}
      # PowerShell can drop a -- without quotes, and npm 12 then refuses the flags.
      - run: npm start "--" --for 8s --kill-one
      - run: npm test
      - run: node test/systems/run.js
