package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.fixture.Child;
import io.belay.transport.UdpPorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Programs, scripts and configuration files that were written for a release work with this version. The tests run one at a
 * time, because a released reader waits only five seconds for its server.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedProgramsTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void shouldServeOldClientsAndReaders(final Release release) throws IOException
    {
        assertOutputs(release, ReleasePrograms.runClients(release, release.classPath(), directory));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRunProgramsThatWereCompiledWithOldClasses(final Release release) throws IOException
    {
        assertOutputs(release, ReleasePrograms.runClients(release, withCurrentJars(release), directory));
    }

    @Test
    void shouldRunAProgramThatEmbedsANodeAndReadsItsJournal() throws IOException
    {
        assertOutputs(Release.FIRST, Map.of("Embedder", ReleasePrograms.run(withCurrentJars(Release.FIRST),
            "Embedder", directory.resolve("solo").toString(), Integer.toString(UdpPorts.free()))));
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void shouldRunAProgramThatUsesTheTestKit(final Release release) throws IOException
    {
        assertOutputs(release,
            Map.of("TestKitUser", ReleasePrograms.run(withCurrentJars(release), "TestKitUser", directory.toString())));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAllReleasedTypesOptionsAndSettings(final Release release) throws IOException
    {
        final List<String> released = release.lines("surface.txt");
        final List<String> missing = new ArrayList<>(released);
        missing.removeAll(PublicSurface.today(released));
        assertEquals(List.of(), missing);
    }

    @ParameterizedTest
    @EnumSource
    void shouldAddNoAbstractMethodToAReleasedInterface(final Release release) throws IOException
    {
        final Set<String> released = new HashSet<>(release.lines("surface.txt"));
        assertEquals(List.of(), PublicSurface.today(released).stream()
            .filter((line) -> line.endsWith(" abstract") && !released.contains(line)).toList());
    }

    /** The released jar comes last, so that only the programs are loaded from it. */
    private static String withCurrentJars(final Release release)
    {
        return Child.classPath() + File.pathSeparator + release.jar();
    }

    private static void assertOutputs(final Release release, final Map<String, String> programs) throws IOException
    {
        for (final Map.Entry<String, String> program : programs.entrySet())
        {
            assertEquals(Files.readString(release.file("program").resolve(program.getKey() + ".txt")), program.getValue());
        }
    }
}
