package io.belay.site;

import io.belay.bench.command.SiteCommand;
import io.belay.bench.process.RunException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimelineTest
{
    private final PrintWriter out = new PrintWriter(Writer.nullWriter());
    private final Timeline timeline =
        new Timeline(out, out, Check.of(true), ExpectedFailures.parse("# .*\n\nstop-s3 health: known\n"));

    @Test
    void shouldNotPassACheckThatHasNotRun()
    {
        Stream.of(Check.values()).skip(1).forEach((check) -> timeline.complete(check, ""));

        assertEquals(Timeline.Outcome.NOT_RUN, timeline.outcome(Check.WRITES));
        assertFalse(timeline.hasPassed());
    }

    @Test
    void shouldRequireTheChecksOfFollowersOnlyInARunWithFollowers()
    {
        final Timeline ofPair = new Timeline(out, out, Check.of(false), ExpectedFailures.parse(""));
        Check.of(false).forEach((check) -> List.of(timeline, ofPair).forEach((each) -> each.complete(check, "")));

        assertTrue(ofPair.hasPassed());
        assertFalse(timeline.hasPassed());
    }

    @Test
    void shouldDrawTheEventsOfFollowersOnlyInARunWithFollowers() throws RunException
    {
        assertEquals(List.of(Event.values()), Event.select(List.of(), true));
        assertTrue(Event.select(List.of(), false).stream().noneMatch(Event::needsFollower));
        assertThrows(RunException.class, () -> Event.select(List.of("freeze-follower"), false));
    }

    @ParameterizedTest
    @CsvSource({
        "set-clock, HEALTH, known, false", "stop-s3, WRITES, known, false", "stop-s3, HEALTH, known and more, false",
        "stop-s3, HEALTH, known, true"})
    void shouldExcuseOnlyTheListedFailure(final String step, final Check check, final String text, final boolean isExcused)
    {
        Stream.of(Check.values()).forEach((each) -> timeline.complete(each, ""));
        timeline.begin(step, "");
        timeline.fail(check, text);

        assertEquals(isExcused, timeline.hasPassed());
    }

    @Test
    void shouldKeepAMessageAsTextInTheReport() throws IOException
    {
        timeline.begin("start", "");
        timeline.fail(Check.RECOVERY, "</script>my message");
        final String page = SiteReport.html(new SiteCommand.Plan("", "", 60, 1, 2, List.of(), ""), timeline);

        assertTrue(page.contains("my message"));
        assertEquals(page.indexOf("</script>"), page.lastIndexOf("</script>"));
    }

    @Test
    void shouldDrawEveryEventInAnOrderThatTheSeedChooses()
    {
        assertEquals(Set.of(Event.values()), Set.copyOf(firstRound(1)));
        assertEquals(firstRound(1), firstRound(1));
        assertNotEquals(firstRound(1), firstRound(2));
    }

    private static List<Event> firstRound(final long seed)
    {
        return Stream.generate(Event.sequence(List.of(Event.values()), seed)::next).limit(Event.values().length).toList();
    }
}
