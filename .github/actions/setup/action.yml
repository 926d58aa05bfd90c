name: Set up the build
description: Installs what .ci/run expects to find on Debian. That script installs the remaining tools.
runs:
  using: composite
  steps:
    - name: Install the basic tools
      shell: bash
      run: |
        apt-get install -y -qq --no-install-recommends bzip2 unzip curl procps python3 zstd
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    # The scripts download Maven through ./mvnw.
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: '25'
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
    # Maven uses root's home directory, whatever the runner sets HOME to.
    - uses: actions/cache@v4
      with:
        path: /root/.m2/repository
        key: maven-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-
