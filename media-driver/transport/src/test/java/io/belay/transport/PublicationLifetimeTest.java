package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.aeron.AeronCounters;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.belay.transport.internal.SessionIds;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams whose real publications start a few terms below Aeron's maximum position. */
@Tag("slow")
class PublicationLifetimeTest
{
    private static final int TERM_BYTES = 64 << 10;
    private static final int MTU_BYTES = 1408;
    private static final int LENGTH = 1000;
    private static final int TERMS_LEFT = 6;
    private static final int COUNT = 2 * TERMS_LEFT * TERM_BYTES / LENGTH;
    /** With its header and alignment, a message takes 1,056 bytes. */
    private static final int COUNT_BEFORE_PADDING = (TERMS_LEFT - 4) * (TERM_BYTES / 1056) + 1;
    private static final String IPC = Channels.ipc(TERM_BYTES, MTU_BYTES);

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1 << 20]);
    private DriverFixture fixture;
    private AeronStreams streams;
    private int sentCount;

    @BeforeEach
    void launch(@TempDir final Path folder)
    {
        final IdleClock clock = new IdleClock();
        fixture = new DriverFixture(folder,
            new MediaDriver.Context().nanoClock(clock).sharedIdleStrategy(clock).imageLivenessTimeoutNs(1_000_000_000));
        streams = fixture.streams;
    }

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldFailWithTheReasonAndRecoverWhenTheDriverRefusesTheNextPublication()
    {
        final OutboundStream out = nearEnd(IPC, TERM_BYTES);
        final OutboundStream obstacle = streams.outbound(PublicationLifetime.nextChannel(IPC, out.sourceId()), 1);
        final Receiver receiver = new Receiver(IPC);

        final TransportException failure = assertThrows(TransportException.class, () -> send(out, COUNT, LENGTH, receiver));

        assertTrue(failure.getMessage().contains("clashing sessionId"), failure::getMessage);
        obstacle.close();
        Await.until("the stream continues", () ->
        {
            try
            {
                send(out, COUNT, LENGTH, receiver);

                return true;
            }
            catch (final TransportException ex)
            {
                return false;
            }
        });
    }

    @Test
    void shouldNotTakeAnotherSenderForTheSuccessorOfAYoungPublication()
    {
        final Receiver receiver = new Receiver(IPC);
        final int sessionId = streams.outbound(IPC, 1).sourceId();

        send(streams.outbound(PublicationLifetime.nextChannel(IPC, sessionId), 1), 1, LENGTH, receiver);

        assertEquals(Set.of(SessionIds.next(sessionId)), receiver.sourceIds);
    }

    @Test
    void shouldReportANewSourceWhenTheEndOfThePreviousPublicationIsMissing()
    {
        final Receiver receiver = new Receiver(IPC);
        final int sessionId = nearEnd(IPC, TERM_BYTES).sourceId();

        send(streams.outbound(PublicationLifetime.nextChannel(IPC, sessionId), 1), 1, LENGTH, receiver);

        assertEquals(Set.of(SessionIds.next(sessionId)), receiver.sourceIds);
    }

    @Test
    void shouldEndTheSourceAndBothPublicationsWhenClosedWhileTheyOverlap()
    {
        final Receiver receiver = new Receiver(IPC);
        final OutboundStream out = nearEnd(IPC, TERM_BYTES);
        send(out, 1, LENGTH, receiver);
        awaitCounters(AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID, 2, receiver);

        out.close();

        awaitCounters(AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID, 0, receiver);
        receiver.assertOneSourceThatEnds(out);
    }

    @ParameterizedTest
    @CsvSource({"ipc, 65536, 1000", "ipc, 65536, 8000", "udp, 65536, 1000", "udp, 65536, 8000", "udp, 2097152, 1048576"})
    void shouldContinueAsOneSourceBeyondTheMaximumPosition(final String media, final int termBytes, final int length)
    {
        final boolean isIpc = "ipc".equals(media);
        final Receiver receiver = new Receiver(isIpc ? Channels.ipc() : Channels.udp("127.0.0.1:0"));
        final OutboundStream out = nearEnd(isIpc ? IPC : Channels.udp(streams.endpointOf(receiver.in)), termBytes);

        send(out, (TERMS_LEFT + 1) * (termBytes / length), length, receiver);

        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 1, receiver);
        send(out, sentCount + 1, length, receiver);
        assertEquals(1, receiver.in.sourceCount());
        out.close();
        receiver.assertOneSourceThatEnds(out);
        assertEquals(List.of(), fixture.errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueForTheStandbyAndTheSpy(final boolean isEndpointAddedLater)
    {
        final Receiver standby = new Receiver(Channels.udp("127.0.0.1:0"));
        final String endpoint = streams.endpointOf(standby.in);
        final String wal = Channels.wal(endpoint, 77, MTU_BYTES, TERM_BYTES);
        final String channel = isEndpointAddedLater ? Channels.withoutEndpoint(wal, 5, "127.0.0.1:0") : wal;
        final OutboundStream out = nearEnd(channel, TERM_BYTES);
        final Receiver spy = new Receiver(Channels.spy(channel));
        if (isEndpointAddedLater)
        {
            streams.addEndpoint(out, endpoint);
        }
        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 2, standby, spy);
        send(out, 1, LENGTH, standby, spy);
        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 4, standby, spy);

        send(out, COUNT, LENGTH, standby, spy);

        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 2, standby, spy);
        send(out, COUNT + 1, LENGTH, standby, spy);
        out.close();
        spy.assertOneSourceThatEnds(out);
        standby.assertOneSourceThatEnds(out);
    }

    /** The standby stops reading while the publications overlap (after 1 message), or while the sender pads the first. */
    @ParameterizedTest
    @ValueSource(ints = {1, COUNT_BEFORE_PADDING})
    void shouldContinueForTheSpyAndARestartedStandby(final int countBeforeRestart)
    {
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        final Receiver standby = new Receiver(Channels.udp(endpoint));
        final String wal = Channels.wal(endpoint, 77, MTU_BYTES, TERM_BYTES);
        final OutboundStream out = nearEnd(wal, TERM_BYTES);
        final Receiver spy = new Receiver(Channels.spy(wal));
        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 2, standby, spy);
        send(out, countBeforeRestart - 1, LENGTH, standby, spy);
        send(out, countBeforeRestart, LENGTH, standby, spy);
        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 4, standby, spy);
        fill(out, COUNT, LENGTH);

        standby.in.close();
        awaitCounters(AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID, 0, spy);
        final InboundStream restarted = streams.inbound(Channels.udp(endpoint), 1, standby);

        final Map<Integer, Integer> lastBySource = new HashMap<>();
        Await.until("the standby receives the next publication", () ->
        {
            fill(out, sentCount + 16, LENGTH);
            spy.poll();
            restarted.poll((buffer, offset, length, sourceId) ->
            {
                final Integer previous = lastBySource.put(sourceId, buffer.getInt(offset));
                assertTrue(null == previous || previous + 1 == buffer.getInt(offset), "a source has a gap");

                return true;
            }, 16);

            return lastBySource.values().stream().anyMatch((last) -> last > COUNT);
        });
        send(out, sentCount, LENGTH, spy);
        assertEquals(List.of("available " + out.sourceId()), spy.events);
    }

    @Test
    void shouldEndTheSourceAndAcceptANewOneWhenTheSenderRestartsWhilePadding()
    {
        final Receiver receiver = new Receiver(Channels.udp("127.0.0.1:0"));
        final String channel = Channels.udp(streams.endpointOf(receiver.in));
        final OutboundStream out = nearEnd(channel, TERM_BYTES);
        send(out, COUNT_BEFORE_PADDING - 1, LENGTH, receiver); // Under back pressure, the last would follow the padding.
        send(out, COUNT_BEFORE_PADDING, LENGTH, receiver);
        awaitCounters(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 2, receiver);
        assertFalse(out.claim(LENGTH));

        out.close();
        receiver.assertOneSourceThatEnds(out);
        final OutboundStream restarted = nearEnd(channel, TERM_BYTES);
        send(restarted, COUNT, LENGTH, receiver);

        assertEquals(Set.of(out.sourceId(), restarted.sourceId()), receiver.sourceIds);
    }

    /** A receiver of an earlier release polls both images in turn. This one is slow, so it has a backlog in the first. */
    @Test
    void shouldKeepTheOrderForAPlainAeronSubscriber()
    {
        final Subscription subscription = streams.aeron().addSubscription(IPC, 1);
        final OutboundStream out = nearEnd(IPC, TERM_BYTES);
        final List<Integer> received = new ArrayList<>();

        Await.until("all messages have arrived", () ->
        {
            fill(out, COUNT, LENGTH);
            subscription.poll((buffer, offset, length, header) -> received.add(buffer.getInt(offset)), sentCount < 200 ? 8 : 64);

            return COUNT == received.size();
        });

        assertEquals(Stream.iterate(0, (i) -> i + 1).limit(COUNT).toList(), received);
        assertFalse(subscription.imageBySessionId(SessionIds.next(out.sourceId())).isClosed());
    }

    /** The term id also wraps around within the remaining terms. */
    private OutboundStream nearEnd(final String channel, final int termBytes)
    {
        return streams.outbound(new ChannelUriStringBuilder(channel)
            .initialPosition(((1L << 31) - TERMS_LEFT) * termBytes, TERMS_LEFT - 1, termBytes).build(), 1);
    }

    private void send(final OutboundStream out, final int total, final int length, final Receiver... receivers)
    {
        Await.until("all messages have arrived", () ->
        {
            for (int i = 0; i < 10; i++)
            {
                fill(out, total, length);
                Stream.of(receivers).forEach(Receiver::poll);
            }

            return Stream.of(receivers).allMatch((receiver) -> total == receiver.count);
        }, () -> sentCount + " sent");
    }

    private void fill(final OutboundStream out, final int total, final int length)
    {
        for (; sentCount < total; sentCount++)
        {
            message.putInt(0, sentCount);
            if (LENGTH == length ? !out.claim(length) : !out.offer(message, 0, length))
            {
                return;
            }

            if (LENGTH == length)
            {
                out.buffer().putInt(out.offset(), sentCount);
                out.commit();
            }
        }
    }

    private void awaitCounters(final int type, final int expected, final Receiver... receivers)
    {
        Await.until("the driver has " + expected + " counters of type " + type, () ->
        {
            final MutableInteger count = new MutableInteger();
            streams.counters().forEach((id, typeId, key, label) -> count.value += type == typeId ? 1 : 0);
            Stream.of(receivers).forEach(Receiver::poll);

            return expected == count.value;
        });
    }

    /** Advances quickly, but only while the driver is idle. Its timeouts are thus short, and no stall can trigger them. */
    private static final class IdleClock implements NanoClock, IdleStrategy
    {
        private final AtomicLong nowNs = new AtomicLong(System.nanoTime());

        @Override
        public long nanoTime()
        {
            return nowNs.get();
        }

        @Override
        public void idle(final int workCount)
        {
            if (0 == workCount)
            {
                idle();
            }
        }

        @Override
        public void idle()
        {
            LockSupport.parkNanos(500_000);
            nowNs.addAndGet(25_000_000);
        }

        @Override
        public void reset()
        {
        }
    }

    private final class Receiver implements SourceListener
    {
        private final List<String> events = new ArrayList<>();
        private final Set<Integer> sourceIds = new HashSet<>();
        private final InboundStream in;
        private int count;

        Receiver(final String channel)
        {
            in = streams.inbound(channel, 1, this);
        }

        int poll()
        {
            return in.poll((buffer, offset, length, sourceId) ->
            {
                assertEquals(count++, buffer.getInt(offset));
                sourceIds.add(sourceId);

                return true;
            }, 16);
        }

        void assertOneSourceThatEnds(final OutboundStream out)
        {
            Await.until("the source has ended", () -> 0 == poll() && 0 == in.sourceCount());
            assertEquals(List.of("available " + out.sourceId(), "unavailable " + out.sourceId()), events);
            assertEquals(Set.of(out.sourceId()), sourceIds);
        }

        @Override
        public void onSourceAvailable(final int sourceId)
        {
            events.add("available " + sourceId);
        }

        @Override
        public void onSourceUnavailable(final int sourceId)
        {
            events.add("unavailable " + sourceId);
        }
    }
}
