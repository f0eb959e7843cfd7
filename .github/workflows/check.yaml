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
      command: npm test
