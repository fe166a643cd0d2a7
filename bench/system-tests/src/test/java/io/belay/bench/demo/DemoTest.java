package io.belay.bench.demo;

import io.belay.bench.build.Repository;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.LocalCluster;
import io.belay.cli.Belay;
import io.belay.driver.DriverProfile;
import io.belay.support.child.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The whole demo, with real processes on this machine.
 */
@Timeout(600)
class DemoTest
{
    private static final String PASSED = "(ok|\u2713) all checks passed: ";
    private static final String FAILED = "(FAILED|\u2717) ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void shouldExitWithUsageErrorOnInvalidOptions()
    {
        assertEquals(2, demo("--count", "0"));
        assertEquals(2, demo("--count", "many"));
        assertEquals(2, demo("--rate", "-5"));
        assertEquals(2, demo("--rate", "100", "--speed", "2x"));
        assertEquals(2, demo("--markets", "65"));
        assertEquals(2, demo("--readers", "65"));
        assertEquals(2, demo("--shards"));
        assertEquals(2, demo("--kill-owner", "--kill-standby"));
        assertEquals(2, demo("--kill-owner", "--sealed"));
        assertEquals(2, demo("--orders", directory.resolve("none.csv").toString()));
        assertTrue(err.toString().contains("no such file"), err.toString());
    }

    @Test
    void shouldNameTheLineWhenTheOrdersAreMalformed() throws IOException
    {
        final Path orders = Files.writeString(directory.resolve("orders.csv"), "34200,1,5,10,100,1\n34200,9,5,10,100,1\n");

        assertEquals(2, demo("--orders", orders.toString(), "--out", directory.resolve("out").toString()));

        assertTrue(err.toString().contains(orders + ": line 2, column 2 (type)"), err.toString());
        assertVerdict(FAILED + "the demo failed .*exit status 2", out);
        assertFalse(Files.exists(directory.resolve("out")));
    }

    @Test
    void shouldRejectOrdersThatCannotBeReadTwice()
    {
        assertEquals(2, demo("--orders", "/dev/null"));

        assertTrue(err.toString().contains("save the events in a regular file"), err::toString);
    }

    @Test
    void shouldKeepTheVerdictOutOfJsonOutput()
    {
        assertEquals(2, demo("--format", "json", "--orders", directory.resolve("none.csv").toString()));

        assertEquals("", out.toString());
        assertVerdict(FAILED + "the demo failed", err);
    }

    @Test
    void shouldPrintTheVerdictAfterTheStackTraceOfAnUnexpectedException()
    {
        final PrintWriter terminal = new PrintWriter(out, true)
        {
            @Override
            public void println(final String line)
            {
                if (line.startsWith("flow"))
                {
                    throw new IllegalStateException("injected");
                }

                super.println(line);
            }
        };

        assertEquals(70, Belay.commandLineFor("demo").setOut(terminal).setErr(terminal).execute("demo", "--out=" + directory));

        assertTrue(out.toString().contains("IllegalStateException: injected"), out::toString);
        assertVerdict(FAILED + "the demo failed .*exit status 70", out);
    }

    @Test
    void shouldEndWithTheVerdictOfAFailedCheck()
    {
        final PrintWriter terminal = new PrintWriter(out, true);
        final DemoConsole console = new DemoConsole(terminal, terminal, Map.of(), false, false, true);

        console.finish(Verdict.ofChecks(3, "nothing was lost"));
        console.progress("orders", 1, 2);
        console.notice("from another thread");
        console.finish(Verdict.ofInterrupt());

        assertVerdict(FAILED + "at least one check has failed", out);
    }

    @Test
    @Tag("slow")
    void shouldEndWithAVerdictWhenASignalStopsTheDemo() throws IOException, InterruptedException
    {
        final Path log = directory.resolve("demo.log");
        final List<String> command =
            JavaCommand.ofThisProcess().with(List.of("demo", "--seed=1", "--rate=100", "--out=" + directory.resolve("out")));

        try (ChildProcess demo = ChildProcess.start("demo", command, "driver", log, null))
        {
            assertTrue(demo.awaitReady(Demo.TIMEOUT_MS), demo::lastOutput);
            demo.signal("TERM"); // A test that runs in the background of a shell ignores SIGINT.
            assertTrue(demo.awaitExit(Demo.TIMEOUT_MS), demo::lastOutput);
            assertEquals(143, demo.exitCode());
        }

        assertVerdict(FAILED + "the demo did not finish, because it was interrupted", Files.readString(log));
    }

    @Test
    void shouldRefuseWhenTheOutputDirectoryIsNotEmpty() throws IOException
    {
        Files.writeString(directory.resolve("summary.json"), "{}");

        assertEquals(6, demo("--out", directory.toString()));

        assertTrue(err.toString().contains("is not empty"), err.toString());
        assertVerdict(FAILED + "the demo failed .*exit status 6", out);
        assertEquals("{}", Files.readString(directory.resolve("summary.json")));
    }

    @Test
    void shouldFindEveryAcknowledgedEventInBothJournalsWhenRealProcessesRun() throws IOException
    {
        final Path outDirectory = directory.resolve("out");

        final int exitCode = demo("--count", "2000", "--rate", "2000", "--markets", "2", "--readers", "2", "--seed", "42",
            "--out", outDirectory.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(outDirectory.resolve("summary.json"));
        for (final String member : List.of("\"acked\": 2000", "\"ownerEntries\": 2000", "\"standbyEntries\": 2000",
            "\"lost\": 0", "\"payloadsEqual\": true", "\"stateHashEqual\": true", "\"readersWhole\": true", "\"count\": 1600"))
        {
            assertTrue(summary.contains(member), () -> member + " is not in " + summary);
        }

        assertTrue(Files.size(outDirectory.resolve("latency-total.hgrm")) > 0);
        assertFalse(Files.exists(outDirectory.resolve("alpha")), "journals are deleted unless they are asked for");
        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
        assertPrintedWhatTheReadmeShows();
    }

    /** Outside a UTF-8 locale, the demo prints "ok" for a check mark. */
    private void assertPrintedWhatTheReadmeShows() throws IOException
    {
        final List<String> shown = Files.readAllLines(Repository.root().resolve("README.md")).stream()
            .dropWhile((line) -> !line.startsWith("$ scripts/belay demo")).skip(1).takeWhile((line) -> !line.startsWith("$"))
            .filter((line) -> !"...".equals(line)).map((line) -> line.replace("\u2713", "ok")).toList();

        assertFalse(shown.isEmpty());
        assertTrue(out.toString().replace("\u2713", "ok").lines().toList().containsAll(shown), out::toString);
    }

    @Test
    @Tag("slow")
    void shouldServeOnlyReaderWithSecretOnEncryptedLinks() throws IOException
    {
        final int exitCode = demo("--sealed", "--count", "2000", "--rate", "2000", "--out", directory.resolve("out").toString());

        assertPassed(exitCode);
        assertTrue(out.toString().contains("wrong secret received nothing"), out::toString);
        assertTrue(out.toString().contains("after 1,500 frames each driver seals with"), out::toString);
        assertTrue(out.toString().contains("read 2,000 frames during the rotation, and built the same order books"),
            out::toString);
        for (final String words : List.of("'risk' (role read) read", "'risk' cannot append", "'risk' was revoked",
            "each was durable"))
        {
            assertTrue(out.toString().contains(words), out::toString);
        }

        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    @Test
    @Tag("slow")
    void shouldNeitherLoseNorDuplicateWhenOwnerIsKilled() throws IOException
    {
        assertSurvived("kill-owner", "--seed=42");
    }

    @Test
    @Tag("slow")
    void shouldNeitherLoseNorDuplicateWhenStandbyIsKilled() throws IOException
    {
        assertSurvived("kill-standby", "--orders=" + writeOrders());
        assertEquals(12, number(Files.readString(directory.resolve("out/summary.json")), "ordersEvents"));
    }

    @Test
    void shouldAcceptEncryptedAsAnAliasOfSealed()
    {
        assertEquals(2, demo("--kill-owner", "--sealed"));
        final String refusal = err.toString();
        assertTrue(refusal.contains("--encrypted cannot be combined with --kill-owner or --kill-standby"), refusal);

        assertEquals(2, demo("--kill-owner", "--encrypted"));
        assertEquals(refusal + refusal, err.toString());
    }

    @Test
    void shouldNameTheOptionsThatTheOtherDemosExclude()
    {
        final String cold = directory.resolve("cold").toString();

        assertEquals(2, demo("--cold", cold, "--pull"));
        assertEquals(2, demo("--cold", cold, "--kill-owner", "--count", "5"));
        assertEquals(2, demo("--cold", cold, "--rate", "max"));
        assertEquals(2, demo("--pull", "--sealed"));
        assertEquals(2, demo("--kv", "--kill-owner"));

        for (final String words : List.of("--cold cannot be combined with --pull:",
            "--cold cannot be combined with --kill-owner and --count:", "--rate must be from 100 to",
            "--pull cannot be combined with --encrypted:", "--kv cannot be combined with --kill-owner:"))
        {
            assertTrue(err.toString().contains(words), err::toString);
        }

        assertFalse(Files.exists(Path.of(cold)));
    }

    @Test
    void shouldNotTouchColdTierUnlessItIsEmptyDirectory() throws IOException
    {
        final Path cold = Files.createDirectory(directory.resolve("cold"));
        final Path mine = Files.writeString(cold.resolve("mine"), "kept");
        final Path results = directory.resolve("out");

        assertEquals(6, demo("--cold", cold.toString(), "--out", results.toString()));
        assertEquals(6, demo("--cold", mine.toString(), "--out", results.toString()));
        assertEquals(2, demo("--cold", results.resolve("alpha").toString(), "--out", results.toString()));
        assertEquals(2, demo("--cold", "", "--out", results.toString()));

        assertTrue(err.toString().contains(cold + " is not empty"), err::toString);
        assertEquals("kept", Files.readString(mine));
        assertFalse(Files.exists(results));
    }

    @Test
    @Tag("slow")
    void shouldRestoreMarketsFromColdTierWhenBothDisksAreLost() throws IOException
    {
        final Path cold = directory.resolve("cold tier");
        final Path results = directory.resolve("out");

        final int exitCode = demo("--cold", cold.toString(), "--rate", "500", "--markets", "2", "--out", results.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(results.resolve("summary.json"));
        assertTrue(number(summary, "ackedBeforeBound") > 0, summary);
        assertTrue(number(summary, "oldestLostMs") < number(summary, "boundMs"), summary);
        assertEquals(500, number(summary, "ackedAfter"));
        assertTrue(out.toString().contains(" --from '" + cold.toRealPath() + "'"), out::toString);
        try (Stream<Path> objects = Files.walk(cold))
        {
            assertTrue(objects.anyMatch((object) -> object.toString().endsWith(".rest")), "the cold tier stays");
        }

        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    @Test
    @Tag("slow")
    void shouldGiveAThirdMachineEveryFileWhenItPulls() throws IOException
    {
        final Path results = directory.resolve("out");

        final int exitCode = demo("--pull", "--format", "json", "--out", results.toString());

        assertEquals(0, exitCode, () -> out + System.lineSeparator() + err);
        assertVerdict(PASSED, err);
        assertEquals(Files.readString(results.resolve("summary.json")), out.toString());
        assertEquals(6, out.toString().lines().filter((line) -> line.contains("\"equal\": true")).count(), out::toString);
        assertFalse(Files.exists(results.resolve("gamma")));
        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    @Test
    @Tag("slow")
    void shouldKeepExactCountsWhenOwnerAndStoreProcessAreKilled() throws IOException
    {
        final Path results = directory.resolve("out");

        final int exitCode = demo("--kv", "--out", results.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(results.resolve("summary.json"));
        assertTrue(number(summary, "counted") > 0, summary);
        assertEquals(number(summary, "counted"), number(summary, "sum"));
        assertTrue(summary.contains("\"digestsEqual\": true"), summary);
        assertTrue(number(summary, "valueBefore") < number(summary, "valueNow"), summary);
        final List<String> lines = out.toString().lines().toList();
        assertTrue(lines.get(lines.size() - 2).endsWith("--at -5s  ->  " + number(summary, "valueBefore")), out::toString);
        assertTrue(lines.get(lines.size() - 1).matches("verdict .* all checks passed: .*"), out::toString);
        assertEquals(number(summary, "limit"), number(summary, "limitReserved") + number(summary, "limitLeft"));
        assertEquals(number(summary, "adds"), number(summary, "watched"));
        assertEquals(0, number(summary, "addConflicts") + number(summary, "staleReads"), summary);
        assertTrue(number(summary, "addsRefused") > 0 && number(summary, "leaseHits") > 0, summary);
        assertTrue(number(summary, "watchedBeforeKill") < number(summary, "watched"), summary);
        assertFalse(Files.exists(results.resolve("c3")));
        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    @Test
    @Tag("slow")
    void shouldKeepEveryTransferWhenAShardIsSplitAndOwnersAndClientsAreKilled() throws IOException
    {
        final Path results = directory.resolve("out");

        final int exitCode = demo("--kv", "--shards", "--out", results.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(results.resolve("summary.json"));
        assertTrue(number(summary, "transfers") > 0 && number(summary, "snapshots") > 1, summary);
        assertEquals(Transfer.TOTAL, number(summary, "total"));
        assertEquals(4, number(summary, "shards"));
        for (final String member : List.of("wrongTotals", "lost", "unexpected", "locksLeft"))
        {
            assertEquals(0, number(summary, member), summary);
        }

        assertTrue(summary.contains("\"balancesEqual\": true"), summary);
        assertEquals(2, out.toString().lines().filter((line) -> line.contains("by key range and minute")).count(), out::toString);
        assertEquals(4, out.toString().lines().filter((line) -> line.contains("kill -9")).count(), out::toString);
        assertFalse(Files.exists(results.resolve("gamma")));
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    @Test
    void shouldRefuseOptionsAndFilesThatTheEngineDemoCannotUse() throws IOException
    {
        final Path results = directory.resolve("out");
        final Path malformed = Files.writeString(directory.resolve("malformed.csv"), "34200,1,5,10,100,1\n34200,9,5,10,100,1\n");
        final Path hidden = Files.writeString(directory.resolve("hidden.csv"), "34200,5,0,10,100,1\n34201,7,0,0,-1,-1\n");

        assertEquals(2, demo("--engine", "--kill-owner", "--count", "5"));
        assertEquals(2, demo("--engine", "--kv"));
        assertEquals(2, demo("--engine", "--rate", "max"));
        assertEquals(2, demo("--engine", "--rate", "99"));
        for (final Path orders : List.of(directory.resolve("none.csv"), malformed, hidden))
        {
            assertEquals(2, demo("--engine", "--orders", orders.toString(), "--out", results.toString()));
        }

        for (final String words : List.of("--engine cannot be combined with --kill-owner and --count:",
            "--kv cannot be combined with --engine:", "with --engine, --rate must be from 100 to 10000", "no such file",
            malformed + ": line 2, column 2 (type)", hidden + ": contains no new order"))
        {
            assertTrue(err.toString().contains(words), err::toString);
        }

        assertFalse(Files.exists(results));
    }

    @Test
    @Tag("slow")
    void shouldMatchAsAnUninterruptedRunDoesWhenThePrimaryAndItsNodeAreKilled() throws IOException
    {
        final Path results = directory.resolve("out");
        final Path orders = writeOrders();

        final int exitCode = demo("--engine", "--orders", orders.toString(), "--rate", "500", "--out", results.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(results.resolve("summary.json"));
        for (final String member : List.of("skippedEvents", "repliesBeforeKill", "pauseMs", "restoredRequests", "trades",
            "expiredOrders", "restingOrders"))
        {
            assertTrue(number(summary, member) > 0, () -> member + " is not positive in " + summary);
        }

        for (final String member : List.of("\"repliesInOrder\": true", "\"repliesEqual\": true", "\"tradesEqual\": true",
            "\"booksEqual\": true", "\"diverged\": false"))
        {
            assertTrue(summary.contains(member), () -> member + " is not in " + summary);
        }

        assertEquals(number(summary, "requests"), number(summary, "replies"));
        assertTrue(number(summary, "repliesBeforeKill") < number(summary, "replies"), summary);
        assertFalse(Files.exists(results.resolve("alpha")));
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    /** The file has an order from before its start, a hidden execution and a halt. It leaves a bid that never trades. */
    @Test
    void shouldRefuseOptionsThatTheDemoOfFollowersCannotUse()
    {
        assertEquals(2, demo("--followers", "--kill-owner"));
        assertEquals(2, demo("--followers", "--rate", "max"));

        assertTrue(err.toString().contains("--followers cannot be combined with --kill-owner:"), err::toString);
        assertTrue(err.toString().contains("with --followers, --rate must be from 100 to 10000"), err::toString);
    }

    @Test
    @Tag("slow")
    void shouldAcknowledgeOnlyFromTwoDisksWhenEachOfThreeNodesIsKilled() throws IOException
    {
        final Path results = directory.resolve("out");

        assertPassed(demo("--followers", "--rate", "500", "--out", results.toString()));

        final String summary = Files.readString(results.resolve("summary.json"));
        assertEquals(number(summary, "sent"), number(summary, "acked"));
        assertEquals(0, number(summary, "ackedAtW1"));
        for (final String member : List.of("\"pauseMs\": ", "\"entries\": " + number(summary, "acked") + ",",
            "\"lost\": 0,", "\"writtenAtW1\": 0,"))
        {
            assertEquals(3, summary.lines().filter((line) -> line.contains(member)).count(), () -> member + " in " + summary);
        }

        assertFalse(Files.exists(results.resolve("gamma")), "journals are deleted unless they are asked for");
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    private Path writeOrders() throws IOException
    {
        return Files.writeString(directory.resolve("orders.csv"), """
            34200.0,3,1,10,5000,1
            34200.1,1,10,100,5000,1
            34200.2,1,11,100,5100,-1
            34200.3,2,10,30,5000,1
            34200.4,5,0,20,5050,1
            34200.5,4,11,40,5100,-1
            34200.6,7,0,0,-1,-1
            34200.7,7,0,0,1,-1
            34200.8,1,12,50,4900,-1
            34200.9,3,11,60,5100,-1
            34201.0,1,13,10,4000,1
            34201.1,1,14,10,6000,-1
            """);
    }

    private void assertPassed(final int exitCode)
    {
        assertEquals(0, exitCode, () -> out + System.lineSeparator() + err);
        assertVerdict(PASSED, out);
    }

    private static void assertVerdict(final String expected, final Object output)
    {
        final List<String> lines = output.toString().lines().toList();
        assertEquals(1, lines.stream().filter((line) -> line.startsWith("verdict")).count(), output::toString);
        assertTrue(lines.get(lines.size() - 1).matches("verdict +" + expected + ".*"), output::toString);
    }

    private void assertSurvived(final String fault, final String flow) throws IOException
    {
        final Path outDirectory = directory.resolve("out");

        final int exitCode = demo("--count", "4000", "--rate", "2000", "--markets", "2", "--readers", "2", flow,
            "--" + fault, "--out", outDirectory.toString());

        assertPassed(exitCode);
        final String summary = Files.readString(outDirectory.resolve("summary.json"));
        for (final String member : List.of("\"acked\": 4000", "\"ownerEntries\": 4000", "\"standbyEntries\": 4000",
            "\"stateHashEqual\": true", "\"fault\": \"" + fault + "\"", "\"lost\": 0", "\"duplicated\": 0",
            "\"journalsEqual\": true", "\"readersWhole\": true"))
        {
            assertTrue(summary.contains(member), () -> member + " is not in " + summary);
        }

        assertTrue(number(summary, "ackedBefore") > 0, summary);
        assertEquals(number(summary, "ackedBefore"), number(summary, "presentAfter"));
        assertTrue(number(summary, "pauseMs") > 0, "the kill comes before the pause ends: " + summary);
        assertTrue(number(summary, "backMs") > 0, summary);
        assertDefaultLayout();
        assertNoTraceIn(Path.of("/dev/shm"));
    }

    private void assertDefaultLayout() throws IOException
    {
        for (final String node : LocalCluster.NODES)
        {
            final String log = Files.readString(directory.resolve("out/log/" + node + ".log"));
            assertTrue(log.contains(DriverProfile.FRUGAL == DriverProfile.ofMachine() ? "linkDriver=private" :
                "linkDriver=shared"), log);
        }
    }

    private static long number(final String summary, final String member)
    {
        final Matcher matcher = Pattern.compile('"' + member + "\": (-?\\d+)").matcher(summary);
        assertTrue(matcher.find(), () -> member + " is not in " + summary);

        return Long.parseLong(matcher.group(1));
    }

    private static void assertNoTraceIn(final Path sharedMemory) throws IOException
    {
        if (Files.isDirectory(sharedMemory))
        {
            try (Stream<Path> entries = Files.list(sharedMemory))
            {
                final String prefix = "belay-run-" + ProcessHandle.current().pid() + "-";
                assertEquals(List.of(), entries
                    .filter((path) -> String.valueOf(path.getFileName()).startsWith(prefix))
                    .toList());
            }
        }

        assertEquals(0, ProcessHandle.current().children().filter(ProcessHandle::isAlive).count());
    }

    private int demo(final String... arguments)
    {
        final Stream<String> command = Stream.of(arguments).anyMatch((argument) -> argument.startsWith("--seed")) ?
            Stream.of("demo") : Stream.of("demo", "--seed", System.getProperty("belay.test.seed", "1"));
        final String[] all = Stream.concat(command, Stream.of(arguments)).toArray(String[]::new);

        return Belay.commandLineFor(all)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(all);
    }
}
