# Definitions shared by the package and image builds. This file is sourced, not executed, and needs ROOT and PRODUCT to be set.

PARTS=$ROOT/scripts/package
VERSION=$(sed -n 's/^  <version>\(.*\)<\/version>/\1/p' "$ROOT/pom.xml")
TIME=$(sed -n 's/.*<project.build.outputTimestamp>\(.*\)<.*/\1/p' "$ROOT/pom.xml")
umask 022
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

# Copies the program files into the directory "$1".
put_program()
{
    mkdir -p "$1/bin" "$1/lib"
    cp "$PARTS/belay" "$1/bin/"
    cp -R "$PARTS/monitoring" "$PARTS/kubernetes" "$1/"
    cp "$PRODUCT/belay.jar" "$1/"
    cp "$PRODUCT"/lib/*.jar "$ROOT/scripts/launch.sh" "$ROOT/scripts/class-archive.sh" "$ROOT/scripts/classes.lst" "$1/lib/"
    cp -R "$PRODUCT/lib/aws" "$1/lib/"
    [ ! -d "$PRODUCT/lib/bench" ] || cp -R "$PRODUCT/lib/bench" "$1/lib/"
}
