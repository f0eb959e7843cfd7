# Looks for known vulnerabilities in the npm packages that build a release or go into one.
name: audit
on:
  schedule:
    - cron: '17 5 * * 1'
  pull_request:
    paths: [package-lock.json, tools/plugin/package-lock.json]
  workflow_dispatch:

permissions: {}

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        folder: [., tools/plugin]
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
          package-manager-cache: false
      # The libraries of the agent are devDependencies, and the image has them.
      - run: npm audit --package-lock-only --include=dev --audit-level=moderate
        working-directory: ${{ matrix.folder }}
