package io.belay.site;

import io.belay.crash.SystemProgram;
import io.belay.support.child.Jvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Belay as a user gets it: unpacked from the tar file of the source tree. A later build does not affect it. */
record Installation(Path root)
{
    static Installation create(final Path sourceTree, final Path directory) throws IOException
    {
        Files.createDirectories(directory);
        SystemProgram.run("sh", "-ec", """
            "$1/scripts/package/build" "$1/bench/target/belay" "$2"
            cd "$2"
            tar -xf belay-*.tar.gz --strip-components=1
            rm -f ./*.tar.gz ./*.deb
            cp -R "$1/bench/site/target/site" site
            . lib/launch.sh
            . lib/class-archive.sh
            JAVA=$3
            name_class_archive "$(pwd -P)/belay.jar"
            create_class_archive "$(pwd -P)/belay.jar" lib/classes.lst
            """, "sh", sourceTree.toString(), directory.toString(), Jvm.JAVA);

        return new Installation(directory);
    }

    /** Installs the program files of a release, given the directory that {@code scripts/baseline} has printed. */
    static Installation ofRelease(final Path build, final Path directory) throws IOException
    {
        SystemProgram.run("sh", "-ec", """
            PRODUCT=$1
            ROOT=$1/../../..
            . "$ROOT/scripts/package/program.sh"
            put_program "$2"
            """, "sh", build.toString(), directory.toString());

        return new Installation(directory);
    }

    List<String> belay(final List<String> arguments)
    {
        return Stream.concat(Stream.of(root.resolve("bin/belay").toString()), arguments.stream()).toList();
    }

    /** Returns a command line that runs Java with one of this module's jars on the class path. */
    List<String> java(final String jar, final String mainClass, final String... arguments)
    {
        return Stream.concat(Stream.of(Jvm.JAVA, "-Xmx256m", "-Xmn8m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
            "-XX:MaxHeapFreeRatio=50", "-XX:-UsePerfData", "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-cp",
            root.resolve("site").resolve(jar).toString(), mainClass), Stream.of(arguments)).toList();
    }

    String alertRules() throws IOException
    {
        return Files.readString(root.resolve("monitoring/belay-alerts.yml"));
    }
}
