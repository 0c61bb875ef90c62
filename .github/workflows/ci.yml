# Each job runs one stage of .ci/run, so that a failure can be reproduced with one local command.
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
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        stage: [workflow, alerts, deploy, lint, verify, demo, mesh, nat, spring-boot, release, newer-jdk]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      # The last version becomes the default.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
          cache: maven

      - name: Install actionlint
        if: matrix.stage == 'workflow'
        run: |
          go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
          echo "$(go env GOPATH)/bin" >> "$GITHUB_PATH"

      - name: Install micromamba
        if: matrix.stage == 'deploy'
        uses: mamba-org/setup-micromamba@v2

      - name: Run the stage
        env:
          STAGE: ${{ matrix.stage }}
        run: |
          export JAVA_HOME_25="$JAVA_HOME_25_X64"
          if [[ $STAGE == nat ]]; then
            sudo -E env "PATH=$PATH" .ci/run nat
          else
            .ci/run "$STAGE"
          fi

      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.stage }}
          path: |
            **/target/surefire-reports/
            target/nat-lab-*/
          if-no-files-found: ignore
