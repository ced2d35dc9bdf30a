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
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        # A push or pull request runs the basic and the extended tier. The schedule and a manual start continue the soak tier.
        command: >-
          ${{ fromJSON(contains(fromJSON('["push", "pull_request"]'), github.event_name)
              && '[".ci/run"]'
              || '[".ci/with-tools ./check faults --minutes 210"]') }}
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
      - uses: actions/checkout@v7
        with:
          # The soak tier builds earlier releases.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # For MySQL, SeaweedFS, Helm and Kustomize, which Debian does not package.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/cache/restore@v6
        if: matrix.command != '.ci/run'
        with:
          path: .ci/soak-results.tsv
          key: soak-${{ github.run_id }}
          restore-keys: soak-
      # Maven ignores the HOME that the runner sets, and the scripts use it to find Maven's repository.
      - run: mkdir -p "$HOME/.m2" && ln -s "$HOME/.m2" ~root/.m2
      - run: ${{ matrix.command }}
      - uses: actions/cache/save@v6
        if: always() && matrix.command != '.ci/run'
        with:
          path: .ci/soak-results.tsv
          key: soak-${{ github.run_id }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            .ci/soak-results.tsv
            target/soak/
            target/released/*/*.log
            **/target/**/*-reports/
            **/target/jepsen-runs/**/report.html
            **/target/jepsen-runs/**/*.log
            **/target/system-runs/*/journal.txt
            **/target/system-runs/**/*.log
