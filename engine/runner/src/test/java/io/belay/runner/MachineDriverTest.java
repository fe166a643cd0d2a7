package io.belay.runner;

import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The links are reports of the same situation in other systems. */
class MachineDriverTest
{
    private final MachineDriver driver = new MachineDriver(new Reminders());

    /** A command is an interval in milliseconds, at which the gateway "fix" then gets messages. */
    private static class Reminders implements StateMachine
    {
        long count;

        @Override
        public void onStart(final DataInputStream snapshot, final int version) throws IOException
        {
            count = null == snapshot ? 0 : snapshot.readLong();
        }

        @Override
        public void onSessionOpen(final Session session, final Step step)
        {
            if ("banned".equals(session.principal()))
            {
                step.send(session.id(), "not allowed");
                step.close(session);
            }
        }

        @Override
        public void onSessionClose(final Session session, final CloseReason reason, final Step step)
        {
            step.publish(session.gateway() + " " + reason);
        }

        @Override
        public void onCommand(final Command command, final Step step)
        {
            onTimer(Long.parseLong(command.text()), step);
            step.reply("ok");
        }

        @Override
        public void onTimer(final long id, final Step step)
        {
            step.send("fix", ++count + " at " + Instant.ofEpochMilli(step.timeMs()).toString().substring(11));
            step.scheduleAfter(id, id);
        }

        @Override
        public void onSnapshot(final DataOutputStream snapshot) throws IOException
        {
            snapshot.writeLong(count);
        }
    }

    @Test
    void shouldRefuseWhatAClusterWouldNotDo()
    {
        driver.open("fix", "desk").open("other", "banned");

        assertThrows(IllegalStateException.class, () -> driver.open("fix", "rival"));
        assertThrows(IllegalStateException.class, () -> driver.submit("other", "1"));
        assertThrows(IllegalArgumentException.class, () -> driver.advance(Duration.ofMillis(-1)));
        assertEquals(Reply.Code.QUERY_FAILED, driver.query("").code());
        assertEquals(List.of("not allowed"), driver.takeTexts("other"));
        assertThrows(IllegalStateException.class, () -> driver.submit("fix", "0"));
    }

    @Test
    void shouldFindASnapshotThatIsNotRestoredOrIsIncomplete()
    {
        driver.submit("fix", "10");
        assertThrows(AssertionError.class, () -> driver.checkSnapshot(new Reminders()
        {
            @Override
            public void onStart(final DataInputStream snapshot, final int version) throws IOException
            {
                snapshot.readLong();
            }
        }));

        final Supplier<Reminders> forgetful = () -> new Reminders()
        {
            @Override
            public void onSnapshot(final DataOutputStream snapshot) throws IOException
            {
                snapshot.writeLong(0);
            }
        };
        final MachineDriver other = new MachineDriver(forgetful.get()).submit("fix", "10").checkSnapshot(forgetful.get());
        assertTrue(assertThrows(AssertionError.class, () -> other.advance(Duration.ofMillis(10))).getMessage()
            .contains("the messages differ"));
    }

    /** As in https://github.com/camunda/zeebe-process-test/issues/202 and https://github.com/camunda/camunda/pull/10054. */
    @Test
    void shouldFireEachPeriodAtItsTimeBeforeAdvanceReturns()
    {
        driver.submit("fix", "3600000").checkSnapshot(new Reminders()).advance(Duration.ofHours(2));

        assertEquals(List.of("ok", "1 at 00:00:00Z", "2 at 01:00:00Z", "3 at 02:00:00Z"), driver.takeTexts("fix"));
        assertEquals(List.of(), driver.advance(Duration.ofMillis(3_599_999)).take("fix"));
    }

    @Test
    void shouldEndSessionsForEachReason()
    {
        driver.open("a", "").open("a", "").timeOut("a").open("a", "").close("a").open("b", "banned");

        assertEquals(List.of("a REPLACED", "a TIMEOUT", "a CLOSED", "b TERMINATED"),
            driver.takeOutputs().stream().map(Payload::text).toList());
    }
}
