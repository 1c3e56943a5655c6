name: test
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # Tests build the earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@v6
        with: { go-version: '1.27' }
      - uses: actions/setup-python@v6
        with: { python-version-file: .python-version }
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          SUDO: sudo
          CHROMIUM: google-chrome
