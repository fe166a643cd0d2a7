package io.belay.driver;

import static io.belay.driver.SimulatedLink.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.protocol.HeaderFlyweight;
import io.belay.driver.SimulatedLink.Unchanged;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real drivers on bad links. All times are simulated, so they do not depend on the machine. */
@Tag("slow")
class LossRecoveryTest
{
    private static final int SHORT = 256;
    private static final int FULL = 1_376;
    private static final int DATAGRAM_BYTES = 1_408;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[FULL]);
    private final List<Publication> bulkPublications = new ArrayList<>();
    private final List<Subscription> bulkSubscriptions = new ArrayList<>();
    private SimulatedLink link;
    private ExclusivePublication publication;
    private Subscription subscription;
    private long sentCount;
    private long receivedCount;
    private long latencyNsMax;

    private void start(final Unchanged unchanged, final LinkConfig secrets, final String termLength) throws IOException
    {
        link = new SimulatedLink(unchanged, secrets);
        subscription = link.receiver.addSubscription(link.receiverChannel(), 10);
        publication = link.sender.addExclusivePublication(link.senderChannel(termLength), 10);
        run(20, 0);
        assertTrue(publication.isConnected());
    }

    private void start(final Unchanged unchanged) throws IOException
    {
        start(unchanged, LinkConfig.PLAIN, "2m");
    }

    @AfterEach
    void stop()
    {
        CloseHelper.close(link);
    }

    private boolean offer(final int length)
    {
        message.putLong(0, sentCount);
        message.putLong(Long.BYTES, link.nowNs);
        final long result = publication.offer(message, 0, length);
        final boolean isSent = (Publication.ADMIN_ACTION == result ? publication.offer(message, 0, length) : result) > 0;
        sentCount += isSent ? 1 : 0;

        return isSent;
    }

    private void step(final int datagrams)
    {
        int left = datagrams;
        while (left > 0 && offer(FULL))
        {
            left--;
        }

        for (int i = 0; i < 10; i++)
        {
            bulkPublications.forEach((each) -> each.offer(message));
        }

        link.step();
        bulkSubscriptions.forEach((each) -> each.poll((buffer, offset, length, header) -> {}, Integer.MAX_VALUE));
        subscription.poll((buffer, offset, length, header) ->
        {
            receivedCount += receivedCount == buffer.getLong(offset) ? 1 : 0;
            latencyNsMax = Math.max(latencyNsMax, link.nowNs - buffer.getLong(offset + Long.BYTES));
        }, Integer.MAX_VALUE);
    }

    /** Returns the average delay in the link's queue, in milliseconds. */
    private double run(final long ms, final int datagramsPerStep)
    {
        double queueNs = 0;
        for (long ns = 0; ns < ms * MS; ns += link.stepNs)
        {
            step(datagramsPerStep);
            queueNs += link.forward.queueNs();
        }

        return queueNs * link.stepNs / ms / MS / MS;
    }

    /** Returns the longest time that a message has taken, in milliseconds. */
    private double awaitAll()
    {
        final long endNs = link.nowNs + 5_000 * MS;
        while (receivedCount < sentCount && link.nowNs < endNs)
        {
            step(0);
        }

        assertEquals(sentCount, receivedCount);

        return (double)latencyNsMax / MS;
    }

    private double bytesPerByte()
    {
        return (double)link.forward.byteCount / receivedCount / DATAGRAM_BYTES;
    }

    private int naks()
    {
        return (int)link.receiver.countersReader().getCounterValue(SystemCounterDescriptor.NAK_MESSAGES_SENT.id());
    }

    private static Predicate<byte[]> first(final int count, final Predicate<byte[]> kind)
    {
        final int[] left = {count};

        return (datagram) -> kind.test(datagram) && left[0]-- > 0;
    }

    private static void assertWithin(final double min, final double max, final double actual, final String what)
    {
        assertTrue(min <= actual && actual <= max, what + ": " + actual + " is not between " + min + " and " + max);
    }

    @ParameterizedTest
    @CsvSource({"BOTH, 1, 0, 100, 110", "RECEIVER, 1, 0, 1, 3", "NONE, 1, 0, 1, 3", "NONE, 3, 0, 1, 4", "NONE, 1, 3, 1, 5"})
    void shouldRecoverTheLastMessageWhenItOrItsRetransmissionOrTheNakIsLost(
        final Unchanged unchanged, final int lostData, final int lostFeedback, final int msMin, final int msMax)
        throws IOException
    {
        start(unchanged);
        link.forward.drops = first(lostData, (datagram) -> datagram.length > SHORT);
        link.back.drops = first(lostFeedback, (datagram) -> true);
        offer(SHORT);

        assertWithin(msMin, msMax, awaitAll(), "ms");
    }

    @Test
    void shouldRecoverSingleEncryptedMessagesAtFivePercentLoss(@TempDir final Path folder) throws IOException
    {
        start(Unchanged.NONE, SecretFiles.write(folder.resolve("secret"), SecretFile.newSecret()), "64k");
        link.forward.lossPercent = 5;
        link.back.lossPercent = 5;
        for (int i = 0; i < 1_000; i++)
        {
            assertTrue(offer(SHORT));
            awaitAll();
        }

        assertWithin(0.3, 6, awaitAll(), "ms");
        assertWithin(25, 100, naks(), "NAKs");
    }

    @Test
    void shouldAddOneProbeToMessagesOnALinkWithoutLossAndNothingWhenIdle() throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.datagramCount = 0;
        link.back.datagramCount = 0;
        for (int i = 0; i < 200; i++)
        {
            offer(SHORT);
            step(0);
        }

        run(50, 0);
        assertEquals(201, link.forward.datagramCount);
        run(1_000, 0);
        assertEquals(211, link.forward.datagramCount);
        assertEquals(6, link.back.datagramCount);
    }

    @Test
    void shouldSendFewRttRequestsAndKeepTheWindowSmallWhileItIsNotNeeded() throws IOException
    {
        start(Unchanged.NONE);
        run(50, 1);
        link.forward.datagramCount = 0;
        run(100, 1);
        assertWithin(1_000, 1_045, (double)link.forward.datagramCount, "datagrams");

        link.forward.megabits = 50;
        assertWithin(1, 21, run(10, 1_000), "ms in the queue, after the initial window has doubled at most once");
        run(100, 1_000);
        assertWithin(1, 10, run(50, 1_000), "ms in the queue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"outage", "lost feedback", "low rate", "heavy loss", "paused receiver"})
    void shouldNotFloodTheLinkDuringAFaultAndFillItSoonAfterwards(final String fault) throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.megabits = 50;
        link.forward.queueBytes = 128 << 10;
        run(100, 10);
        switch (fault)
        {
            case "outage" -> link.forward.lossPercent = 100;
            case "lost feedback" -> link.back.lossPercent = 100;
            case "low rate" -> link.forward.megabits = 1;
            case "heavy loss" -> link.forward.lossPercent = 50;
            default -> link.receiverPeriodNs = 300 * MS;
        }

        link.forward.byteCount = 0;
        run(1_000, 10);
        final double capacityBytes = 125_000.0 * link.forward.megabits + link.forward.queueBytes;
        assertWithin(0, 1.5, link.forward.byteCount / capacityBytes, "share of the capacity sent");

        link.forward.lossPercent = 0;
        link.back.lossPercent = 0;
        link.forward.megabits = 50;
        link.receiverPeriodNs = 1;
        run(300 + link.forward.queueNs() / MS, 10); // What is queued still leaves at the old rate.
        final long before = receivedCount;
        run(100, 10);
        assertWithin(0.85, 1.5, (receivedCount - before) * DATAGRAM_BYTES / (125.0 * 50 * 100), "share of the rate received");
        awaitAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void shouldNotProlongAPauseOfTheReceiver(final int earlierLossPercent) throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.lossPercent = earlierLossPercent;
        run(50, 5);
        link.forward.lossPercent = 0;
        run(300, 5);
        latencyNsMax = 0;
        link.receiverPeriodNs = Long.MAX_VALUE;
        run(80, 5);
        link.receiverPeriodNs = 1;
        run(100, 5);

        assertWithin(80, 85, awaitAll(), "ms");
    }

    @ParameterizedTest
    @CsvSource({"20, 0, 15", "200, 0, 5", "200, 3, 6"})
    void shouldAdaptWhenAFastLinkBecomesSlowerOrLonger(final int megabits, final int delayMs, final int queueMsMax)
        throws IOException
    {
        start(Unchanged.NONE);
        link.forward.megabits = 1_000;
        for (int i = 0; i < 10; i++)
        {
            step(50);
            awaitAll();
        }

        link.stepNs = MS / 4;
        link.forward.megabits = megabits;
        link.forward.delayNs = delayMs * MS;
        run(20_000 / megabits, 1_000);
        final long before = receivedCount;

        assertWithin(0, queueMsMax, run(50, 1_000), "ms in the queue");
        assertWithin(0.9, 1.1, (receivedCount - before) * DATAGRAM_BYTES / (125.0 * megabits * 50), "share of the rate");
    }

    @Test
    void shouldNotMistakePaddingForLoss() throws IOException
    {
        start(Unchanged.NONE, LinkConfig.PLAIN, "64k");
        final BufferClaim claim = new BufferClaim();
        assertTrue(publication.tryClaim(SHORT, claim) > 0);
        claim.abort();
        run(20, 1);
        assertEquals(0, naks());

        message.putInt(FULL - 32, 10_000); // The end of the payload now looks like the header of a padding frame.
        step(1);
        link.forward.drops = first(1, (datagram) -> datagram.length > SHORT);
        run(1, 1);
        assertWithin(0.3, 1, awaitAll(), "ms");
    }

    @Test
    void shouldRecoverAGapThatSpansTwoTerms() throws IOException
    {
        start(Unchanged.NONE, LinkConfig.PLAIN, "64k");
        run(4, 1);
        link.forward.drops = first(10, (datagram) -> true);
        run(2, 1);

        assertWithin(0.5, 3, awaitAll(), "ms");
        assertEquals(2, naks());
    }

    @ParameterizedTest
    @CsvSource({"BOTH, 200, 210", "SENDER, 2, 5", "NONE, 2, 5"})
    void shouldRepeatALostStatusMessageThatTheSenderWaitsFor(final Unchanged unchanged, final int msMin, final int msMax)
        throws IOException
    {
        start(unchanged, LinkConfig.PLAIN, "64k");
        link.back.drops = first(1, (datagram) -> HeaderFlyweight.HDR_TYPE_SM == datagram[HeaderFlyweight.TYPE_FIELD_OFFSET]);
        step(23);
        step(10);

        assertWithin(msMin, msMax, awaitAll(), "ms");
    }

    @ParameterizedTest
    @CsvSource({"NONE, 5, 0, 0", "SENDER, 5, 0, 0", "NONE, 0, 10, 0", "NONE, 0, 0, 25", "NONE, 1, 10, 0"})
    void shouldKeepUpOnALongLinkWithLossOrReordering(
        final Unchanged unchanged, final int lossPercent, final int jitterMs, final int overtakingPercent) throws IOException
    {
        start(unchanged);
        link.stepNs = MS;
        run(100, 3); // The route changes afterwards.
        for (final SimulatedLink.Direction direction : new SimulatedLink.Direction[]{link.forward, link.back})
        {
            direction.delayNs = 20 * MS;
            direction.jitterNs = jitterMs * MS;
            direction.lossPercent = lossPercent;
            direction.overtakingPercent = overtakingPercent;
        }

        run(1_500, 3);
        assertWithin(20, 700, awaitAll(), "ms while the window grows");
        latencyNsMax = 0;
        run(500, 3);

        assertWithin(20, 300, awaitAll(), "ms");
        assertWithin(1, 1.15, bytesPerByte(), "bytes per byte");
        assertWithin(1, 600, naks(), "NAKs");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # driver | Mbit/s | queue KiB | delay ms | loss % | bytes per byte | queue ms | share of the rate
        NONE     | 200    | 256       | 0        | 0      | 1.02           | 5        | 0.95
        RECEIVER | 200    | 256       | 0        | 0      | 1.02           | 5        | 0.95
        NONE     | 200    | 256       | 0        | 5      | 1.1            | 6        | 0.9
        RECEIVER | 200    | 256       | 0        | 1      | 1.1            | 6        | 0.9
        NONE     | 200    | 32        | 0        | 0      | 1.2            | 2        | 0.8
        NONE     | 50     | 256       | 20       | 0      | 1.25           | 30       | 0.75
        NONE     | 50     | 64        | 20       | 0      | 1.25           | 30       | 0.5
        NONE     | 10     | 4096      | 0        | 0      | 1.02           | 35       | 0.95
        NONE     | 10     | 32        | 0        | 0      | 1.25           | 30       | 0.9
        """)
    void shouldFillASlowLinkButNotItsQueue(
        final Unchanged unchanged,
        final int megabits,
        final long queueKib,
        final int delayMs,
        final int lossPercent,
        final double bytesPerByteMax,
        final int queueMsMax,
        final double shareMin) throws IOException
    {
        start(unchanged);
        link.stepNs = megabits > 100 ? MS / 4 : MS;
        link.forward.megabits = megabits;
        link.forward.queueBytes = queueKib << 10;
        link.forward.delayNs = delayMs * MS;
        link.back.delayNs = delayMs * MS;
        link.forward.lossPercent = lossPercent;
        link.back.lossPercent = lossPercent;
        final int ms = megabits > 100 ? 400 : 2_000;

        assertWithin(0, queueMsMax, run(ms, 1_000), "ms in the queue");
        assertWithin(shareMin, 1, receivedCount * DATAGRAM_BYTES / (125.0 * megabits * ms), "share of the rate");
        awaitAll();
        assertWithin(1, bytesPerByteMax, bytesPerByte(), "bytes per byte");
        assertEquals(0, link.sender.countersReader().getCounterValue(SystemCounterDescriptor.SHORT_SENDS.id()));
    }

    @Test
    void shouldKeepTheQueueShortWhenBulkStreamsStartOneAfterAnother() throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.megabits = 50;
        for (int streamId = 11; streamId <= 13; streamId++)
        {
            bulkSubscriptions.add(link.receiver.addSubscription(link.receiverChannel(), streamId));
            bulkPublications.add(link.sender.addExclusivePublication(link.senderChannel("2m"), streamId));
            run(500, 0);
        }

        run(2_000, 0);
        assertWithin(1, 30, run(500, 0), "ms in the queue");
        offer(SHORT);
        assertWithin(1, 40, awaitAll(), "ms");
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "20, 100"})
    void shouldKeepUpWithSteadyMessagesBesideABulkStream(final int delayMs, final int msMax) throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.megabits = 34;
        link.forward.delayNs = delayMs * MS;
        link.back.delayNs = delayMs * MS;
        run(300, 1);
        bulkSubscriptions.add(link.receiver.addSubscription(link.receiverChannel(), 11));
        bulkPublications.add(link.sender.addExclusivePublication(link.senderChannel("2m"), 11));
        run(3_000, 1);
        latencyNsMax = 0;
        run(1_000, 1);

        assertWithin(1, msMax, awaitAll(), "ms");
    }

    /** A node uses such a channel if its peer's name is not known when it starts. */
    private void startWithManualDestination() throws IOException
    {
        link = new SimulatedLink(Unchanged.NONE, LinkConfig.PLAIN);
        subscription = link.receiver.addSubscription(link.receiverChannel(), 10);
        publication = link.sender.addExclusivePublication("aeron:udp?control-mode=manual|term-length=2m", 10);
        publication.addDestination(link.destination());
        link.stepNs = MS;
    }

    @Test
    void shouldKeepTheWindowWhenAManualDestinationRestarts() throws IOException
    {
        startWithManualDestination();
        run(200, 0);
        subscription.close();
        run(3_000, 0);
        subscription = link.receiver.addSubscription(link.receiverChannel(), 10);
        run(200, 0);
        link.forward.megabits = 50;

        assertWithin(1, 20, run(100, 1_000), "ms in the queue");
    }

    @Test
    void shouldNotLetOneBadLinkSlowTheOtherDestinations() throws IOException
    {
        startWithManualDestination();
        final String direct = "aeron:udp?endpoint=127.0.0.1:" + UdpPorts.free();
        bulkSubscriptions.add(subscription);
        subscription = link.receiver.addSubscription(direct, 10);
        publication.addDestination(direct);
        run(400, 0);
        link.forward.lossPercent = 30;
        run(50, 30);

        assertWithin(1, 2, awaitAll(), "ms");
    }

    @Test
    void shouldRetransmitOnceOnALongLinkToAManualDestination() throws IOException
    {
        startWithManualDestination();
        link.back.delayNs = 150 * MS;
        run(400, 0);
        link.forward.drops = first(1, (datagram) -> datagram.length > SHORT);
        assertTrue(offer(SHORT));
        run(400, 0);

        assertWithin(150, 160, awaitAll(), "ms");
        assertEquals(1, naks());
        assertEquals(1, link.sender.countersReader().getCounterValue(SystemCounterDescriptor.RETRANSMITS_SENT.id()));
    }

    @Test
    void shouldOverflowTheQueueWithUnchangedDrivers() throws IOException
    {
        start(Unchanged.BOTH);
        link.forward.megabits = 200;
        link.forward.queueBytes = 256 << 10;
        run(50, 1_000);
        awaitAll();

        assertWithin(1.5, 5, bytesPerByte(), "bytes per byte");
    }

    @Test
    void shouldNotMistakeAReceiverThatWaitsForItsDiskForCongestion() throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        run(20, 10);
        link.receiverPeriodNs = 20 * MS;
        run(300, 10);
        latencyNsMax = 0;
        run(100, 10);

        assertWithin(19, 21, awaitAll(), "ms");
    }

    @Test
    void shouldBackOffWhileOnlySmallDatagramsPassAndResumeAfterwards() throws IOException
    {
        start(Unchanged.NONE);
        link.stepNs = MS;
        link.forward.drops = (datagram) -> datagram.length > SHORT;
        step(1);
        run(2_000, 0);
        assertWithin(10, 50, naks(), "NAKs");

        link.forward.drops = (datagram) -> true;
        run(1_000, 1);
        link.forward.drops = (datagram) -> false;
        assertWithin(3_000, 3_300, awaitAll(), "ms");
    }
}
