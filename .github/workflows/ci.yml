name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        part: [default, extended, packaging]
    uses: ./.github/workflows/part.yml
    with:
      script: run
      part: ${{ matrix.part }}
      # The disk fault tests trace processes.
      privileges: --cap-add SYS_PTRACE
