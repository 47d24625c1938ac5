# Functions for scripts that build a project outside the checkout. Set $root to the checkout, then source this file.

# property NAME: prints a version from the root POM.
property() {
  sed -n "s:.*<$1>\([0-9].*\)</$1>.*:\1:p" "$root/pom.xml" | head -n 1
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
  for pom in "$root"/{.,bom,consensus-*,integrations/*}/.flattened-pom.xml; do
    module=${pom%/*}
    name=${module##*/}
    [[ $name != . ]] || name=parent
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
