name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian packages as root, and the fault tests create network namespaces and mount file systems.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install Java
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git bzip2 procps openjdk-17-jdk-headless
      - uses: actions/checkout@v4
      # For MySQL and SeaweedFS, which Debian does not package.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports
          path: '**/target/*-reports/'
