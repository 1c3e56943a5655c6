name: evidence
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - id: list
        run: node test/evidence/nightly.ts >>"$GITHUB_OUTPUT"
  # Together, the parts take longer than a job may run. So each gets its own runner, and with it an empty disk.
  evidence:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@v6
        with: { go-version: '1.27' }
      - uses: actions/setup-python@v6
        with: { python-version-file: .python-version }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v3
      # Some suites need root.
      - run: sudo env "PATH=$PATH" make evidence PART=${{ matrix.part }} DISK=/mnt
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: 'evidence-${{ matrix.part }}', path: .cache/evidence, include-hidden-files: true }
