name: A script of .ci on Debian 12

on:
  workflow_call:
    inputs:
      script:
        type: string
        required: true
      step:
        type: string
        default: ""
      seed:
        type: string
        default: ""

permissions:
  contents: read

jobs:
  script:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      # Some tests mount file systems. Nodes outlive their parents, so an init process has to reap them.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Git refuses a clone that belongs to another user, here that of the runner.
      - run: chown -R root .
      - run: '"$SCRIPT" ${STEP:+"$STEP"}'
        env:
          SCRIPT: ${{ inputs.script }}
          STEP: ${{ inputs.step }}
          TEST_SEED: ${{ inputs.seed }}
