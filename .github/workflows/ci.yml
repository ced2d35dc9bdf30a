name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.command }} on JDK ${{ matrix.java }}
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
        # A push or pull request runs the basic and the extended tier. The schedule and a manual start run the soak tests.
        command: >-
          ${{ fromJSON(contains(fromJSON('["push", "pull_request"]'), github.event_name)
              && '[".ci/run"]'
              || '[".ci/with-tools ./check faults shared", ".ci/with-tools ./check faults alone", ".ci/with-tools ./check faults runs"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.command == '.ci/run' && 90 || 300 }}
    # .ci/with-tools installs Debian packages as root, and the fault tests create network namespaces and mount file systems.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what the actions need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git bzip2 procps
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      # For MySQL, SeaweedFS, Helm and Kustomize, which Debian does not package.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            **/target/**/*-reports/
            **/target/jepsen-runs/**/report.html
            **/target/jepsen-runs/**/*.log
            **/target/system-runs/*/journal.txt
            **/target/system-runs/**/*.log
