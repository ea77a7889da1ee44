name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/soak --list | jq -Rcn '[inputs]')" >>"$GITHUB_OUTPUT"

  soak:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The tests install packages of Debian 12, and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get -q update && apt-get -q -y --no-install-recommends install ca-certificates bzip2 curl git maven openssl perl procps unzip
      - uses: actions/checkout@v5
        with:
          # The tests of upgrades compile the released commits.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --system safe.directory '*'
      - uses: ./.github/actions/toolchain
      - if: matrix.part == 'kubernetes' || matrix.part == 'transactions' || matrix.part == 'repository'
        uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/soak "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: soak-${{ matrix.part }}
          path: target/soak
