# Functions that find and create the class data archive of a jar, from which a JVM loads classes without parsing or verifying them.
# This file is sourced after launch.sh, and is also part of an installed Belay. The functions need JAVA to be set. They print
# nothing and never fail, because Belay also runs without an archive.

# Sets CLASS_ARCHIVE to the path that the archive of the jar "$1" has, whether or not it exists. The name identifies the JVM and
# the jars, so an outdated archive is never used. The JVM's own check would miss a change that keeps a jar's size and modification
# time, which are fixed in a release.
name_class_archive()
{
    CLASS_ARCHIVE=
    case "${JVM_OPTS:-} ${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
        *-Xshare:* | *SharedArchive* | *ArchiveClasses* | *DumpLoadedClassList* | *-XX:AOT*) return 0 ;; # The user's choice.
        *+UseZGC* | *-UseCompressed*) return 0 ;; # Only the JDK's own archive works with these.
    esac

    # A version manager's shim does not identify a JVM.
    JVM_PATH=$(readlink -f "$JAVA") && [ -r "${JVM_PATH%/*/*}/release" ] || return 0
    {
        JVM_KEY=$(echo "$JVM_PATH" | cksum) &&
            FILES_KEY=$(LC_ALL=C stat -Lc '%n %i %s %.9Z' "$JAVA" "$1" "${1%/*}"/lib/*.jar "${1%/*}"/lib/bench/*.jar |
                LC_ALL=C sort | cksum)
    } 2>/dev/null || return 0
    CLASS_ARCHIVE=${1%/*}/classes-${JVM_KEY% *}-${FILES_KEY% *}.jsa
}

# A truncated archive would crash the JVM before it verifies the checksum, so the name of a second file records the size.
has_class_archive()
{
    [ -r "$CLASS_ARCHIVE" ] && [ -e "$CLASS_ARCHIVE.$(stat -c %s "$CLASS_ARCHIVE" 2>/dev/null)" ]
}

can_create_class_archive()
{
    [ -n "$CLASS_ARCHIVE" ] && [ -w "${CLASS_ARCHIVE%/*}" ]
}

# Writes CLASS_ARCHIVE for the jar "$1" and the class list "$2", unless another process is doing so, and deletes the outdated
# archives of the same JVM. If the JVM cannot write it, an empty file keeps later commands from trying again. "$3" is
# an optional nice value.
create_class_archive()
{
    (
        flock -n 9 && can_create_class_archive && ! has_class_archive || exit
        rm -f "${CLASS_ARCHIVE%-*}"-*
        unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
        nice -n "${3:-0}" "$JAVA" -Xshare:dump -XX:+UseSerialGC -Xmx1g -XX:-UsePerfData -XX:+SuppressFatalErrorMessage \
            -XX:-CreateCoredumpOnCrash "-XX:ExtraSharedClassListFile=$2" "-XX:SharedArchiveFile=$CLASS_ARCHIVE.tmp" -cp "$1" ||
            case $? in
                129 | 130 | 137 | 143) exit ;; # The JVM was killed, so the next attempt may succeed.
                *) rm -f "$CLASS_ARCHIVE.tmp" && : >"$CLASS_ARCHIVE.tmp" ;;
            esac
        : >"$CLASS_ARCHIVE.$(stat -c %s "$CLASS_ARCHIVE.tmp")"
        chmod 644 "$CLASS_ARCHIVE.tmp" && sync "$CLASS_ARCHIVE.tmp" && mv "$CLASS_ARCHIVE.tmp" "$CLASS_ARCHIVE"
    ) </dev/null >/dev/null 2>&1 9<"$1" || :
}
