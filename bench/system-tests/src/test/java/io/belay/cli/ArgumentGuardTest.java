package io.belay.cli;

import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.system.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class ArgumentGuardTest
{
    private static final List<String> DATA = List.of("-hedged", "-VWAP", "-h", "-V", "-hV", "--help", "--version", "-Data.csv");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {
        "kv put mode %s", "kv put %s value", "kv del --hex %s", "kv get --hex %s", "kv scan --hex %s", "kv count --hex %s",
        "kv add %s 1", "kv expire %s --never", "kv watch --hex %s", "kv history --hex %s", "kv del --prefix %s",
        "files add a %s", "files rm a %s", "append --market A %s", "snapshot --market A --txid 1 %s"})
    void shouldRejectDataThatLooksLikeAnOption(final String template)
    {
        final CommandLine belay = Belay.commandLineFor(template.split(" ", -1));
        for (final String data : DATA)
        {
            final String[] args = template.replace("%s", data).split(" ", -1);
            assertThrows(ParameterException.class, () -> ArgumentGuard.check(belay.parseArgs(args)), String.join(" ", args));
        }
    }

    @Test
    void shouldStillPrintHelpAndVersion()
    {
        expect(0, "Usage: belay kv put", CommandRun.of("kv", "put", "--help"));
        expect(0, "Usage: belay kv watch", CommandRun.of("kv", "watch", "-h"));
        expect(0, "Usage: belay kv status", CommandRun.of("kv", "status", "--json", "--help"));
        assertEquals(0, CommandRun.of("files", "rm", "-V").code());
        expect(2, "unknown option '-hedged'", CommandRun.of("kv", "put", "mode", "-hedged"));
    }

    @Test
    void shouldAcceptSettings()
    {
        final String[] args = {"kv", "get", "a", "-Dbelay.node=alpha", "-D", "aeron.dir=/a", "-Dbelay.market.standby", "-Dx.y=1"};

        ArgumentGuard.check(Belay.commandLineFor(args).parseArgs(args));
    }

    @Test
    void shouldNotReadDataAsAFileOfArguments() throws IOException
    {
        final Path arguments = Files.writeString(directory.resolve("arguments"), "--help");

        assertFalse(Belay.commandLineFor("kv", "put", "a", "@" + arguments).isExpandAtFiles());
        assertFalse(Belay.commandLineFor("files", "rm", "@" + arguments).isExpandAtFiles());
        expect(0, "Usage: belay status", CommandRun.of("status", "@" + arguments));

        final Path data = Files.createTempFile(Path.of(""), "@", ".csv"); // Only a relative path can begin with @.
        try
        {
            assertFalse(Belay.commandLineFor("append", data.toString()).isExpandAtFiles());
        }
        finally
        {
            Files.delete(data);
        }

        assertTrue(Belay.commandLineFor("append", data.toString()).isExpandAtFiles());
    }
}
