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
  make:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        target:
          - style test
          - long SHARD=1/3
          - long SHARD=2/3
          - long SHARD=3/3
          - processes SHARD=1/4
          - processes SHARD=2/4
          - processes SHARD=3/4
          - processes SHARD=4/4
          # The soak limits how long writes wait, so it gets the cores for itself.
          - only FILES=cluster/soak.long
          - e2e
    steps:
      - uses: actions/checkout@v4
        with:
          # Tests build the earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with: { node-version: 24, cache: npm }
      - uses: mamba-org/setup-micromamba@v2
      # The test with 5 GiB of data doesn't fit into the hour.
      - run: make ${{ matrix.target }} SUDO=sudo CHROMIUM=google-chrome EXCEPT='cluster/soak.long|cli/large-data.long'
