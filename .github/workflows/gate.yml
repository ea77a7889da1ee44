name: Gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 100
    # The tests install packages of Debian 12, and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get -q update && apt-get -q -y --no-install-recommends install ca-certificates curl git maven openssl perl procps unzip
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades compile the released commits.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system safe.directory '*'
      - uses: ./.github/actions/toolchain
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports
          path: |
            target/*.log
            */*/target/*-reports

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: mvn -B -ntp verify
