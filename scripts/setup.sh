# Functions that install Java and Maven if they are missing, and rebuild if the sources have changed. This file is sourced, not
# executed, and needs ROOT to be set. Messages go to stderr, because stdout belongs to the command.

. "$ROOT/scripts/launch.sh"
. "$ROOT/scripts/modules.sh"

MAVEN_VERSION=3.10.3
MAVEN_SHA256=2de8fb0ea3128cf57d070602a2aa05821647943e1e09bd36f29eb1f7b2bd935d
DOWNLOADED_MAVEN=${MAVEN_USER_HOME:-${HOME:-$ROOT/target}/.m2}/wrapper/belay/apache-maven-$MAVEN_VERSION

# A JRE is enough to run Belay, but building needs javac.
find_jdk()
{
    find_java javac
}

require_java()
{
    find_java || install_jdk
}

# Sets JAVA and MAVEN. Maven is downloaded if the system has no recent version, which the distributions do not package.
require_jdk_and_maven()
{
    find_jdk || install_jdk

    MAVEN=mvn
    if ! command -v mvn >/dev/null || run_maven --version | grep -qE 'Apache Maven (2|3\.[0-9])\.'
    then
        MAVEN=$DOWNLOADED_MAVEN/bin/mvn
        # MAVEN_OPTS may name a trust store or a proxy. It is unquoted on purpose, so that it is split into words.
        # shellcheck disable=SC2086
        [ -x "$MAVEN" ] ||
            "$JAVA" ${MAVEN_OPTS:-} "$ROOT/scripts/MavenDownload.java" "$MAVEN_VERSION" "$MAVEN_SHA256" "$DOWNLOADED_MAVEN" ||
            fail "Maven 3.10 or later is required: install it, or set MVNW_REPOURL to the URL of a Maven repository"
    fi
}

# Succeeds if this user can run apt, and sets AS_ROOT to the command prefix for that.
can_install()
{
    AS_ROOT=
    command -v apt-get >/dev/null && { [ "$(id -u)" -eq 0 ] || { AS_ROOT=sudo && command -v sudo >/dev/null; }; }
}

# Installs a JDK with apt, and sets JAVA. Older distributions have one only if Temurin's package source has been added.
install_jdk()
{
    command -v apt-get >/dev/null || fail "JDK $JAVA_RELEASE_MIN or later is required: install it and try again"
    can_install ||
        fail "a JDK is required. Run as root: apt-get update && apt-get install -y openjdk-$JAVA_RELEASE_MIN-jdk-headless"

    say "installing JDK $JAVA_RELEASE_MIN with apt"
    run_apt update || fail "apt-get update failed: see above"
    PACKAGE=$(first_available "openjdk-$JAVA_RELEASE_MIN-jdk-headless" "temurin-$JAVA_RELEASE_MIN-jdk")
    [ -n "$PACKAGE" ] ||
        fail "apt offers no JDK $JAVA_RELEASE_MIN on this system: install one, such as Eclipse Temurin, and set JAVA_HOME"

    # Slim images omit the man page directory, without which the JDK package fails to install.
    $AS_ROOT mkdir -p /usr/share/man/man1
    run_apt install -y --no-install-recommends "$PACKAGE" || fail "installation failed; try as root: apt-get install -y $PACKAGE"
    find_jdk || fail "JDK $JAVA_RELEASE_MIN or later was not found after its installation; set JAVA_HOME"
}

# Installs the Redis clients that the tests of the gateway use. A failure is only reported, and those tests are then skipped.
# The package redis-server is not needed, and would start a service: the package of tools contains the server's program.
install_test_tools()
{
    PACKAGES=
    command -v redis-check-rdb >/dev/null || command -v valkey-check-rdb >/dev/null || PACKAGES=redis-tools
    /usr/bin/python3 -c 'import redis' 2>/dev/null || PACKAGES="${PACKAGES:+$PACKAGES }python3-redis"
    command -v node >/dev/null || PACKAGES="${PACKAGES:+$PACKAGES }nodejs"
    [ -d /usr/share/nodejs/redis ] || PACKAGES="${PACKAGES:+$PACKAGES }node-redis"
    command -v gcc >/dev/null && [ -f /usr/include/stdio.h ] || PACKAGES="${PACKAGES:+$PACKAGES }gcc libc6-dev"
    [ -f /usr/include/hiredis/hiredis.h ] || PACKAGES="${PACKAGES:+$PACKAGES }libhiredis-dev"
    [ -n "$PACKAGES" ] || return 0

    if can_install
    then
        say "installing the missing test tools ($PACKAGES) with apt"
        # PACKAGES is unquoted on purpose, so that it is split into words.
        # shellcheck disable=SC2086
        run_apt update && run_apt install -y --no-install-recommends $PACKAGES && return
    fi

    say "some tests of the Redis gateway will be skipped, because these packages could not be installed: $PACKAGES"
}

run_apt()
{
    say "${AS_ROOT:+$AS_ROOT }apt-get $*"
    $AS_ROOT env DEBIAN_FRONTEND=noninteractive apt-get -q -o Dpkg::Use-Pty=0 "$@" </dev/null >&2
}

first_available()
{
    for PACKAGE
    do
        if apt-cache show "$PACKAGE" >/dev/null 2>&1
        then
            echo "$PACKAGE"
            return
        fi
    done
}

# Prints the JVM flag for huge pages if the kernel offers them on request. They save page faults, but elsewhere the JVM warns.
huge_pages_flag()
{
    ! grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled || echo -XX:+UseTransparentHugePages
}

# Runs Maven with the selected Java, without prompts, colours or progress bars. The C2 compiler is disabled because a build is too
# short to repay its cost, which halves the CPU time of javac. The initial heap is enlarged because a small one spends a tenth of
# that time on garbage collection.
run_maven()
{
    (cd "$ROOT" && MAVEN_OPTS="-Djansi.noreset=true -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:InitialRAMPercentage=6 \
        -XX:ReservedCodeCacheSize=128m --sun-misc-unsafe-memory-access=allow $(huge_pages_flag) ${MAVEN_OPTS:-}" \
        JAVA_HOME=$(dirname "$(dirname "$(readlink -f "$JAVA")")") "$MAVEN" -B -ntp -Dstyle.color=never "$@" </dev/null)
}

# Runs Maven, and prints only a progress line per module and any errors.
run_build()
{
    { run_maven "$@" 2>&1 || echo "$MAVEN_FAILED"; } | show_progress >&2 || fail "the build failed: see above"
}

MAVEN_FAILED='belay: Maven failed'

show_progress()
{
    WARNINGS=
    while IFS= read -r LINE
    do
        case $LINE in
            "[INFO] Building Belay :: "*]) echo "$LINE" | sed 's/.* :: \(.*\) [0-9][^ ]* *\[\(.*\)\/\(.*\)\]/belay:   \1 (\2 of \3)/' ;;
            "[INFO] Building Belay "*]) echo "$LINE" | sed 's/.*\[\(.*\)\/\(.*\)\]/belay:   parent (\1 of \2)/' ;;
            "[INFO]"* | "") ;;
            "[WARNING]"*) WARNINGS="$WARNINGS$LINE
" ;;
            "$MAVEN_FAILED")
                printf '%s' "$WARNINGS" # The compiler treats warnings as errors.
                return 1 ;;
            *) printf '%s\n' "$LINE" ;;
        esac
    done
}

# Succeeds if the main sources of the module "$1" use the test jars of other modules.
needs_test_jars()
{
    [ "$1" = bench/jmh ] || [ "$1" = bench/simulator ]
}

# Builds the module "$1" and its dependencies, without the checks that scripts/test runs.
build_module()
{
    TESTS=-Dmaven.test.skip=true
    ! needs_test_jars "$1" || TESTS=-DskipTests
    run_build -T 2 -Denforcer.skip "$TESTS" package -pl "$1" -am
}

# The modification time of this file is the start time of the last successful build.
STAMP=bench/target/belay/.built

# Succeeds if a source of the product, or one of the further paths, is newer than the file "$1". Directories count too, because
# deleting a source updates the modification time of its directory. Patterns that match nothing are ignored.
has_newer_source()
{
    BUILT=$1
    shift
    [ -n "$(cd "$ROOT" && find pom.xml .mvn ./*/pom.xml ./*/src/main engine/*/*/pom.xml engine/kv/*/src/main "$@" \
        $(for LAYER in sbe-schemas journal media-driver engine; do echo "$LAYER"/*/pom.xml "$LAYER"/*/src/main; done) \
        -newer "$BUILT" -print -quit 2>/dev/null)" ]
}

is_built()
{
    [ -f "$ROOT/$STAMP" ] && [ -f "$ROOT/bench/target/belay/belay.jar" ] && ! has_newer_source "$STAMP"
}

# Runs the build command "$@" under a lock, because concurrent Maven builds in one tree corrupt each other's output.
build_exclusively()
{
    mkdir -p "$ROOT/target"
    (
        flock 9
        delete_stale_classes
        "$@" 9>&-
    ) 9>"$ROOT/target/build.lock"
}

build_if_stale()
{
    if is_built # Another launcher may have built while this one waited for the lock.
    then
        return
    fi

    say "building Belay; this takes about a minute on first use, and later recompiles only what a change affects"
    begin_build
    build_module bench
    end_build
}

begin_build()
{
    touch "$ROOT/target/build.begun"
}

end_build()
{
    mv "$ROOT/target/build.begun" "$ROOT/$STAMP"
}

require_built()
{
    if ! is_built
    then
        require_jdk_and_maven
        build_exclusively build_if_stale || exit
    fi
}

# Some benchmarks are separate modules, with libraries that are not part of the product. Such a module is built on demand, so that
# other commands neither wait for it nor download its dependencies. "$1" is the module's directory.
is_module_built()
{
    FIXTURES=
    ! needs_test_jars "$1" || FIXTURES=$(modules | sed '/^bench/d; s|$|/src/test|')
    # shellcheck disable=SC2086
    [ -f "$ROOT/$1/target/.built" ] && ! has_newer_source "$1/target/.built" "$1/pom.xml" "$1/src/main" $FIXTURES
}

build_module_if_stale()
{
    if is_module_built "$1"
    then
        return
    fi

    say "building $1; this takes about a minute, and happens only on first use or after the sources change"
    touch "$ROOT/target/module.begun"
    build_module "$1"
    mv "$ROOT/target/module.begun" "$ROOT/$1/target/.built"
}

# Marks the module "$1" as built at the same time as the product.
end_module_build()
{
    touch -r "$ROOT/$STAMP" "$ROOT/$1/target/.built"
}

require_module_built()
{
    if ! is_module_built "$1"
    then
        require_jdk_and_maven
        build_exclusively build_module_if_stale "$1" || exit
    fi
}
