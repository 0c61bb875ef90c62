# Runs the tiers of .ci/run, so that a failure can be reproduced with one local command.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  change:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The history tells which files have changed.
          fetch-depth: 0

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven

      - uses: actions/setup-node@v6
        with:
          node-version: 26

      - uses: mamba-org/setup-micromamba@v2

      - run: .ci/run

      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: '**/target/surefire-reports/'
          if-no-files-found: ignore

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.stage == 'full-size' && 90 || 30 }}
    strategy:
      fail-fast: false
      matrix:
        stage:
          - full-lint
          - workflow
          - alerts
          - long-libraries
          - long-simulations
          - long-commands
          - long-processes
          - jdk-tls
          - other-locale
          - spring-boot
          - browser
          - bench
          - archive
          - release
          - mesh
          - nat
          - deploy-check
          - deploy-test
          - upgrade-test
          - old-programs
          - fault-test
          - clients-faults
          - power-fsync
          - power-os
          - full-size
          - seeds-data
          - seeds-messages
          - seeds-work
          - seeds-all
          - seeds-lifecycle
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The stages upgrade-test and old-programs use an earlier commit.
          fetch-depth: 0

      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven

      - name: Install Node.js
        if: matrix.stage == 'old-programs'
        uses: actions/setup-node@v6
        with:
          node-version: 26

      - name: Install micromamba
        if: contains(fromJSON('["workflow", "clients-faults", "old-programs"]'), matrix.stage) || startsWith(matrix.stage, 'deploy-')
        uses: mamba-org/setup-micromamba@v2

      - name: Run the stage
        env:
          STAGE: ${{ matrix.stage }}
        run: |
          if .ci/run --help | grep -q "^  $STAGE .*needs root"; then
            sudo -E env "PATH=$PATH" .ci/run "$STAGE"
          else
            .ci/run "$STAGE"
          fi

      - name: Keep the test reports and logs
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.stage }}
          path: |
            **/target/surefire-reports/
            target/nat-lab-*/
            target/*-test/
          if-no-files-found: ignore
