name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  develop:
    name: kvctl and kv-junit on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        include:
          # macOS has bash 3.2 in /bin.
          - {os: macos-15, kvctl: /bin/bash bin/kvctl, maven: ./mvnw, tests: 'KvClusterIT,SyncSmokeIT'}
          # PostgreSQL does not start for this runner's user, who is an administrator.
          - {os: windows-2025, kvctl: bin/kvctl.cmd, maven: ./mvnw.cmd, tests: KvClusterIT}
          - {os: ubuntu-24.04-arm, kvctl: bin/kvctl, maven: ./mvnw, tests: 'KvClusterIT,SyncSmokeIT'}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 25
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Run the commands of the README
        run: |
          ${{ matrix.kvctl }} up
          ${{ matrix.kvctl }} put greeting hello
          ${{ matrix.kvctl }} kill leader
          ${{ matrix.kvctl }} get greeting | grep hello
          ${{ matrix.kvctl }} down
      - name: Test the native parts
        run: >-
          ${{ matrix.maven }} -B verify -pl kv-client/junit,kv-client/sql-sync -am
          -Dtest=PlatformTest,NativeCodeTest -Dit.test=${{ matrix.tests }}
          -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ matrix.os }}
          include-hidden-files: true
          path: |
            .ratis-kv/*/server.log
            **/target/*-reports/
