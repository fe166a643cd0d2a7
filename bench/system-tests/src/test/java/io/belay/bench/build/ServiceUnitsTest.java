package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sandbox of the systemd units, their links to the manual, and their JVM crash reports. */
class ServiceUnitsTest
{
    private static final Path UNITS = Repository.root().resolve("scripts/package");
    private static final Pattern EXPOSURE = Pattern.compile("Overall exposure level for \\S+: ([0-9.]+)");
    private static final Pattern PAGE = Pattern.compile("[\\w/.-]+\\.md\\b");
    /** The manual says what each of these would break. */
    private static final Pattern FORBIDDEN = Pattern.compile(
        "^(ProtectSystem=strict|PrivateDevices|PrivateUsers|DynamicUser|RemoveIPC|ProcSubset|MemoryDenyWriteExecute|" +
        "PrivateNetwork|SystemCallFilter=~)", Pattern.MULTILINE);

    @TempDir
    private Path directory;

    static List<String> units() throws IOException
    {
        try (Stream<Path> files = Files.list(UNITS))
        {
            return files.map((file) -> file.getFileName().toString()).filter((name) -> name.endsWith(".service")).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("units")
    void shouldHaveAnExposureBelowFour(final String name) throws IOException, InterruptedException
    {
        assumeTrue(run(new ProcessBuilder("sh", "-c", "systemd-analyze --help")).contains("--offline"),
            "needs systemd-analyze of systemd 250 or later");
        final Path unit = Files.copy(UNITS.resolve(name), directory.resolve(name));

        final String report = run(new ProcessBuilder("systemd-analyze", "security", "--offline=yes", unit.toString()));

        final Matcher exposure = EXPOSURE.matcher(report);
        assertTrue(exposure.find() && Double.parseDouble(exposure.group(1)) < 4, report);
    }

    @ParameterizedTest
    @MethodSource("units")
    void shouldHaveTheCommonSandboxWithoutOptionsThatBreakBelay(final String name) throws IOException
    {
        final String unit = Files.readString(UNITS.resolve(name));
        final String node = Files.readString(UNITS.resolve("belay-node@.service"));

        assertFalse(FORBIDDEN.matcher(unit).find(), unit);
        assertTrue(unit.endsWith(node.substring(node.indexOf("\nLogsDirectory=belay\n"))), unit);
    }

    @ParameterizedTest
    @MethodSource("units")
    void shouldNameItsDocumentation(final String name) throws IOException
    {
        assertTrue(Files.readString(UNITS.resolve(name)).contains("\nDocumentation=file:/usr/share/doc/belay/manual/"));
    }

    @ParameterizedTest
    @MethodSource("units")
    @ValueSource(strings = {"debian/postinst", "belay.properties"})
    void shouldNameOnlyManualPagesThatExist(final String name) throws IOException
    {
        final List<String> pages = PAGE.matcher(Files.readString(UNITS.resolve(name))).results()
            .map((page) -> page.group().replaceFirst("^(/usr/share/doc/belay/)?manual/", "")).toList();

        assertFalse(pages.isEmpty());
        assertEquals(List.of(), pages.stream().filter((page) -> !Files.exists(Repository.manual().resolve(page))).toList());
    }

    @Test
    void shouldKeepTheNewestCrashReportsInTheLogsDirectory() throws IOException, InterruptedException
    {
        final Path logs = Files.createDirectory(directory.resolve("a log"));
        for (int i = 0; i < 22; i++)
        {
            Files.setLastModifiedTime(Files.createFile(report(logs, "node", i)), FileTime.fromMillis(1000L * i));
        }

        Files.setLastModifiedTime(Files.createFile(report(logs, "driver", 0)), FileTime.fromMillis(0));
        final Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Main-Class", "Missing");
        new JarOutputStream(Files.newOutputStream(directory.resolve("crash.jar")), manifest).close();
        final ProcessBuilder launcher = new ProcessBuilder("sh", "-euc", ". \"$0\"; find_java; launch crash.jar node",
            Repository.root().resolve("scripts/launch.sh").toString()).directory(directory.toFile());
        launcher.environment().put("LOGS_DIRECTORY", logs + ":/another");
        launcher.environment().put("JAVA_OPTS", "-XX:AbortVMOnException=java.lang.ClassNotFoundException");

        final String output = run(launcher);

        final Matcher pid = Pattern.compile("pid=(\\d+)").matcher(output);
        assertTrue(pid.find() && Files.size(report(logs, "node", Long.parseLong(pid.group(1)))) > 0, output);
        assertEquals(List.of(false, false, true, true),
            Stream.of(report(logs, "node", 0), report(logs, "node", 1), report(logs, "node", 2), report(logs, "driver", 0))
                .map(Files::exists).toList());
    }

    private static Path report(final Path logs, final String command, final long pid)
    {
        return logs.resolve("hs_err_belay-" + command + "_pid" + pid + ".log");
    }

    private static String run(final ProcessBuilder builder) throws IOException, InterruptedException
    {
        final Process process = builder.redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();

        return output;
    }
}
