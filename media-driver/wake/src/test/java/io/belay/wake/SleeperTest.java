package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The threads in these tests would sleep for a minute if a wake-up signal were lost. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SleeperTest
{
    private static final long MINUTE_MS = 60_000;
    private static final int ROUNDS = 20_000;

    @TempDir
    private Path directory;

    private Sleeper agent()
    {
        return Sleeper.create(directory, false, MINUTE_MS);
    }

    private static void await(final Sleeper sleeper, final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            sleeper.idle(0);
        }

        sleeper.reset();
    }

    @Test
    void shouldLoseNoMessageBetweenThreadsThatSleep() throws InterruptedException
    {
        final AtomicLong ping = new AtomicLong();
        final AtomicLong pong = new AtomicLong();
        final Thread other = new Thread(() ->
        {
            try (Sleeper sleeper = agent())
            {
                sleeper.reads(Sleeper.Route.toThreads(1, 10));
                final Sleeper.Route pongs = Sleeper.Route.toThreads(2, 10);
                for (long i = 1; i <= ROUNDS; i++)
                {
                    final long next = i;
                    await(sleeper, () -> next == ping.getAcquire());
                    pong.setRelease(i);
                    sleeper.wrote(pongs);
                    sleeper.ring();
                }
            }
        });
        other.start();
        try (Sleeper sleeper = Sleeper.create(directory, true, MINUTE_MS))
        {
            sleeper.reads(Sleeper.Route.toThreads(2, 10));
            final Sleeper.Route pings = Sleeper.Route.toThreads(1, 10);
            for (long i = 1; i <= ROUNDS; i++)
            {
                final long next = i;
                ping.setRelease(i);
                sleeper.wrote(pings);
                await(sleeper, () -> next == pong.getAcquire());
            }
        }

        other.join();
        assertEquals(ROUNDS, pong.get());
    }

    @Test
    void shouldWakeOnlyTheDriverOfAStream() throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        final Sleeper.Route route = Sleeper.Route.toNetwork(1, 10);
        try (Sleeper machine = agent(); Sleeper node = agent(); Sleeper writer = Sleeper.ofCaller(directory))
        {
            machine.movesNetwork();
            machine.idle(); // The first call only marks the thread as asleep.
            node.idle();
            writer.wrote(route.drivenBy(node));
            assertEquals(List.of(true, false), List.of(table.isAsleep(0), table.isAsleep(1)));

            node.idle();
            writer.needsDriver(route);
            assertEquals(List.of(false, true), List.of(table.isAsleep(0), table.isAsleep(1)));
        }
    }

    @Test
    void shouldParkOnceInsteadOfSleepingAfterAnUnwantedDatagram() throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        try (Sleeper sleeper = agent())
        {
            sleeper.deferWakeUps();
            sleeper.idle();
            assertFalse(table.isAsleep(0));

            sleeper.idle();
            assertTrue(table.isAsleep(0));
        }
    }

    @Test
    void shouldWakeHostThreadForHostedAgentAndLetThatAgentSignalIndependently() throws Exception
    {
        final AtomicLong written = new AtomicLong();
        final Sleeper.Route route = Sleeper.Route.toNetwork(1, 10);
        try (Sleeper reader = agent(); Sleeper writer = agent(); Sleeper writersLodger = writer.ofLodger())
        {
            try (Sleeper lodger = reader.ofLodger())
            {
                lodger.reads(route);
            }

            final AtomicLong looks = new AtomicLong();
            final FutureTask<Void> reading =
                new FutureTask<>(() -> await(reader, () -> 1 == written.getAcquire() || looks.incrementAndGet() < 0), null);
            new Thread(reading).start();
            while (looks.get() < 3) // The flag is set, and the signal for the new stream has been sent.
            {
                Thread.onSpinWait();
            }

            written.setRelease(1);
            writersLodger.wrote(route);
            assertTrue(writersLodger.hasWrittenForDriver());
            assertFalse(writer.hasWrittenForDriver());
            writersLodger.ring();

            reading.get(MINUTE_MS / 2, TimeUnit.MILLISECONDS);
        }
    }

    /** Work without a signal is found by polling every few milliseconds. */
    @Test
    void shouldFindWorkWithoutWakeUpSignal()
    {
        final AtomicLong written = new AtomicLong();
        try (Sleeper sleeper = Sleeper.ofAgent(directory))
        {
            for (long i = 1; i <= 20; i++)
            {
                final long next = i;
                final Thread silent = new Thread(() -> written.setRelease(next));
                silent.start();
                await(sleeper, () -> next == written.getAcquire());
            }
        }
    }

    /** A message arrived just as the sleep ended, so the thread saw it before the signal. */
    @Test
    void shouldKeepBlockingAfterWorkOccasionallyArrivesWithoutSignal()
    {
        try (Sleeper sleeper = Sleeper.create(directory, false, 5))
        {
            for (int i = 0; i < 10; i++)
            {
                final long startNs = System.nanoTime();
                sleeper.idle(0);
                sleeper.idle(0);
                assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(4), () -> "it polls");
                sleeper.idle(1);
            }
        }
    }

    @Test
    void shouldKeepSleepingAfterManyWakeUpsFromItsOwnProcess() throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        try (Sleeper sleeper = agent())
        {
            for (int i = 0; i < 100; i++)
            {
                sleeper.idle(0);
                assertTrue(table.isAsleep(0), "it parks instead");
                sleeper.wake();
                sleeper.idle(0);
                sleeper.idle(1);
            }
        }
    }

    /** Clients of earlier releases send no signal. */
    @Test
    void shouldSleepLongOnlyWhenAllWritersSignal()
    {
        final Sleeper.Route route = Sleeper.Route.toThreads(1, 10);
        try (Sleeper writer = agent(); Sleeper reader = Sleeper.ofAgent(directory))
        {
            reader.reads(route);
            assertTrue(isOftenAwake(reader));
            writer.writes(route);
            assertFalse(isOftenAwake(reader));
            reader.reads(Sleeper.Route.toThreads(2, 10));
            assertTrue(isOftenAwake(reader));
            reader.readsNoMore(Sleeper.Route.toThreads(2, 10));
            assertFalse(isOftenAwake(reader));
        }
    }

    /** A stream that its driver is about to open, for example. */
    @Test
    void shouldSleepBrieflyWhileExpectingUnsignalledWork()
    {
        try (Sleeper sleeper = Sleeper.ofAgent(directory))
        {
            assertFalse(isOftenAwake(sleeper, () -> {}));
            assertTrue(isOftenAwake(sleeper, sleeper::expects));
            assertFalse(isOftenAwake(sleeper, () -> {}));
        }
    }

    private static boolean isOftenAwake(final Sleeper sleeper)
    {
        return isOftenAwake(sleeper, () -> {});
    }

    /** Returns whether an idle sleeper keeps sleeping for less than its maximum. A busy machine only makes sleeps longer. */
    private static boolean isOftenAwake(final Sleeper sleeper, final Runnable before)
    {
        final int doublingCalls = 10; // Each of the first sleeps is twice as long as the one before.
        int shortSleeps = 0;
        for (int i = 0; i < doublingCalls + 25; i++)
        {
            before.run();
            final long startNs = System.nanoTime();
            sleeper.idle(0);
            shortSleeps += i >= doublingCalls && System.nanoTime() - startNs < 10_000_000 ? 1 : 0;
        }

        return shortSleeps > 3;
    }

    @Test
    void shouldFreeSlotOfReaderKilledWhileAsleep() throws IOException
    {
        try (Sleeper writer = agent())
        {
            final WakeTable table = WakeTable.open(directory);
            final int line = table.allocateSlot(77);
            table.addReader(WakeTable.route(3, 4), line);
            table.setAsleep(line, false);
            writer.wrote(Sleeper.Route.toThreads(3, 4));
            writer.ring();
            assertEquals(0, table.id(line));
            assertEquals(line, table.allocateSlot(78));
        }
    }

    @Test
    void shouldReuseSlotsOfReadersKilledWhileAwake() throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        try (Sleeper living = agent())
        {
            for (int id = 2; table.allocateSlot(id) >= 0; id++)
            {
                assertTrue(id <= WakeTable.SLOTS);
            }

            assertEquals(-1, table.allocateSlot(99));
            try (Sleeper next = agent())
            {
                assertEquals(0, table.id(WakeTable.SLOTS - 1), next::alias);
                assertTrue(0 != table.id(0), living::alias);
            }
        }
    }

    /** Messages that callers sent meanwhile are batched, and later ones wake the reader again. */
    @Test
    void shouldWakeForCallersAgainOnceDeferralIsDisabled() throws InterruptedException
    {
        final AtomicLong written = new AtomicLong();
        final Sleeper.Route route = Sleeper.Route.toThreads(1, 10);
        try (Sleeper caller = Sleeper.create(directory, true, MINUTE_MS); Sleeper reader = agent())
        {
            reader.reads(Sleeper.Route.toThreads(1, 10));
            reader.letCallersWait(true);
            reader.idle(0);
            reader.idle(0); // It is woken once, for the stream that it has begun to read.
            caller.wrote(route);
            reader.letCallersWait(false);
            reader.idle(0);
            final Thread thread = new Thread(() ->
            {
                written.setRelease(1);
                caller.wrote(route);
            });
            thread.start();
            await(reader, () -> 1 == written.getAcquire());
            thread.join();
        }
    }

    @Test
    void shouldCountReadersOfStreamDespiteRouteCollision()
    {
        final Sleeper.Route route = Sleeper.Route.toThreads(3, 10);
        final Sleeper.Route second = Sleeper.Route.toThreads(4, 10);
        int streamId = 11;
        while (WakeTable.route(3, 10) != WakeTable.route(3, streamId))
        {
            streamId++;
        }

        try (Sleeper reader = agent();
            Sleeper driver = agent())
        {
            reader.reads(route);
            reader.reads(second);
            driver.reads(Sleeper.Route.toThreads(3, streamId));
            assertEquals(0, reader.readerCount(route, second), "the driver polls, and so do all");

            driver.movesNetwork();
            try (Sleeper other = agent())
            {
                other.reads(route);
                assertEquals(1, reader.readerCount(route, second));

                other.reads(second);
                assertEquals(2, reader.readerCount(route, second));
            }

            assertEquals(1, reader.readerCount(route, second));
        }
    }

    @Test
    void shouldNotBlockOnReaderThatDoesNotDrainSignals() throws IOException
    {
        final WakeTable table = WakeTable.open(directory);
        final int line = table.allocateSlot(77);
        try (WakeSignal deaf = new WakeSignal(table.socketPath(77)); Sleeper writer = agent())
        {
            table.addReader(WakeTable.route(3, 4), line);
            final Sleeper.Route route = Sleeper.Route.toThreads(3, 4);
            for (int i = 0; i < 100_000; i++)
            {
                table.setAsleep(line, false);
                writer.wrote(route);
                writer.ring();
            }

            assertEquals(77, table.id(line));
            assertTrue(deaf.await(MINUTE_MS));
        }
    }

    @Test
    void shouldServeMoreThreadsThanTableHasSlots()
    {
        final List<Sleeper> sleepers = new ArrayList<>();
        for (int i = 0; i <= WakeTable.SLOTS; i++)
        {
            sleepers.add(agent());
        }

        sleepers.get(WakeTable.SLOTS).idle(0);
        sleepers.forEach(Sleeper::close);
    }
}
