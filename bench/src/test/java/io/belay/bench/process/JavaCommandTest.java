package io.belay.bench.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaCommandTest
{
    @Test
    void shouldLeaveOutFlagsWhenTheyBindAPortOrAFile()
    {
        final JavaCommand java = new JavaCommand(
            "java",
            List.of("-Xmx1g", "-agentlib:jdwp=transport=dt_socket,address=5005", "-Xlog:gc:gc.log", "-Dx=y"),
            "a.jar:b.jar");

        assertEquals(
            List.of("java", "-Xmx1g", "-Dx=y", "-cp", "a.jar:b.jar", "io.belay.cli.Belay", "driver"),
            java.with(List.of("driver")));
    }

    @Test
    void shouldOmitPropertiesThatNodeWouldReject()
    {
        final JavaCommand java = new JavaCommand("java", List.of("-Dbelay.peers.jar=p.jar"), "belay.jar");

        assertEquals(List.of("java", "-jar", "belay.jar", "node"), java.with(List.of("node")));
    }

    @Test
    void shouldLetTheOptionsOfTheUserOverrideTheFlagsOfTheLauncher()
    {
        final JavaCommand java = new JavaCommand("java", List.of("-Xmn8m", "-ea", "-Xmn32m", "-Dlater=1"), "a.jar");

        assertEquals(List.of("java", "-Xmn8m", "-Xmn4m", "-ea", "-Xmn32m", "-Dlater=1", "-jar", "a.jar"),
            java.withLauncherFlags(List.of("-Xmn4m"), Map.of("JVM_OPTS", " -ea", "JAVA_OPTS", "-Xmn32m ")).with(List.of()));
        assertEquals(List.of("java", "-Xmn8m", "-ea", "-Xmn32m", "-Dlater=1", "-Xmn4m", "-jar", "a.jar"),
            java.withLauncherFlags(List.of("-Xmn4m"), Map.of()).with(List.of()));
    }

    @Test
    void shouldLaunchJarWhenParentWasLaunchedFromJar()
    {
        // The manifest's Add-Opens only applies with -jar.
        assertEquals(
            List.of("java", "-jar", "/opt/belay.jar", "node", "a.properties"),
            new JavaCommand("java", List.of(), "/opt/belay.jar").with(List.of("node", "a.properties")));
    }

    @Test
    void shouldPassManifestAddOpensWhenRunningAnotherClass()
    {
        final JavaCommand command = new JavaCommand("java", List.of("-Xmx1g", "-agentlib:jdwp"), "/x/belay.jar");

        final List<String> words = command.running(JavaCommandTest.class, List.of("a", "b"));

        assertEquals(List.of("java", "-Xmx1g"), words.subList(0, 2));
        assertTrue(words.contains("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"), words::toString);
        assertEquals(
            List.of("-cp", "/x/belay.jar", JavaCommandTest.class.getName(), "a", "b"),
            words.subList(words.size() - 5, words.size()));
    }

    @Test
    void shouldPassTheClassArchiveOnlyToAClassPathThatItCovers()
    {
        final JavaCommand java =
            new JavaCommand("java", List.of("-XX:SharedArchiveFile=a.jsa", "-Xlog:cds*=off,aot*=off"), "a.jar");

        assertEquals(List.of("java", "-Xlog:cds*=off,aot*=off", "-jar", "b.jar"), java.with(List.of(), "b.jar").with(List.of()));
        assertTrue(java.with(List.of(), "a.jar:b.jar").with(List.of()).contains("-XX:SharedArchiveFile=a.jsa"));
    }

    @Test
    void shouldReplaceTheJarsWithThoseOfAnArchive(@TempDir final Path directory) throws IOException
    {
        final Path archive = directory.resolve("a.jsa");
        final JavaCommand java = new JavaCommand("java", List.of(), "classes:c.jar:b.jar:");
        assertEquals(java.with(List.of()), java.withArchive(archive).with(List.of()));

        Files.writeString(directory.resolve("a.jsa.path"), "a.jar:b.jar");
        assertEquals(
            List.of("java", "-XX:SharedArchiveFile=" + archive, "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", "-cp", "a.jar:b.jar:classes", "io.belay.cli.Belay"),
            java.withArchive(archive).with(List.of()));

        Files.writeString(directory.resolve("a.jsa.path"), directory.resolve("a.jsa.path").toString());
        assertEquals(java.with(List.of()), java.withArchive(archive).with(List.of()), "a jar that is newer than its archive");
    }
}
