# Sourced by other scripts, never run: finds Java and starts a program with it. An installed Belay has this file too, and no
# other one of this folder. Speaks on stderr only, since stdout belongs to the command.

JAVA_RELEASE_MIN=17
EXIT_PRECONDITION=6
CRASH_REPORTS_KEPT=20

say()
{
    printf 'belay: %s\n' "$*" >&2
}

fail()
{
    say "$@"
    exit "$EXIT_PRECONDITION"
}

# Names, sources and the output are UTF-8. Java 17 believes the locale, and in a bare root that is C.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
    *[Uu][Tt][Ff]-8 | *[Uu][Tt][Ff]8) ;;
    *) export LC_ALL=C.UTF-8 ;;
esac

# The release of a java binary as one number: 17, 25. Nothing when it cannot be told.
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

# Sets JAVA to a java that is recent enough: the one of JAVA_HOME, else the first on the path, else one that is installed beside
# an older default. With "$1", such as javac, that program lies beside it.
find_java()
{
    for JAVA in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java || :)" "${JVM_FOLDER:-/usr/lib/jvm}"/*/bin/java
    do
        # A version manager's java is a link to a program of its own, beside which there is none.
        if is_recent "$JAVA" && { [ $# -eq 0 ] || [ -x "$(dirname "$(readlink -f "$JAVA")")/$1" ]; }
        then
            return 0
        fi
    done

    JAVA=
    return 1
}

# Sets CRASH_REPORT to where the JVM of the command "$1" reports a crash, if systemd provides a directory for logs; the default would
# be a private /tmp, which is deleted with the process. Old reports are deleted, so that a crash loop does not fill the disk.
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

# Becomes the program in the jar "$1", with the arguments behind it. What the JVM is told, and why:
#   SerialGC        The paths that matter allocate nothing, so it hardly ever runs; it has the cheapest barriers, and no
#                   threads of its own that take a core from an agent.
#   Xmx, Xmn        Small heap, short pauses. Frames live in shared memory and mapped files, not in the heap. What is kept there
#                   of thousands of markets stays for good: while that grows, a pause is as long as what is young is large.
#   Xms             Room that is not used costs nothing, and each time a heap grows it is collected as a whole first.
#   CrashOnOutOf... A process that lost an allocation is in no known state. Replicas are made for a crash, not for that.
#                   (Exiting would answer 3, which here means a damaged journal.)
#   TieredStop...   A coordinator does little for as long as it runs, and never earns back what the second compiler costs.
#   Tier4...        With many small files, C2 took 40 % of the CPU time of 'files add'. It still compiles SHA-256 for large ones.
#   UseDynamicN...  Off: all compiler threads exist from the start, so belay.compiler.priority reaches those of C2 and no other.
#   GuaranteedS...  No periodic safepoints, as in later JDKs: each could wait for a compiler thread at idle priority.
#   Per...TrapLimit C2 also compiles branches that have not run yet. Otherwise each rare event, such as a new file or a failover,
#                   discards the compiled duty cycle, which then runs slowly for seconds.
#   OmitStackTr...  Off: with those limits, even the first exception in compiled code would have no stack trace.
#   UsePerfData     Off: the JVM writes it to a mapped file in the middle of whatever it does.
#   ...disabledSch. Empty: Java otherwise refuses to send the password in HTTPS_PROXY to the proxy.
# Agrona's bounds checks stay on: lengths in frames come from other machines, and the checks cost less than the noise.
# Opens and exports are in the jar. The flag for unsafe memory has no place there, and a Java before 23 does not know it.
launch()
{
    LAUNCHED=$1
    shift
    UNSAFE_MEMORY=
    [ "$(java_release "$JAVA")" -lt 23 ] || UNSAFE_MEMORY=--sun-misc-unsafe-memory-access=allow

    COMPILERS="-XX:-UseDynamicNumberOfCompilerThreads -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0"
    COMPILERS="$COMPILERS -XX:PerMethodTrapLimit=0 -XX:PerBytecodeTrapLimit=0 -XX:-OmitStackTraceInFastThrow"
    HEAP=-Xms256m
    NICE=
    case ${1:-} in
        coordinator) COMPILERS=-XX:TieredStopAtLevel=1 ;;
        metrics | dashboard) COMPILERS=-XX:TieredStopAtLevel=1 HEAP=-Xms16m NICE="nice -n 19" ;; # They only look.
    esac
    case "${1:-} ${2:-}" in
        "files run") NICE="nice -n 10" ;; # The node comes first.
        "files add") COMPILERS="$COMPILERS -XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=500000 \
            -XX:Tier4BackEdgeThreshold=5000000" ;;
    esac

    # The JIT compiler allocates blocks of just under 32 KiB and more. Only mapped blocks go back to the system when they are freed.
    export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-32000}"

    # Asks for transparent huge pages for buffers of 2 MiB and more, such as the journal's. The user's own tunables win.
    export GLIBC_TUNABLES="glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES}"

    # Threads inherit it: a park takes 4 microseconds in place of 55.
    { echo 1 >/proc/$$/timerslack_ns; } 2>/dev/null || :

    choose_crash_report "${1:-}"

    # The flags of the user are meant to be split, and come last, so they win.
    # shellcheck disable=SC2086
    exec $NICE "$JAVA" $UNSAFE_MEMORY ${CRASH_REPORT:+"-XX:ErrorFile=$CRASH_REPORT"} \
        -XX:+UseSerialGC $HEAP -Xmx1g -Xmn8m -XX:+CrashOnOutOfMemoryError -XX:-CreateCoredumpOnCrash -XX:-UsePerfData \
        $COMPILERS -Dchronicle.analytics.disable=true -Dfile.encoding=UTF-8 -Djdk.http.auth.tunneling.disabledSchemes= \
        ${JVM_OPTS:-} ${JAVA_OPTS:-} -jar "$LAUNCHED" "$@"
}
