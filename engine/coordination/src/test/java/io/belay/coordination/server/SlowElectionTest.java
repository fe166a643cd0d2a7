package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.aeron.driver.MediaDriver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Elections on slow machines. A coordinator's clock injects the faults, because each step of an election reads it. */
@Tag("slow")
class SlowElectionTest
{
    @TempDir
    private Path directory;
    private volatile boolean hasDelayed;

    @Test
    void shouldElectALeaderWhenTheFsyncOfAVoteOutlastsTheElectionTimeout()
    {
        try (Group group = new Group(3, directory))
        {
            group.members().all().forEach((member) -> group.start(member.name(), MediaDriver::launch, () -> this::slowVoteTime));

            group.leader(group.log());
            assertTrue(hasDelayed, "Aeron no longer reads the clock when it stores a vote");
        }
    }

    @Test
    @Tag("soak")
    void shouldRestartACoordinatorWhoseElectionIsStuckWithoutALeader()
    {
        final AtomicInteger starts = new AtomicInteger();
        try (Group group = new Group(3, directory))
        {
            for (final String name : List.of("c1", "c2"))
            {
                group.start(name, MediaDriver::launch,
                    () -> starts.incrementAndGet() <= 2 ? SlowElectionTest::failingElectionTime : System::currentTimeMillis);
            }

            group.leader(group.log());
            assertTrue(starts.get() > 2);
        }
    }

    private static long failingElectionTime()
    {
        if (isStoringVote())
        {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            throw new IllegalStateException("this election never ends");
        }

        return System.currentTimeMillis();
    }

    private static boolean isStoringVote()
    {
        return Thread.currentThread().getName().startsWith("consensus") && StackWalker.getInstance()
            .walk((frames) -> frames.limit(3).anyMatch((each) -> "nominate".equals(each.getMethodName())));
    }

    private long slowVoteTime()
    {
        if (isStoringVote())
        {
            hasDelayed = true;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }

        return System.currentTimeMillis();
    }
}
