# Tests each pull request, and main, at the level core: with real servers and a local cluster.
name: check
on:
  pull_request:
  push:
    branches: [main]

permissions: {}

# A new commit ends the check of the one before.
concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    permissions:
      contents: read
    uses: ./.github/workflows/as-root.yaml
    with:
      name: core
      command: .ci/run

  # What the README offers without root: on the oldest Node that it names, and on a Mac.
  portable:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, node: '26.10.0' }
          - { os: macos-15, node: '26' }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: ${{ matrix.node }}
          package-manager-cache: false
      - run: npm ci --ignore-scripts
      - run: npm run check
