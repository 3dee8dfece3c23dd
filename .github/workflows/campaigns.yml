name: Campaigns

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Leave it empty for a fresh one.

permissions:
  contents: read

jobs:
  campaigns:
    uses: ./.github/workflows/debian.yml
    with:
      script: .ci/campaigns
      seed: ${{ inputs.seed || '' }}
