package io.belay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.belay.node.cli.ExitCodes;
import io.belay.system.CommandRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the command line that need no node. */
class BelayTest
{
    @TempDir
    private Path folder;

    private static void assertRefusal(final int code, final String text, final String... args)
    {
        final CommandRun run = CommandRun.of(args);
        assertEquals(code, run.code(), run.err());
        assertTrue(run.err().contains(text), run::err);
        assertFalse(run.err().contains("\tat "), run::err);
        assertEquals("", run.out());
    }

    /** Hides system properties such as belay.test.rounds, which a node would reject as unknown settings. */
    private static CommandRun runWithoutTestProperties(final String... args)
    {
        final Properties all = System.getProperties();
        final Properties others = new Properties();
        others.putAll(all);
        others.keySet().removeIf((key) -> key.toString().startsWith("belay."));
        System.setProperties(others);
        try
        {
            return CommandRun.of(args);
        }
        finally
        {
            System.setProperties(all);
        }
    }

    @Test
    void shouldExitWithUsageErrorWithoutCommand()
    {
        assertRefusal(ExitCodes.USAGE, "Usage: belay");
    }

    @Test
    void shouldSuggestSimilarCommandForUnknownOne()
    {
        assertRefusal(ExitCodes.USAGE, "belay node", "nod", "alpha.properties");
    }

    @Test
    void shouldCompleteAllCommands()
    {
        final String script = CommandRun.of("completion").out();
        List.of("node", "status", "cluster", "coordinator").forEach((name) ->
            assertTrue(script.contains("function _picocli_belay_" + name + "()"), name));
    }

    @Test
    void shouldExitWithUsageErrorOnMissingOrInvalidArgument()
    {
        assertRefusal(ExitCodes.USAGE, "FILE", "node");
        assertRefusal(ExitCodes.USAGE, "--market", "append");
        assertRefusal(ExitCodes.USAGE, "--formt", "status", "--formt", "json", folder.toString());
        assertRefusal(ExitCodes.USAGE, "xml", "status", "--format", "xml", folder.toString());
        for (final String timeout : new String[]{"soon", "5", "-1s", "", "1w", "s"})
        {
            assertRefusal(ExitCodes.USAGE, "--timeout=" + timeout + " is not a number with a unit: ns, us, ms, s, m, h or d",
                "append", "--market", "A", "--timeout", timeout);
        }

        for (final String timeout : new String[]{"0", "0s"})
        {
            assertRefusal(ExitCodes.USAGE, "--timeout=" + timeout + " leaves no time for an outcome",
                "append", "--market", "A", "--timeout", timeout);
            assertRefusal(ExitCodes.USAGE, "--connect-timeout=" + timeout + " must be greater than zero",
                "append", "--market", "A", "--connect-timeout", timeout);
        }

        assertRefusal(ExitCodes.USAGE, "'--limit': '5/s' is not a whole number", "read", "--limit", "5/s");
        assertRefusal(ExitCodes.USAGE, "'--rows': 'all' is not a whole number", "status", "--rows", "all", folder.toString());
        assertRefusal(ExitCodes.USAGE, "--market: market name 'A B'", "append", "--market", "A B");
        assertRefusal(ExitCodes.USAGE, "--standby is empty", "assign", "--market", "A", "--standby", "");
    }

    @Test
    void shouldExitWithUsageErrorOnInvalidNodeName()
    {
        final String name = "n".repeat(100_000);
        for (final String[] args : new String[][]{
            {"handover", "--market", "A", "--to", name}, {"assign", "--market", "A", "--standby", name},
            {"promote", "--all-of", name}, {"promote", "--market", "A", "--node", name}})
        {
            assertRefusal(
                ExitCodes.USAGE, args[args.length - 2] + ": a node name must consist of 1 to 64 letters, digits or ._-", args);
        }
    }

    @Test
    @Timeout(value = 25, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldReportMissingDriverBeforeChangeTimeout()
    {
        for (final String[] command : new String[][]{
            {"promote", "--market", "A"}, {"handover", "--market", "A", "--to", "beta"},
            {"assign", "--market", "A", "--standby", "none"}, {"rebalance"}})
        {
            final String[] args = Arrays.copyOf(command, command.length + 2);
            args[command.length] = "--aeron-dir";
            args[command.length + 1] = folder.toString();
            assertRefusal(ExitCodes.UNREACHABLE, "no media driver runs in " + folder, args);
        }
    }

    @Test
    void shouldShowCommandHelpWithLazyLoading()
    {
        final StringWriter out = new StringWriter();
        final String[] args = {"help", "append"};
        assertEquals(0, Belay.commandLineFor(args).setOut(new PrintWriter(out)).execute(args));
        assertTrue(out.toString().contains("Usage: belay append"), out::toString);
    }

    @Test
    void shouldExitWithUsageErrorOnInvalidConfiguration() throws IOException
    {
        final Path file = Files.writeString(
            folder.resolve("alpha.properties"), "belay.node=alpha\nbelay.node.alpha.id=0");
        assertRefusal(ExitCodes.USAGE, "belay: 'belay.node.alpha.id=0' (" + file + ") is not between 1 and 65534",
            "node", file.toString());
        assertRefusal(ExitCodes.USAGE, "belay: 'belay.node.alpha.id=x' (-D) is not a whole number",
            "node", file.toString(), "-Dbelay.node.alpha.id=x");
        assertRefusal(ExitCodes.USAGE, "is not between 1 and 65534", "status", file.toString());
        assertRefusal(ExitCodes.USAGE, "the file does not exist", "node", folder.resolve("other").toString());
    }

    @Test
    void shouldExitUnreachableWhenNoNodeHasUsedDirectory()
    {
        assertRefusal(ExitCodes.UNREACHABLE, "belay: no node has run in " + folder, "status", folder.toString());
        final String none = folder.resolve("none").toString();
        assertRefusal(ExitCodes.UNREACHABLE, "belay: no node has run in " + none + ": there is no such ",
            "status", none);
    }

    @Test
    void shouldFailPreconditionWhenInputFileIsMissing()
    {
        final Path file = folder.resolve("lines");
        assertRefusal(ExitCodes.PRECONDITION, "belay: no such file or directory: " + file,
            "append", "--market", "A", "--aeron-dir", folder.toString(), file.toString());
    }

    @Test
    void shouldFailPreconditionWhenInputIsDirectory()
    {
        assertRefusal(ExitCodes.PRECONDITION, folder + ": is a directory",
            "append", "--market", "A", "--aeron-dir", folder.toString(), folder.toString());
    }

    /** A command that only contacts other machines launches a driver if none is running. A retry cannot fix a refused launch. */
    @Test
    void shouldFailPreconditionWhenEmbeddedDriverCannotStart() throws IOException
    {
        final byte[] ofAnotherAeron = new byte[1 << 20];
        ofAnotherAeron[2] = 7;
        Files.write(folder.resolve("cnc.dat"), ofAnotherAeron);
        System.setProperty("aeron.dir", folder.toString());
        try
        {
            assertRefusal(ExitCodes.PRECONDITION, "an incompatible version of Aeron", "read", "--from", "127.0.0.1:40500");
            assertRefusal(ExitCodes.PRECONDITION, "an incompatible version of Aeron",
                "append", "--market", "A", "--to", "beta=127.0.0.1:20125");
        }
        finally
        {
            System.clearProperty("aeron.dir");
        }
    }

    /** Standard input belongs to the process, which may read from it later. */
    @Test
    @Tag("slow")
    void shouldLeaveStandardInputOpen()
    {
        final AtomicBoolean isClosed = new AtomicBoolean();
        final InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(new byte[0]) // Even if the file argument is "-".
        {
            @Override
            public void close()
            {
                isClosed.set(true);
            }
        });
        try
        {
            final String none = folder.resolve("none").toString();
            assertRefusal(
                ExitCodes.UNREACHABLE, "no media driver runs in " + none, "append", "--market", "A", "--aeron-dir", none, "-");
        }
        finally
        {
            System.setIn(before);
        }

        assertFalse(isClosed.get());
    }

    @Test
    void shouldExitWithUsageErrorWhenConfigurationIsDirectoryOrHasDuplicateKey() throws IOException
    {
        assertRefusal(ExitCodes.USAGE,
            "cannot read the property file " + folder + ": the path is a directory", "node", folder.toString());
        final Path file = Files.writeString(folder.resolve("alpha.properties"), "belay.dir=/a\nbelay.dir=/b\n");
        assertRefusal(ExitCodes.USAGE, "'belay.dir' is set twice, to '/a' and to '/b'; remove one",
            "node", file.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "append", "read", "status", "driver", "dump", "tail", "replay", "diff", "export", "verify"})
    void shouldPrintUsageOfEachCommand(final String command)
    {
        for (final String[] args : List.of(new String[]{command, "--help"}, new String[]{"help", command}))
        {
            final CommandRun run = CommandRun.of(args);
            assertEquals(ExitCodes.OK, run.code(), run.err());
            assertTrue(run.out().startsWith("Usage: belay " + command), run::out);
            assertEquals("", run.err());
        }
    }

    @Test
    void shouldExitOnClosedOutputOnlyForStreamingCommands()
    {
        assertFalse(Belay.exitsWhenOutputCloses());
        assertFalse(Belay.exitsWhenOutputCloses("node", "alpha.properties"));
        assertTrue(Belay.exitsWhenOutputCloses("replay", "journal"));
        assertTrue(Belay.exitsWhenOutputCloses("cluster", "status", "--watch"));
        assertFalse(Belay.exitsWhenOutputCloses("cluster", "status"));
        assertFalse(Belay.exitsWhenOutputCloses("replay", "journal", "--target", "aeron:ipc"));
        assertFalse(Belay.exitsWhenOutputCloses("replay", "--target=aeron:ipc", "journal"));
        assertTrue(Belay.exitsWhenOutputCloses("kv", "watch", "--", "--target"));
        assertFalse(Belay.exitsWhenOutputCloses("kv", "put", "--", "mode", "--watch"));
    }

    @Test
    void shouldListExitCodesWhenAskedForHelpOnThem()
    {
        final CommandRun run = CommandRun.of("help", "exit-codes");
        assertEquals(ExitCodes.OK, run.code(), run.err());
        assertEquals(ExitCodes.HELP, run.out());
        assertEquals(run, CommandRun.of("exit-codes"));
        assertEquals(run, CommandRun.of("exit-codes", "--help"));
        for (final int code : new int[]{0, 1, 2, 3, 4, 5, 6, 70, 74, 130, 141, 143})
        {
            assertTrue(run.out().lines().anyMatch((line) -> line.strip().startsWith(code + " ")), () -> "" + code);
        }
    }

    @ParameterizedTest
    @CsvSource({"node,'0 2 3 4 6 70 130 143'", "append,'0 2 4 5 6 70 130'", "status,'0 1 2 4 70'"})
    void shouldNameTheExitCodesOfACommandInItsHelp(final String command, final String codes)
    {
        final String help = CommandRun.of(command, "--help").out();
        final String list = help.split("Exit (codes|status):", 2)[1];
        for (final String code : codes.split(" ", -1))
        {
            assertTrue(list.matches("(?s).*[ ,]" + code + " .*"), () -> code + " is not in " + list);
        }
    }

    @Test
    void shouldPrintEachKeyWithOriginInPropertiesFormat() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("alpha.properties"), """
            belay.node.alpha.id=1
            belay.node.alpha.endpoint=localhost:9001
            belay.markets=SOLO
            belay.market.owner=alpha
            belay.market.w=1
            belay.dir=/nowhere
            belay.driver.profile=frugal
            aeron.dir=/nowhere/aeron
            """);
        final CommandRun run = runWithoutTestProperties("node", "--print-config", "-Dbelay.node=alpha", file.toString());
        assertEquals(ExitCodes.OK, run.code(), run.err());
        for (final String line : List.of(
            "belay.node=alpha +# -D", "belay.dir=/nowhere +# " + file, "aeron.dir=/nowhere/aeron +# " + file,
            "belay.idle.strategy=WAKE +# profile frugal", "belay.append.gather=500us +# profile frugal",
            "belay.threading=SHARED +# profile frugal", "belay.retry.interval=1s +# default",
            "belay.driver.embedded=false +# default"))
        {
            assertTrue(run.out().lines().anyMatch((text) -> text.matches(line)), () -> line + " in " + run.out());
        }

        final Properties again = new Properties();
        for (final String line : run.out().lines().toList())
        {
            again.load(new StringReader(line.substring(0, line.indexOf("  # ")).strip()));
        }

        assertEquals("localhost:9001", again.getProperty("belay.node.alpha.endpoint"));
    }

    @Test
    void shouldPrintVersion()
    {
        final CommandRun run = CommandRun.of("--version");
        assertEquals(ExitCodes.OK, run.code());
        assertTrue(run.out().matches("belay \\d+\\.\\d+\\.\\d+\\R"), run::out);
    }
}
