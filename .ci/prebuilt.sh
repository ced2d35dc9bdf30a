# Functions that test one module at a time against jars that are built once. In a single Maven build, a module waits
# for the tests of its dependencies, and most modules form one chain. Source this file in the root of the checkout.

modules() { sed -n 's|.*<module>\(.*\)</module>.*|\1|p' pom.xml; }

# install_jars [MAVEN OPTIONS]: builds all modules into a temporary repository, which exists until the script ends. It
# shares everything with the user's repository, except the artifacts of this project.
install_jars() {
    repository="$(mktemp -d)"
    trap 'rm -rf "$repository"' EXIT
    trap 'exit 130' INT TERM
    mkdir -p "$repository/io" "$HOME/.m2/repository/io"
    find "$HOME/.m2/repository" -mindepth 1 -maxdepth 1 ! -name io -exec ln -s -t "$repository" {} +
    find "$HOME/.m2/repository/io" -mindepth 1 -maxdepth 1 ! -name ratiskv -exec ln -s -t "$repository/io" {} +

    # The jars are recreated, so that none is shaded twice.
    ./mvnw -B -q "-Dmaven.repo.local=$repository" -DskipTests -DskipITs -Dmaven.jar.forceCreation "$@" install

    # The published POMs omit shaded dependencies. With the original ones, tests get the class path of a single build.
    for module in . $(modules); do
        artifact="$(sed -n '/<parent>/,/<\/parent>/d; s|.*<artifactId>\(.*\)</artifactId>.*|\1|p' "$module/pom.xml" | head -n 1)"
        # Maven installs hard links, through which a copy would change the build's own files.
        find "$repository/io" -path "*/ratiskv/$artifact/*.pom" -exec rm {} \; -exec cp "$module/pom.xml" {} \;
    done
}

# test_module MODULE MAVEN ARGUMENTS
test_module() {
    # Failsafe would add the failures of its previous run.
    rm -f "$1/target/failsafe-reports/failsafe-summary.xml"
    ./mvnw -B -T1 "-Dmaven.repo.local=$repository" -Dtests.prebuilt -pl "$@"
}
