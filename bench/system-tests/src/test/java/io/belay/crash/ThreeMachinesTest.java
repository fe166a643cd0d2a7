package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.belay.bench.audit.JournalFrames;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Three machines as the manual sets them up live through a bad day without an operator. */
@EnabledIfSystemProperty(named = "belay.test.circumstances", matches = "all|THREE_MACHINES")
class ThreeMachinesTest
{
    private static final long STEADY_MS = 3_000;

    @TempDir
    private Path directory;
    private ThreeMachines site;

    private void say(final String what)
    {
        System.out.println(what + ": longest pause of trading " + site.acks.longestMs() + " ms");
    }

    private void rest() throws Exception
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STEADY_MS);
        site.await("quiet", () -> System.nanoTime() - endNs > 0);
    }

    private void restart(final String name) throws Exception
    {
        site.service(name).stop();
        site.service(name).start();
        site.awaitW(2);
        rest();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldGoOnWithoutAnOperatorAndLoseNoAppend() throws Exception
    {
        assumeTrue(null == PrivateMachine.whyNot(), PrivateMachine::whyNot);
        assumeTrue(null == FaultLibrary.whyNot(), FaultLibrary::whyNot);
        site = ThreeMachines.start(directory.resolve("site"));
        try
        {
            site.awaitW(2);
            rest();
            say("all machines well");

            site.service("alpha").control().disk(FaultControl.Mode.HOLD, 0);
            site.awaitW(1);
            site.service("alpha").control().disk(FaultControl.Mode.HEALTHY, 0);
            site.awaitW(2);
            say("the disk of the owner's machine stands still");

            site.service("beta").kill(); // Whichever coordinator led, another one does when it is back.
            site.awaitW(1);
            site.service("beta").start();
            site.awaitW(2);
            site.service("c3").kill();
            IoUtil.delete(site.directory("c3").toFile(), true);
            site.service("c3").start();
            site.service("c3").awaitReady(TimeUnit.MINUTES.toMillis(2));
            rest();
            say("a node killed, and a coordinator replaced after the election");

            site.cut(2, true);
            site.awaitW(1); // The replaced coordinator has a say in it.
            site.cut(2, false);
            site.awaitW(2);
            say("a machine cut off");

            restart("alpha");
            restart("beta");
            restart("c3");
            say("each restarted in turn");
            site.endTrading();
            assertNothingIsLost();
        }
        finally
        {
            site.close();
        }
    }

    private void assertNothingIsLost() throws Exception
    {
        final Map<Long, Long> numbers = new TreeMap<>();
        site.acks.all().forEach((ack) -> numbers.put(ack[0], ack[1]));
        assertEquals(site.acks.all().size(), numbers.size(), "an append has two outcomes");
        for (final String node : List.of("alpha", "beta"))
        {
            final Map<Long, Long> held = new TreeMap<>();
            JournalFrames.read(site.directory(node).resolve("journal"), (frame, buffer, offset) ->
                held.merge(buffer.getLong(offset), frame.txid(), (one, other) -> -1L)); // Twice is wrong, too.
            assertEquals(numbers, held, node);
        }
    }
}
