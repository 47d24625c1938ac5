#!/usr/bin/env bash
# Runs Maven. Installs what is missing first: a JDK as a Debian package, Maven from Maven Central into ~/.m2/wrapper.
# MVNW_REPOURL replaces the address of Maven Central.
set -euo pipefail

version=3.10.3
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
wrapper=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper
mvn=$wrapper/apache-maven-$version/bin/mvn

has_jdk() {
  local major
  major=$("${JAVA_HOME:+$JAVA_HOME/bin/}javac" -version 2>&1 | sed -n 's/^javac \([0-9]*\).*/\1/p') || return 1
  [[ ${major:-0} -ge 25 ]]
}

has_maven() {
  local found
  found=$(mvn -v 2>/dev/null | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p') || return 1
  [[ -n $found && $(printf '%s\n' 3.10.0 "$found" | sort -V | head -n 1) == 3.10.0 ]]
}

install_packages() {
  [[ $(id -u) -eq 0 ]] && command -v apt-get >/dev/null || return 1
  echo "installing $*..." >&2
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -q </dev/null >&2 && apt-get install -q -y --no-install-recommends "$@" </dev/null >&2
}

download_maven() {
  echo "downloading Maven $version..." >&2
  mkdir -p "$wrapper"
  local new url=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}/org/apache/maven/apache-maven/$version
  new=$(mktemp -d "$wrapper/new.XXXXXX")
  curl -fL --progress-bar -o "$new/maven.tar.gz" "$url/apache-maven-$version-bin.tar.gz"
  if [[ $( (sha512sum || shasum -a 512) 2>/dev/null <"$new/maven.tar.gz") != "$sha512 "* ]]; then
    echo "mvnw: the downloaded Maven has a wrong checksum: $new/maven.tar.gz" >&2
    exit 1
  fi
  tar -xzf "$new/maven.tar.gz" -C "$new"
  [[ -x $mvn ]] || mv "$new/apache-maven-$version" "$wrapper"
  rm -rf "$new"
}

packages=()
has_jdk || packages+=(openjdk-25-jdk-headless)
if has_maven; then
  mvn=mvn
elif [[ ! -x $mvn ]] && ! command -v curl >/dev/null; then
  packages+=(curl ca-certificates)
fi
if ((${#packages[@]})) && ! { install_packages "${packages[@]}" && has_jdk; }; then
  echo "mvnw: packages are missing: sudo apt-get install ${packages[*]} (or set JAVA_HOME to any JDK from 25 on, and install curl)" >&2
  exit 1
fi
[[ $mvn == mvn || -x $mvn ]] || download_maven
exec "$mvn" "$@"
