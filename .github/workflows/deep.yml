name: Deep checks

on:
  schedule:
    - cron: "17 3 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deep:
    strategy:
      fail-fast: false
      matrix:
        part: [seeds, faults, drill, processes, jcstress, compatibility, spring, platforms]
    uses: ./.github/workflows/part.yml
    with:
      script: deep
      part: ${{ matrix.part }}
      # The faults of full disks mount volumes in a user namespace.
      privileges: --privileged
