# The variables and functions that the scripts of the lab and of .ci share. Source this file.
scripts=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=${scripts%/lab/src/main/sh}
# What must survive mvn clean: the released builds, and the results of the release check and the soak.
cache=$root/lab/.cache
# The oldest release of Node.js that the site and the check of the page accept.
node_major=26
# install-programs fills this directory.
[[ :$PATH: == *":$root/lab/target/tools/bin:"* ]] || export PATH=$PATH:$root/lab/target/tools/bin

# Prints the comment at the top of the running script.
describe() {
  sed -n '2,${/^#/!q;s/^# \{0,1\}//p;}' "$0"
}

# answer_help ARGUMENT...: describes the running script and exits, if the first argument asks for that.
answer_help() {
  if [[ ${1:-} == -h || ${1:-} == --help ]]; then
    describe
    exit
  fi
}

# dispatch FOLDER [NAME ARGUMENT...]: runs the script NAME of a folder beside this file. Without a name, it lists the
# scripts with the first line of their comments.
dispatch() {
  local folder=$scripts/$1 name=${2:---help} script
  if [[ $name == -h || $name == --help ]]; then
    describe
    echo
    for script in "$folder"/*; do
      printf '  %-16s %s\n' "${script##*/}" "$(sed -n '2s/^# //p' "$script")"
    done
  elif [[ $name != */* && -f $folder/$name ]]; then
    exec "$folder/$name" "${@:3}"
  else
    echo "$1: '$name' is not one of: $(cd "$folder" && echo *)" >&2
    exit 2
  fi
}

# run_maven OPTION...: builds and tests, without the executable jars. It goes up to the phase package, as the other scripts
# do. An earlier phase has directories in place of jars on its class paths, so the compiler would compile everything again.
run_maven() {
  (cd "$root" && ./mvnw -B -Dall -Denforcer.skip -Dmaven.source.skip -Dcli.shade.skip package "$@") </dev/null
}

# property NAME: prints a version from the root POM.
property() {
  sed -n "s:.*<$1>\([0-9].*\)</$1>.*:\1:p" "$root/pom.xml" | head -n 1
}

# Prints the number of the last release that has a commit.
last_release() {
  awk '/^[0-9]/ && $2 != "-" { last = $1 } END { print last }' "$root/tests/compatibility/releases.txt"
}

last_release_commit() {
  sed -n "s/^$(last_release) //p" "$root/tests/compatibility/releases.txt"
}

# copy_block DOCUMENT NAME PROJECT: writes the code block that follows the comment <!-- NAME --> to PROJECT/NAME.
copy_block() {
  mkdir -p "$(dirname "$3/$2")"
  awk -v name="<!-- $2 -->" '$0 == name { found = 1 } found && /^```$/ { exit } inside { print } found && /^```./ { inside = 1 }' \
    "$1" >"$3/$2"
  [[ -s $3/$2 ]] || { echo "$1 has no code block $2" >&2; return 1; }
}

# local_repository DIRECTORY: creates a separate local repository with the jars of the last build, and sets the array
# $maven to a command that uses it. Other files come from the user's local repository, or else from Maven Central.
local_repository() {
  local version pom module name folder
  version=$(property revision)
  for pom in "$root"/{bom,consensus-*,integrations/*}/target/.flattened-pom.xml; do
    module=${pom%/target/*}
    name=${module##*/}
    name=consensus-${name#consensus-}
    folder=$1/repository/io/consenso/$name/$version
    mkdir -p "$folder"
    cp "$pom" "$folder/$name-$version.pom"
    [[ ! -f $module/target/$name-$version.jar ]] || cp "$module/target/$name-$version.jar" "$folder"
  done
  local shared="<id>shared</id><url>file://$HOME/.m2/repository</url>
    <releases><checksumPolicy>ignore</checksumPolicy></releases><snapshots><enabled>false</enabled></snapshots>"
  cat >"$1/settings.xml" <<END
<settings>
  <profiles>
    <profile>
      <id>shared</id>
      <repositories><repository>$shared</repository></repositories>
      <pluginRepositories><pluginRepository>$shared</pluginRepository></pluginRepositories>
    </profile>
  </profiles>
  <activeProfiles><activeProfile>shared</activeProfile></activeProfiles>
</settings>
END
  maven=("$root/mvnw" -B -gs "$1/settings.xml" -Dmaven.repo.local="$1/repository")
}

# from_conda NAME=VERSION: installs a package of conda-forge into lab/target/tools, once, and prints its directory.
# With may_install=false, it fails if the package is missing.
from_conda() {
  local prefix=$root/lab/target/tools/${1/=/-}
  if [[ ! -f $prefix/installed ]]; then
    ${may_install:-true} || return 1
    command -v micromamba >/dev/null || { echo "needs $1; install it, or micromamba" >&2; return 1; }
    rm -rf "$prefix"
    micromamba create -q -y -p "$prefix" --override-channels -c conda-forge "$1" </dev/null >&2 || return 1
    touch "$prefix/installed"
  fi
  echo "$prefix"
}

# Prefers the Node.js of install-programs, which exists only if that of the system was missing or too old.
require_node() {
  local version own
  ! own=$(may_install=false from_conda "nodejs=$node_major") || export PATH=$own/bin:$PATH
  version=$(node --version 2>/dev/null) && command -v npm >/dev/null && [[ $version =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= node_major)) ||
    { echo "needs Node.js $node_major or newer with npm: lab/src/main/sh/install-programs npm" >&2; return 1; }
}

# in_browser NAME SCRIPT PACKAGE...: changes to lab/target/NAME, and puts a script of lab/src/test/js there, with Playwright
# and these packages of npm.
in_browser() {
  require_node || return 1
  command -v chromium >/dev/null || { echo "needs Chromium; on Debian: sudo apt-get install chromium" >&2; return 1; }
  mkdir -p "$root/lab/target/$1" && cd "$root/lab/target/$1" && cp "$root/lab/src/test/js/$2" . &&
    npm install --prefix . --silent --no-audit --ignore-scripts playwright-core@1.66.1 "${@:3}"
}

# release_in DIRECTORY: prints the absolute path of a directory that ./release has written.
release_in() {
  [[ -d $1/repository/io/consenso/consensus-bom ]] || { echo "$1 has no release; run ./release" >&2; return 1; }
  (cd "$1" && pwd)
}

released_version() {
  ls "$1/repository/io/consenso/consensus-bom"
}

# free_ports OFFSET...: prints a port such that no socket has it plus one of the offsets, which are below 11,000.
free_ports() {
  local first offset
  while true; do
    first=$((10000 + RANDOM % 9000))
    for offset in "$@"; do
      ! grep -qs ":$(printf %04X $((first + offset))) " /proc/net/tcp{,6} || continue 2
    done
    echo $first
    return
  done
}
