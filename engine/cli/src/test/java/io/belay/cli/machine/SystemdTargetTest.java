package io.belay.cli.machine;

import io.belay.node.ConfigException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class SystemdTargetTest
{
    @TempDir
    private Path directory;

    private final FakeSystemctl systemctl = new FakeSystemctl();
    private final List<String> log = new ArrayList<>();
    private Path units;
    private Path file;

    private static final class FakeSystemctl extends Systemctl
    {
        private final Set<String> active = new TreeSet<>();
        private String environment = "BELAY_NODE=alpha \"BELAY_DIR=/fast disk/alpha\"";
        private String failing = "";

        @Override
        Optional<String> lastMessage(final String unit, final Instant since)
        {
            return Optional.of("the disk is full");
        }

        @Override
        String run(final List<String> arguments) throws IOException
        {
            final String unit = arguments.get(arguments.size() - 1);
            if (List.of("start", failing).equals(arguments))
            {
                throw new IOException("the job failed");
            }

            switch (arguments.get(0))
            {
                case "start", "enable" -> active.add(unit);
                case "stop", "disable" -> active.removeAll(arguments);
                default -> assertTrue(Set.of("show", "daemon-reload", "add-wants").contains(arguments.get(0)));
            }

            return arguments.contains("--property=Environment") ? environment : active.contains(unit) ? "active" : "inactive";
        }
    }

    @BeforeEach
    void init() throws IOException
    {
        InitCommandTest.init(directory, "alpha=192.0.2.1 beta=192.0.2.2 --backup /backup --store risk --redis");
        file = directory.resolve("belay.properties");
        units = Files.createDirectory(directory.resolve("units"));
    }

    private SystemdTarget target(final Path data) throws IOException
    {
        return new SystemdTarget(systemctl, units, file, "alpha", data);
    }

    @Test
    void shouldRefuseToMoveANodeAwayFromItsData()
    {
        systemctl.environment = "BELAY_DIR=" + directory;

        assertTrue(
            assertThrows(IOException.class, () -> target(Path.of("/fast"))).getMessage().contains("has data in " + directory));
    }

    @Test
    void shouldStartNothingIfAnOverrideKeepsTheOldDirectory()
    {
        final IOException refusal = assertThrows(IOException.class, () -> target(Path.of("/new")).start(log::add));

        assertTrue(refusal.getMessage().contains("would use '/fast disk/alpha' instead of /new"), refusal::getMessage);
        assertEquals(Set.of(), systemctl.active);
    }

    @Test
    void shouldRefuseADirectoryThatTheSandboxHides()
    {
        assertThrows(ConfigException.class, () -> target(Path.of("/home/anna/data")));
    }

    @Test
    void shouldRefuseABackupDirectoryThatSystemdWouldDelete() throws IOException
    {
        Files.writeString(file, Files.readString(file).replace("=/backup", "=/var/tmp"));

        assertTrue(assertThrows(ConfigException.class, () -> target(null)).getMessage().contains("backup directory /var/tmp"));
    }

    @Test
    void shouldStopOnlyWhatItHasStartedIfTheNodeFails()
    {
        systemctl.active.add("belay-metrics.service");
        systemctl.failing = "belay-node@alpha.service";

        assertTrue(assertThrows(IOException.class, () -> target(null).start(log::add)).getMessage().contains("disk is full"));

        assertEquals(Set.of("belay-metrics.service"), systemctl.active);
    }

    @Test
    void shouldContinueWithoutAFailedBackup() throws IOException
    {
        systemctl.failing = "belay-files@alpha.service";

        assertEquals(List.of("files"), target(null).start(log::add));
        assertTrue(systemctl.active.containsAll(Set.of("belay.target", "belay-redis.service")));
    }

    @Test
    void shouldKeepTheDirectoryAndRemoveAServiceInALaterRun() throws IOException
    {
        target(null).start(log::add);
        Files.writeString(file, Files.readString(file).replace("belay.files.cold", "#"));

        target(null).start(log::add);

        assertFalse(systemctl.active.contains("belay-files@alpha.service"));
        assertFalse(Files.exists(units.resolve("belay-files@alpha.service.d/10-belay-up.conf")));
        assertTrue(Files.readString(units.resolve("belay-kv@alpha.service.d/10-belay-up.conf")).contains("=/fast disk/alpha"));
    }

    @Test
    void shouldWriteFilesThatSystemdAccepts() throws IOException
    {
        assumeTrue(Files.exists(Path.of("/usr/bin/systemd-analyze")), "needs systemd-analyze");
        target(null).start(log::add);
        try (DirectoryStream<Path> packaged = Files.newDirectoryStream(Path.of("../../scripts/package"), "*.service"))
        {
            for (final Path unit : packaged)
            {
                Files.copy(unit, units.resolve(unit.getFileName()));
            }
        }

        final List<String> command = new ArrayList<>(List.of("systemd-analyze", "verify", "--man=no"));
        systemctl.active.forEach((unit) -> command.add(units.resolve(unit).toString()));
        final Process verify = new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(verify.getInputStream().readAllBytes(), UTF_8);

        assertEquals(List.of(), output.lines()
            .filter((line) -> line.contains("belay") && !line.contains("Command belay is not executable")).toList());
    }
}
