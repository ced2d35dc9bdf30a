# Locates Java, the jars and the cache directory. Sourced by the launchers in bin, which set `program` to their name for
# messages. All errors exit with code 6. These scripts must also run on macOS, which has bash 3.2 and BSD tools.

fail() {
    echo "$program: $1" >&2
    exit 6
}

# Sets java, java_home and java_version.
find_java() {
    [[ "$OSTYPE" != msys* && "$OSTYPE" != cygwin* ]] || fail 'on Windows, run bin\kvctl.cmd or mvnw.cmd in PowerShell or cmd'
    if [[ -n "${JAVA_HOME:-}" ]]; then
        java="$JAVA_HOME/bin/java"
        [[ -x "$java" ]] || fail "JAVA_HOME is $JAVA_HOME, where there is no bin/java: set it to a Java 25 or newer, or unset it"
    else
        java="$(command -v java || true)"
        # On macOS, /usr/bin/java is a stub that exists even without a JDK.
        if [[ "$java" == /usr/bin/java && -x /usr/libexec/java_home ]]; then
            java="$(/usr/libexec/java_home 2>/dev/null || true)/bin/java"
        fi
        [[ -x "$java" ]] || fail "there is no Java: install Java 25 or newer (Debian and Ubuntu: apt install openjdk-25-jre-headless), or set JAVA_HOME"
    fi
    java_home="$(dirname "$(dirname "$(readlink -f "$java")")")"
    local about="" number='(1\.)?([0-9]+)'
    # Reading the version from this file avoids starting a JVM, which would take longer than the rest of this script.
    [[ ! -r "$java_home/release" ]] || about="$(<"$java_home/release")"
    if [[ ! "$about" =~ JAVA_VERSION=\"$number ]]; then
        about="$("$java" -version 2>&1 || true)"
        [[ "$about" =~ version\ \"$number ]] || fail "$java does not run: set JAVA_HOME to a Java 25 or newer; it says: ${about%%$'\n'*}"
    fi
    java_version="${BASH_REMATCH[2]}"
    ((java_version >= 25)) || fail "$java is Java $java_version, which is too old: install Java 25 or newer, or set JAVA_HOME to one"
}

# class_path DIRECTORY NAME [JAR]: prints JAR and the jars listed in NAME.classpath, relative to DIRECTORY. In a
# release, the second line of that file is the total size of the jars in bytes.
class_path() {
    local again="unpack the release again, on a disk with room for all of it" names=() name jars=("${@:3}") bytes="" sizes
    [[ "$1" != *:* ]] || fail "Java cannot run from $1: move it to a directory without a colon in its name"
    [[ ! -r "$1/$2.classpath" ]] || { IFS=: read -r -a names && read -r bytes; } <"$1/$2.classpath" || true
    for name in "${names[@]:-$2.classpath}"; do
        jars+=("$1/$name")
    done
    for name in "${jars[@]}"; do
        [[ -r "$name" ]] || fail "$name is missing: $again"
    done
    if [[ -n "$bytes" ]]; then
        sizes="$(wc -c "${jars[@]}")"
        [[ "${sizes##*$'\n'}" =~ ^\ *$bytes\  ]] || fail "$1 is not complete: $again"
    fi
    local IFS=:
    echo "${jars[*]}"
}

# server_options NAME HEAP: sets `options` to the JVM options of a member or a gateway.
server_options() {
    options=("@$root/lib/$1.options")
    # Makes G1 the default also with one CPU or less than 2 GiB, without selecting it. Java 26 deprecates the option.
    ((java_version >= 26)) || options+=(-XX:+AlwaysActAsServerClassMachine)
    # By default, the initial heap is 1/64 of the machine's memory, and the JVM fills it before it collects old objects.
    options+=(-Xms192m "-Xmx$2")
}

# allow_collector OPTIONS: if the user selects a garbage collector, adds to `options` what deselects the launcher's. A
# JVM does not start with two.
allow_collector() {
    local collector='.*(-XX:[+]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC)'
    if [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $1" =~ $collector ]]; then
        options+=(-XX:-UseSerialGC -XX:-UseParallelGC "${BASH_REMATCH[1]}")
    fi
}

# Sets cache to a directory that this user owns, or to an empty string if there is none.
find_cache() {
    cache="${CACHE_DIRECTORY:-}"
    if [[ -z "$cache" && -n "${XDG_CACHE_HOME:-${HOME:-}}" ]]; then
        cache="${XDG_CACHE_HOME:-$HOME/.cache}/ratis-kv"
    fi
    [[ -z "$cache" || -d "$cache" ]] || mkdir -p "$cache" 2>/dev/null || cache=""
}

# Without a UTF-8 locale, Java handles only ASCII in keys, file names and the installation path.
if [[ "$(locale charmap 2>/dev/null || true)" == ANSI_X3.4-1968 ]]; then
    { export LC_ALL=C.UTF-8; } 2>/dev/null
fi
