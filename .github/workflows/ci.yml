name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  suites:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(.ci/run --list | jq -cnR '[inputs]')" >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.suite }}
    needs: suites
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.suites.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      SUITE: ${{ matrix.suite }}
      TIER: ${{ (github.event_name == 'push' || github.event_name == 'pull_request') && 'slice' || 'all' }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: Allow the user namespaces that isolate the test cluster's executors
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Make room for PyTorch, Spark and the models
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      - run: .ci/run "$TIER" "$SUITE"
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.suite }}
          path: target/ci/*/log
