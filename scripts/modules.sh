# Functions that find the Maven modules, their dependencies, and what has changed in them. This file is sourced, not executed, and
# needs ROOT to be set. A module is named by its directory, relative to ROOT.

modules()
{
    (cd "$ROOT" && find . \( -name target -o -name '.?*' \) -prune -o -name src -prune -print) | sed 's|^\./||; s|/src$||' |
        while IFS= read -r MODULE
        do
            [ ! -f "$ROOT/$MODULE/pom.xml" ] || echo "$MODULE"
        done
}

# Prints a line "MODULE DEPENDENCY" for each direct dependency between modules. In a POM, the module's own artifactId is indented
# by two spaces, and those of its dependencies by six.
module_dependencies()
{
    # shellcheck disable=SC2046
    (cd "$ROOT" && awk -F '[<>]' '
        FNR == 1 { module = FILENAME; sub("/pom.xml$", "", module) }
        /^  <artifactId>/ { modules[$3] = module }
        /^      <artifactId>/ { users[++count] = module; used[count] = $3 }
        END { for (i = 1; i <= count; i++) if (used[i] in modules) print users[i], modules[used[i]] }
        ' $(modules | sed 's|$|/pom.xml|') </dev/null)
}

# Prints the given modules together with those that depend on them, directly or not.
with_dependents()
{
    module_dependencies | awk -v modules="$*" '
        function visit(module,    users, i)
        {
            if (!visited[module]++)
            {
                print module
                for (i = split(dependents[module], users, " "); i > 0; i--) visit(users[i])
            }
        }

        { dependents[$2] = dependents[$2] " " $1 }
        END { for (i = split(modules, given, " "); i > 0; i--) visit(given[i]) }' | sort
}

base_commit()
{
    (cd "$ROOT" && git merge-base HEAD "${BASE_COMMIT:-origin/main}") 2>/dev/null
}

# Prints the files that differ from the base commit, or from the last commit if there is none. Fails outside a git clone.
changed_files()
{
    (
        cd "$ROOT"
        BASE=$(base_commit) || BASE=HEAD
        git diff --name-only --no-renames --relative "$BASE" -- && git ls-files --others --exclude-standard
    ) 2>/dev/null
}

# Reads files, and prints their modules. The shared build configuration belongs to every module. Other files outside all modules,
# such as scripts and the manual, are tested by bench/system-tests.
modules_of_files()
{
    while IFS= read -r FILE
    do
        case $FILE in
            "") ;;
            pom.xml | engine/pom.xml | .mvn/*) modules ;;
            *)
                MODULE=${FILE%%/src/*}
                MODULE=${MODULE%/pom.xml}
                [ -d "$ROOT/$MODULE/src" ] || MODULE=bench/system-tests
                echo "$MODULE" ;;
        esac
    done | sort -u
}

# Maven writes these files when it has compiled a module's main sources and its tests.
MAIN_COMPILED=target/maven-status/maven-compiler-plugin/compile/default-compile/createdFiles.lst
TESTS_COMPILED=target/maven-status/maven-compiler-plugin/testCompile/default-testCompile/createdFiles.lst

delete_main_classes()
{
    rm -rf "$ROOT/$1/target/classes" "$ROOT/$1/target/generated-sources" "${ROOT:?}/$1/$MAIN_COMPILED"
}

delete_test_classes()
{
    rm -rf "$ROOT/$1/target/test-classes" "${ROOT:?}/$1/$TESTS_COMPILED"
}

# Succeeds if the file "$1" exists, and something at or below the further paths is newer. Missing paths are ignored.
is_older()
{
    OLDER=$1
    shift
    [ -f "$ROOT/$OLDER" ] && [ -n "$(cd "$ROOT" && find "$@" -newer "$OLDER" -print -quit 2>/dev/null)" ]
}

# Maven recompiles a module if its sources or its dependencies have changed. It does not notice new options in a POM, and it keeps
# deleted resources and the codecs of deleted messages. This function deletes the output that may be stale for those reasons.
delete_stale_classes()
{
    for MODULE in $(modules)
    do
        set -- pom.xml engine/pom.xml "$MODULE/pom.xml"
        ! is_older "$MODULE/$MAIN_COMPILED" "$@" "$MODULE/src/main/resources" || delete_main_classes "$MODULE"
        ! is_older "$MODULE/$TESTS_COMPILED" "$@" "$MODULE/src/test/resources" || delete_test_classes "$MODULE"
    done
}
