name: evidence
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  evidence:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v4
        with: { node-version: 24, cache: npm }
      - uses: mamba-org/setup-micromamba@v2
      # Some suites need root, and S3 needs the larger disk.
      - run: sudo env "PATH=$PATH" make evidence DISK=/mnt
      - uses: actions/upload-artifact@v4
        if: always()
        with: { name: evidence, path: .cache/evidence, include-hidden-files: true }
