# Sourced by the other scripts, never run: installs Java and Maven where they are missing, and builds
# when that is due. Speaks on stderr only, since stdout belongs to the command. ROOT must be set.

. "$ROOT/scripts/launch.sh"

# A Java runtime is enough to run, but not to build.
find_jdk()
{
    find_java javac
}

require_java()
{
    find_java || install_packages
    find_java || fail "no Java $JAVA_RELEASE_MIN or later, although it was installed; set JAVA_HOME"
}

require_jdk_and_maven()
{
    if find_jdk && command -v mvn >/dev/null
    then
        return
    fi

    install_packages
    find_jdk || fail "no JDK $JAVA_RELEASE_MIN or later, although it was installed; set JAVA_HOME"
    command -v mvn >/dev/null || fail "no mvn on the path, although it was installed"
}

# Installs what is missing through apt. Later releases of Debian and Ubuntu dropped 17 for a newer one, which does too.
install_packages()
{
    command -v apt-get >/dev/null || fail "needs JDK $JAVA_RELEASE_MIN or later and Maven: install them and try again"

    AS_ROOT=
    if [ "$(id -u)" -ne 0 ]
    then
        AS_ROOT=sudo
        command -v sudo >/dev/null ||
            fail "needs a JDK and Maven. As root: apt-get update && apt-get install -y openjdk-17-jdk-headless maven"
    fi

    say "installing what is missing through apt (JDK, Maven)"
    run_apt update || fail "apt-get update failed: see above"
    PACKAGES=
    find_jdk || PACKAGES=$(first_available openjdk-17-jdk-headless openjdk-21-jdk-headless default-jdk-headless)
    command -v mvn >/dev/null || PACKAGES="$PACKAGES maven"

    # Slim images leave out the folder of the manual pages, and the JDK's package then fails to install.
    $AS_ROOT mkdir -p /usr/share/man/man1
    # The list is meant to be split into words.
    # shellcheck disable=SC2086
    run_apt install -y --no-install-recommends $PACKAGES || fail "could not install; as root try: apt-get install -y $PACKAGES"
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

# Maven with the Java that was found: never a prompt, never a colour code, never a progress bar. A build is over before the
# JVM's optimizing compiler has earned what it costs: without that one javac takes half of the processor's time. With
# a small heap a tenth of that goes into collecting it.
run_maven()
{
    (cd "$ROOT" && MAVEN_OPTS="-Djansi.noreset=true -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:InitialRAMPercentage=6 \
        -XX:ReservedCodeCacheSize=128m ${MAVEN_OPTS:-}" \
        JAVA_HOME=$(dirname "$(dirname "$(readlink -f "$JAVA")")") mvn -B -ntp -Dstyle.color=never "$@" </dev/null)
}

# Maven for people who wait: says how far it is, and else only what is no routine.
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
            "[INFO]"* | "") ;;
            "[WARNING]"*) WARNINGS="$WARNINGS$LINE
" ;;
            "$MAVEN_FAILED")
                printf '%s' "$WARNINGS" # The compiler takes them for errors.
                return 1 ;;
            *) printf '%s\n' "$LINE" ;;
        esac
    done
}

# Builds a module, "$1", and what it needs.
build_module()
{
    case $1 in
        bench/jmh | bench/simulator) TESTS=-DskipTests ;; # They are made of what other modules test with.
        *) TESTS=-Dmaven.test.skip=true ;;
    esac
    run_build "$TESTS" package -pl "$1" -am
}

# What the build makes is as new as this file says, which carries the time at which the build began.
STAMP=bench/target/belay/.built

# Whether a source of the product, or one of the further paths, is newer than the file "$1". Directories count too, because
# deleting a source changes the time of its directory. Patterns that match nothing are no error.
has_newer_source()
{
    BUILT=$1
    shift
    [ -n "$(cd "$ROOT" && find pom.xml .mvn ./*/pom.xml ./*/src/main engine/kv/*/pom.xml engine/kv/*/src/main "$@" \
        $(for LAYER in sbe-schemas journal media-driver engine; do echo "$LAYER"/*/pom.xml "$LAYER"/*/src/main; done) \
        -newer "$BUILT" -print -quit 2>/dev/null)" ]
}

is_built()
{
    [ -f "$ROOT/$STAMP" ] && [ -f "$ROOT/bench/target/belay/belay.jar" ] && ! has_newer_source "$STAMP"
}

# One at a time: two Mavens in one tree spoil each other's output. "$@" is the build.
build_exclusively()
{
    mkdir -p "$ROOT/target"
    (
        flock 9
        "$@" 9>&-
    ) 9>"$ROOT/target/build.lock"
}

build_if_stale()
{
    if is_built # By another launcher, while this one waited.
    then
        return
    fi

    say "building, which takes some minutes, the first time and when sources have changed"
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

# Some benchmarks are modules of their own, with libraries that are no part of the product. Such a module is built when a
# command asks for it, so that nobody else waits for it or downloads what it needs. "$1" is its folder.
is_module_built()
{
    [ -f "$ROOT/$1/target/.built" ] && ! has_newer_source "$1/target/.built" "$1/pom.xml" "$1/src/main"
}

build_module_if_stale()
{
    if is_module_built "$1"
    then
        return
    fi

    say "building $1, which takes some minutes, the first time and when sources have changed"
    touch "$ROOT/target/module.begun"
    build_module "$1"
    mv "$ROOT/target/module.begun" "$ROOT/$1/target/.built"
}

# As new as the product, which was built in the same go.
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
