name: nightly
on:
  schedule:
    - cron: 47 0 * * *
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  make:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target:
          - style test
          - advisories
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
          # Each night has new seeds.
          - sim SEEDS=200 FIRST=${{ github.run_number }}0001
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
      - run: make ${{ matrix.target }} SUDO=sudo CHROMIUM=google-chrome EXCEPT=cluster/soak.long
