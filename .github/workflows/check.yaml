# Checks each pull request, and main: format, lint, types, unit tests and generated files.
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
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts
      - run: npm run check
