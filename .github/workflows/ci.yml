name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The script names its steps itself, so a new one cannot be forgotten here.
  list:
    name: List the steps of .ci/run
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: .ci/run --list | jq --raw-input --raw-output '"names=\(split(" "))"' >>"$GITHUB_OUTPUT"

  linux:
    name: .ci/run ${{ matrix.step }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.names) }}
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/run
      step: ${{ matrix.step }}

  # macOS is not a tested platform yet, so a failure there does not block a change.
  macos:
    name: Tests on macOS
    runs-on: macos-latest
    timeout-minutes: 60
    continue-on-error: true
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm test
