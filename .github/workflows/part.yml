name: One part of a script in .ci

on:
  workflow_call:
    inputs:
      script: {type: string, required: true}
      part: {type: string, required: true}
      privileges: {type: string, required: true}

permissions:
  contents: read

jobs:
  part:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The scripts install Debian's packages.
    container:
      image: buildpack-deps:bookworm
      options: --init ${{ inputs.privileges }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The compatibility gates build the releases from git.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: ./mvnw --version && dirname ~/.m2/wrapper/dists/*/*/bin/mvn >>"$GITHUB_PATH"
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: actions/setup-python@v5
        with:
          python-version: "3.15"
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2/repository
            /root/.cache/holdfast-releases
          key: ${{ inputs.part }}-${{ hashFiles('**/pom.xml', '.ci/releases') }}
          restore-keys: ${{ inputs.part }}-
      # The scripts look in $HOME for the libraries that Maven keeps in the account's home directory.
      - run: HOME=/root .ci/${{ inputs.script }} ${{ inputs.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ inputs.part }}
          path: |
            **/target/*-reports/
            target/deep/
