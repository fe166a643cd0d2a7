package io.belay.cli.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverProfile;
import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code belay driver} as a process of its own, so that it can be sent signals. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DriverProcessTest
{
    @TempDir
    private Path folder;

    @Test
    void shouldExitWith143AndRemoveDirectoryWhenTerminated()
    {
        final Path directory = folder.resolve("driver");
        try (Child driver = start(directory))
        {
            assertEquals(
                "READY driver dir=" + directory + " pid=" + driver.pid() + " profile=" + DriverProfile.ofMachine() +
                " cores=" + Runtime.getRuntime().availableProcessors(), awaitFirstLine(driver));
            assertTrue(Files.exists(directory.resolve("cnc.dat")));

            assertEquals(143, driver.terminate());
            assertFalse(Files.exists(directory));
        }
    }

    @Test
    void shouldReplaceFilesOfKilledDriver()
    {
        final Path directory = folder.resolve("driver");
        try (Child killed = start(directory))
        {
            assertTrue(awaitFirstLine(killed).startsWith("READY"), killed::output);
            killed.kill();
        }

        assertTrue(Files.exists(directory.resolve("cnc.dat")), "a killed driver cannot tidy up");
        try (BelayDriver next = BelayDriver.launch(
            DriverConfig.of(DriverProfile.DEV).withDirectory(directory.toString())))
        {
            assertEquals(directory.toString(), next.aeronDirectoryName());
        }
    }

    @Test
    void shouldStartOnlyOneOfManyProcessesAndReportItToOthers()
    {
        final Path directory = folder.resolve("driver");
        try (Child first = start(directory); Child second = start(directory); Child third = start(directory))
        {
            final List<Child> drivers = List.of(first, second, third);
            final List<String> output = drivers.stream().map(DriverProcessTest::awaitFirstLine).toList();

            assertEquals(1, output.stream().filter((line) -> line.startsWith("READY")).count(), output::toString);
            for (final Child driver : drivers)
            {
                assertTrue(driver.isAlive() || 6 == driver.awaitExit(), () -> output + " ended with " + driver.awaitExit());
            }
        }
    }

    /** Starts a driver whose output consists of its standard output only. */
    private static Child start(final Path directory)
    {
        return Child.start(Child.java(ChildMain.class.getName(), ChildMain.BELAY, "driver", "--dir", directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD));
    }

    /** Returns an empty string if the process exits without output. */
    private static String awaitFirstLine(final Child driver)
    {
        Await.until("the driver prints a line or exits", () -> !driver.output().isEmpty() || !driver.isAlive());

        return driver.output().lines().findFirst().orElse("");
    }
}
