# Functions that find Java and launch a jar. This file is sourced, not executed, and is also part of an installed Belay, so it
# must not depend on other files in this directory. Messages go to stderr, because stdout belongs to the command.

JAVA_RELEASE_MIN=25
EXIT_PRECONDITION=6
CRASH_REPORTS_KEPT=20
CLASS_ARCHIVE= # See class-archive.sh.

say()
{
    printf 'belay: %s\n' "$*" >&2
}

fail()
{
    say "$@"
    exit "$EXIT_PRECONDITION"
}

# File names, sources and output are UTF-8. Java takes the encoding of file names from the locale, which is C on a minimal system,
# and wherever the named locale is not installed, as is common after ssh.
[ "$(locale charmap 2>&1)" = UTF-8 ] || export LC_ALL=C.UTF-8

# Prints the major version of a java binary, such as 25, or nothing if it cannot be determined.
java_release()
{
    RELEASE_FILE=$(dirname "$(dirname "$(readlink -f "$1")")")/release
    if [ -r "$RELEASE_FILE" ]
    then
        sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$RELEASE_FILE"
    else
        "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.specification\.version = *\([0-9]*\).*/\1/p'
    fi
}

is_recent()
{
    [ -n "$1" ] && [ -x "$1" ] && [ "$(java_release "$1")" -ge "$JAVA_RELEASE_MIN" ] 2>/dev/null
}

# Sets JAVA to a sufficiently recent java. Tries JAVA_HOME, then PATH, then the other installed JVMs. If "$1" names a program such
# as javac, that program must be in the same directory.
find_java()
{
    for JAVA in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java || :)" "${JVM_FOLDER:-/usr/lib/jvm}"/*/bin/java
    do
        # A version manager's java is a link to a shim, which has no javac next to it.
        if is_recent "$JAVA" && { [ $# -eq 0 ] || [ -x "$(dirname "$(readlink -f "$JAVA")")/$1" ]; }
        then
            return 0
        fi
    done

    JAVA=
    return 1
}

# Sets CRASH_REPORT to the path of the JVM crash report for the command "$1", if systemd provides a log directory. The default
# would be a private /tmp, which is deleted when the service stops. Old reports are deleted, so that a crash loop does not fill
# the disk.
choose_crash_report()
{
    CRASH_REPORT=
    [ -n "${LOGS_DIRECTORY:-}" ] || return 0

    REPORTS=${LOGS_DIRECTORY%%:*}/hs_err_belay-${1##*/}_pid
    CRASH_REPORT=$REPORTS%p.log
    # shellcheck disable=SC2012
    ls -1td -- "$REPORTS"*.log 2>/dev/null | sed "1,${CRASH_REPORTS_KEPT}d" | while IFS= read -r REPORT
    do
        rm -f -- "$REPORT" || :
    done
}

# Succeeds for a command that ends quickly or mostly waits, whatever the amount of stored data.
is_short_command()
{
    case ${1:-} in
        "" | -* | help | exit-codes | append | status | cluster | events | readers | handover | promote | assign | rebalance | \
            rejoin | market | config | init | link | classpath | completion) return 0 ;;
    esac
    case "$1 ${2:-}" in
        *" -h" | *" --help" | "files list" | "files rm" | "kv get" | "kv put" | "kv add" | "kv expire" | "kv txn" | \
            "kv resend" | "kv status" | "kv shards" | "kv locks") return 0 ;;
    esac

    return 1
}

# Succeeds if the arguments select one of the demos that show a feature, and do not measure latency.
is_demo_of_feature()
{
    for ARGUMENT
    do
        case $ARGUMENT in
            --kv | --engine | --pull | --cold | --cold=*) return 0 ;;
        esac
    done

    return 1
}

# Replaces this shell with a JVM that runs the jar "$1" with the remaining arguments. The reasons for the JVM flags:
#   UseSerialGC     The hot paths allocate nothing, so collections are rare. This collector has the cheapest barriers, and no
#                   background threads that compete with the agents for cores.
#   Xmx, Xmn        A small heap gives short pauses. Frames are in shared memory and mapped files, not on the heap. The state of
#                   markets is long-lived, and while it grows, pause times are proportional to the size of the young generation.
#   Xms             Unused heap costs nothing, whereas every expansion causes a full collection: see HeapGrowthMonitor.
#   MaxHeapFree...  A full collection shrinks the heap to twice the live objects, instead of over three times.
#   SweeperThre...  Newly compiled code would otherwise cause a full collection, and a failover compiles much. The JVM still
#                   collects when the code cache is nearly full.
#   CrashOnOutOf... After a failed allocation the state of a process is unknown, and replicas are designed to recover from a
#                   crash. ExitOnOutOfMemoryError would exit with status 3, which in Belay means a corrupt journal.
#   TieredStop...   Coordinators, monitoring and short commands do too little work to repay the cost of the C2 compiler.
#   Tier4...        With many small files, C2 would use 40 % of the CPU time of 'files add'. It still compiles SHA-256 for large
#                   files.
#   UseDynamicN...  Off: all compiler threads exist from the start, so belay.compiler.priority applies to exactly the C2 threads.
#   Per...TrapLimit C2 also compiles branches that have not run yet. Otherwise each rare event, such as a new file or a failover,
#                   deoptimises the duty cycle, which then runs slowly for seconds.
#   OmitStackTr...  Off: with those limits, even the first exception in compiled code would have no stack trace.
#   VerifyShared... A damaged class data archive would crash the JVM. With this flag it is ignored, and with -Xlog silently.
#   UsePerfData     Off: the JVM writes these statistics to a mapped file, which can stall it at any time.
#   ...disabledSch. Empty: Java otherwise refuses to send the password in HTTPS_PROXY to the proxy.
#   sbe.enable...   Off: the codecs would check the order of every field access, which finds programming errors in tests.
# Agrona's bounds checks stay on: lengths in frames come from other machines, and the cost of the checks is not measurable.
# Opens and exports are in the jar's manifest. The unsafe memory access flag cannot go there.
launch()
{
    LAUNCHED=$1
    shift
    COMPILERS="-XX:-UseDynamicNumberOfCompilerThreads -XX:+UnlockDiagnosticVMOptions"
    COMPILERS="$COMPILERS -XX:PerMethodTrapLimit=0 -XX:PerBytecodeTrapLimit=0 -XX:-OmitStackTraceInFastThrow"
    HEAP=-Xms256m
    YOUNG=-Xmn8m
    NICE=
    SPAWN=
    ! is_short_command "$@" || COMPILERS=-XX:TieredStopAtLevel=1
    case ${1:-} in
        coordinator) COMPILERS=-XX:TieredStopAtLevel=1 ;;
        demo) ! is_demo_of_feature "$@" || COMPILERS=-XX:TieredStopAtLevel=1 ;;
        # A supervisor only waits. It forks, because Java's default needs a helper program that an update of Java replaces.
        dev | up) COMPILERS=-XX:TieredStopAtLevel=1 HEAP=-Xms8m YOUNG=-Xmn2m SPAWN=-Djdk.lang.Process.launchMechanism=FORK ;;
        node) YOUNG=-Xmn4m ;; # Halves the pauses while markets are created.
        redis) YOUNG=-Xmn64m ;; # The gateway allocates for each request.
        # Monitoring runs for long and should use little memory, to which the class data archive would add.
        metrics | dashboard) COMPILERS=-XX:TieredStopAtLevel=1 HEAP=-Xms16m NICE="nice -n 19" CLASS_ARCHIVE= ;;
    esac
    case "${1:-} ${2:-}" in
        "files run") NICE="nice -n 10" ;; # The node has priority.
        "files add") COMPILERS="$COMPILERS -XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=500000 \
            -XX:Tier4BackEdgeThreshold=5000000" ;;
    esac

    case "${SUPERVISED_BY_BELAY:+supervised} ${1:-}" in
        "supervised dashboard") NICE= ;; # 'belay dev' waits for it.
        # Linux may share the CPU equally between sessions, and a supervised service has its own.
        "supervised files") { echo 10 >/proc/$$/autogroup; } 2>/dev/null || : ;;
    esac

    case "${JVM_OPTS:-} ${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *MinHeapFreeRatio* | *-Xminf*) SHRINK= ;; # Java does not start if the user's minimum is above this maximum.
        *) SHRINK=-XX:MaxHeapFreeRatio=50 ;;
    esac

    # The JIT compiler allocates blocks of almost 32 KiB and more. Only blocks from mmap return to the system when they are freed.
    export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-32000}"

    # Use transparent huge pages for buffers of 2 MiB and more, such as the journal's. The user's own tunables take precedence.
    export GLIBC_TUNABLES="glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES}"

    export LAUNCHER_OF_BELAY="$0" # 'belay up' and 'belay dev' start their services through the same script.

    # Minimise the timer slack, which all threads inherit. A short park then takes 4 microseconds instead of 55.
    { echo 1 >/proc/$$/timerslack_ns; } 2>/dev/null || :

    choose_crash_report "${1:-}"
    [ -s "$CLASS_ARCHIVE" ] || CLASS_ARCHIVE=

    # The user's flags are unquoted so that they are split into words, and come last so that they override the defaults.
    # shellcheck disable=SC2086
    exec $NICE "$JAVA" --sun-misc-unsafe-memory-access=allow ${CRASH_REPORT:+"-XX:ErrorFile=$CRASH_REPORT"} \
        ${CLASS_ARCHIVE:+"-XX:SharedArchiveFile=$CLASS_ARCHIVE" -XX:+VerifySharedSpaces '-Xlog:cds*=off,aot*=off'} \
        -XX:+UseSerialGC $HEAP -Xmx1g $YOUNG $SHRINK -XX:SweeperThreshold=100 \
        -XX:+CrashOnOutOfMemoryError -XX:-CreateCoredumpOnCrash -XX:-UsePerfData \
        $COMPILERS $SPAWN -Dchronicle.analytics.disable=true -Dfile.encoding=UTF-8 -Djdk.http.auth.tunneling.disabledSchemes= \
        -Dsbe.enable.precedence.checks=false ${JVM_OPTS:-} ${JAVA_OPTS:-} -jar "$LAUNCHED" "$@"
}
