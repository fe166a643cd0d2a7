package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.audit.Violations;
import io.belay.bench.audit.Violations.Kind;
import io.belay.bench.latency.LatencyLog;
import io.belay.bench.latency.StageTimes;
import io.belay.bench.result.BenchJson;
import io.belay.driver.DriverProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummaryTest
{
    private static final JournalResult EXACT = result(10, 0, 0, 5);
    private static final TraderResult TRADER = new TraderResult(10, 0, 2, 0, 1_000_000, 10_000, 5, 3, Interruption.NONE);

    @TempDir
    private Path directory;

    @Test
    void shouldFailEachCheckWhenItsCountIsNotZero()
    {
        assertFalse(verdict(result(9, 0, 0, 5, Kind.LOST)).isPassed(), "lost");
        assertFalse(verdict(result(10, 0, 0, 5, Kind.DOUBLED)).isPassed(), "duplicated");
        assertFalse(verdict(result(10, 0, 0, 5, Kind.GAP)).isPassed(), "gaps");
        assertFalse(verdict(result(10, 0, 0, 5, Kind.TIME)).isPassed(), "time");
        assertFalse(verdict(result(10, 1, 0, 5)).isPassed(), "unacknowledged");
        assertFalse(verdict(result(10, 0, 0, 5, Kind.ALTERED)).isPassed(), "different");
        assertFalse(verdict(result(10, 0, 0, 6)).isPassed(), "state hash");
        assertFalse(verdict(result(11, 0, 0, 5)).isPassed(), "entries");
        assertFalse(new DemoChecks(
            new TraderResult(9, 1, 0, 0, 1, 1, 5, 3, Interruption.NONE), EXACT, EXACT, 10, true, true).isPassed(), "acked");
        assertFalse(new DemoChecks(
            new TraderResult(10, 0, 0, 1, 1, 1, 5, 3, Interruption.NONE), EXACT, EXACT, 10, true, true).isPassed(), "order");
        assertFalse(new DemoChecks(TRADER, EXACT, EXACT, 10, false, true).isPassed(), "journals");
        assertTrue(verdict(EXACT).isPassed());
    }

    @Test
    void shouldExitWith1OnLossOrDuplicateAfterKill()
    {
        assertEquals(1, verdict(result(9, 0, 0, 5, Kind.LOST)).exitCode(Fault.KILL_OWNER));
        assertEquals(1, verdict(result(11, 0, 0, 5, Kind.DOUBLED)).exitCode(Fault.KILL_STANDBY));
        assertEquals(3, verdict(result(9, 0, 0, 5, Kind.LOST)).exitCode(Fault.NONE));
        assertEquals(3, verdict(result(10, 0, 0, 6)).exitCode(Fault.KILL_OWNER));
        assertEquals(0, verdict(EXACT).exitCode(Fault.KILL_OWNER));
    }

    @Test
    void shouldFailWhenSomethingAcknowledgedBeforeTheKillIsNotInBothJournals()
    {
        final TraderResult trader =
            new TraderResult(10, 0, 2, 0, 1_000_000, 10_000, 5, 3, new Interruption(6, 1, 2, 3, 2, 1));
        final JournalResult whole = result(10, 0, 6, 5);
        final JournalResult lacking = result(10, 0, 5, 5);

        assertEquals(0, new DemoChecks(trader, whole, whole, 10, true, true).exitCode(Fault.KILL_OWNER));
        assertEquals(1, new DemoChecks(trader, whole, lacking, 10, true, true).exitCode(Fault.KILL_OWNER));
        final String json = BenchJson.text(
            new FaultReport(Fault.KILL_OWNER, trader.pause(), 2_000_000, 9_000_000)
                .json(new DemoChecks(trader, whole, lacking, 10, true, true)));
        for (final String member : List.of("\"ackedBefore\": 6", "\"presentAfter\": 5", "\"sentAgain\": 3",
            "\"duplicatesSuppressed\": 2", "\"pauseMs\": 2", "\"pauseFromPromoteMs\": 0", "\"backMs\": 9"))
        {
            assertTrue(json.contains(member), () -> member + " is not in " + json);
        }
    }

    @Test
    void shouldWriteEveryMeasurement() throws IOException
    {
        final Path log = directory.resolve("latency.hlog");
        new LatencyLog(log).close();

        final String json = BenchJson.text(Summary.of(
            new DemoConfig(null, 0, 42, 10, 20_000, 1, false, List.of("DEMO-01"), directory, false, Fault.NONE, 0, false),
            verdict(EXACT),
            FaultReport.NONE,
            StageTimes.read(log),
            1234));

        for (final String member : List.of(
            "\"passed\": true", "\"acked\": 10", "\"ownerEntries\": 10", "\"standbyEntries\": 10", "\"lost\": 0",
            "\"duplicated\": 0", "\"gaps\": 0", "\"payloadsEqual\": true", "\"stateHashEqual\": true",
            "\"latencyNs\": {", "\"p50\": 0", "\"p99.9\": 0", "\"stagesNs\": {", "\"clientToOwner\": {",
            "\"owner\": {", "\"ownJournal\": {", "\"standby\": {", "\"outcomeToClient\": {", "\"seed\": 42",
            "\"environment\": {", "\"refusedAttempts\": 2", "\"stateHash\": {", "\"0000000000000005\"",
            "\"driverProfile\": \"" + DriverProfile.ofMachine().profileName() + "\""))
        {
            assertTrue(json.contains(member), () -> member + " is not in " + json);
        }
    }

    @Test
    void shouldEscapeSpecialCharacters()
    {
        assertEquals("{\n  \"a\": \"x\\\"y\\\\z\\n\\u0001<&'\\u00e9\\ud83d\\ude00\",\n  \"b\": {}\n}\n",
            BenchJson.text(BenchJson.object("a", "x\"y\\z\n\u0001<&'\u00e9\ud83d\ude00", "b", Map.of())));
    }

    private static JournalResult result(
        final long entries, final long unacknowledged, final long presentBefore, final long stateHash, final Kind... found)
    {
        final Violations violations = new Violations();
        List.of(found).forEach((kind) -> violations.add(kind, "found"));

        return new JournalResult(entries, unacknowledged, presentBefore, stateHash, violations);
    }

    private static DemoChecks verdict(final JournalResult standby)
    {
        return new DemoChecks(TRADER, EXACT, standby, 10, true, true);
    }
}
