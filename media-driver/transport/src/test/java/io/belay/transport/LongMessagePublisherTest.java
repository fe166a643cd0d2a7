package io.belay.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.BooleanSupplier;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ext.DebugReceiveChannelEndpoint;
import io.aeron.driver.ext.RandomLossGenerator;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages of more than an eighth of a term, read by Aeron's own assembler as in released programs. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongMessagePublisherTest
{
    private static final int MIB = 1 << 20;

    private final Random random = new Random(49);
    private final Queue<byte[]> sent = new ArrayDeque<>();
    private final Queue<byte[]> received = new ArrayDeque<>();
    private final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) ->
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        received.add(bytes);
    });

    @TempDir
    private Path folder;

    private byte[] message(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);

        return bytes;
    }

    private boolean offer(final OutboundStream out, final byte[] bytes)
    {
        return out.offer(new UnsafeBuffer(bytes), 0, bytes.length) && sent.add(bytes);
    }

    private void drain(final Subscription in)
    {
        in.poll(assembler, Integer.MAX_VALUE);
        while (!received.isEmpty())
        {
            assertArrayEquals(sent.poll(), received.poll());
        }
    }

    private void send(final OutboundStream out, final Subscription in, final int... lengths)
    {
        for (final int length : lengths)
        {
            final byte[] bytes = message(length);
            while (!offer(out, bytes))
            {
                drain(in); // Only under back pressure, so that the publisher runs as far ahead as it can.
                YieldingIdleStrategy.INSTANCE.idle();
            }
        }

        Await.until("all messages", () ->
        {
            drain(in);
            return sent.isEmpty();
        });
    }

    @Test
    void shouldPublishNothingOfAMessageThatIsRejected()
    {
        try (DriverFixture fixture = new DriverFixture(folder))
        {
            final Subscription in = fixture.streams.aeron().addSubscription(Channels.ipc(), 1);
            final OutboundStream out = fixture.streams.outbound(Channels.ipc(Channels.FRAME_TERM_BYTES), 1);
            assertThrows(IllegalArgumentException.class, () -> offer(out, message(out.messageLengthMax() + 1)));
            Await.until("connected", () -> offer(out, message(8)));
            assertThrows(IndexOutOfBoundsException.class, () -> out.offer(new UnsafeBuffer(new byte[100_000]), 0, MIB));
            final int framedLength = MIB - 5 * HEADER_LENGTH; // Leaves one header's length of the window.
            final int fragments = framedLength / (HEADER_LENGTH + out.claimLengthMax()) + 1;
            assertTrue(offer(out, message(framedLength - fragments * HEADER_LENGTH)));

            assertFalse(offer(out, message(MIB / 2)), "only its empty claim begins within the window");
            send(out, in, 8, MIB / 2);
        }
    }

    @Test
    void shouldAcceptOneMebibyteAfterAnotherHasBeenRead()
    {
        try (DriverFixture fixture = new DriverFixture(folder))
        {
            final Subscription in = fixture.streams.aeron().addSubscription(Channels.ipc(), 1);
            final ExclusivePublication publication =
                fixture.streams.aeron().addExclusivePublication(Channels.ipc(Channels.FRAME_TERM_BYTES, 8192), 1);
            final OutboundStream out = new AeronOutboundStream(fixture.streams.aeron(), publication, null, null);
            for (int i = 0; i < 4; i++)
            {
                Await.until("the stream is drained", () ->
                {
                    drain(in);
                    return MIB == publication.availableWindow();
                });
                assertTrue(offer(out, message(MIB)), "message " + i);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"ipc,96", "ipc,65504", "udp,1408", "udp,65440"})
    @Tag("slow")
    void shouldDeliverMessagesOfAnyLengthInOrderAcrossTerms(final String medium, final int mtuBytes)
    {
        final String channel = "ipc".equals(medium) ? Channels.ipc(Channels.FRAME_TERM_BYTES, mtuBytes) :
            Channels.udp("127.0.0.1:" + UdpPorts.free(), mtuBytes, Channels.FRAME_TERM_BYTES);
        final MediaDriver.Context lossy = new MediaDriver.Context().receiveChannelEndpointSupplier(
            (udp, dispatcher, status, context) -> new DebugReceiveChannelEndpoint(
                udp, dispatcher, status, context, new RandomLossGenerator(0.03, 49), new RandomLossGenerator(0, 49)));
        try (DriverFixture fixture = new DriverFixture(folder, lossy))
        {
            final Subscription in = fixture.streams.aeron().addSubscription(channel, 1);
            final OutboundStream out = fixture.streams.outbound(channel, 1);
            final int max = out.messageLengthMax();
            send(out, in, max, max, 1, MIB / 4, MIB / 4 + 1, MIB, MIB, MIB, MIB / out.claimLengthMax() * out.claimLengthMax());
            send(out, in, random.ints(20, 1, max).toArray());

            assertEquals(List.of(), fixture.errors);
        }
    }

    @ParameterizedTest
    @CsvSource({"|mtu=1184,1376", "'',8160"})
    void shouldKeepReleasedClaimLengthsWithSmallerDatagrams(final String mtu, final int lengthMax)
    {
        final String channel = Channels.udp("127.0.0.1:" + UdpPorts.free()) + "|term-length=64k" + mtu;
        try (DriverFixture fixture = new DriverFixture(folder, new MediaDriver.Context()))
        {
            final Subscription in = fixture.streams.aeron().addSubscription(channel, 1);
            final OutboundStream out = fixture.streams.outbound(channel, 1);
            assertThrows(IllegalArgumentException.class, () -> out.claim(lengthMax + 1));

            for (int i = 0; i < 300; i++) // The subscriber reads only under back pressure, and the claims span several terms.
            {
                final byte[] bytes = message(0 == i % 3 ? lengthMax : random.nextInt(1100, lengthMax));
                drainUntil(in, () -> out.claim(bytes.length));
                out.buffer().putBytes(out.offset(), bytes);
                if (0 == i % 7)
                {
                    out.abort();
                }
                else
                {
                    out.commit();
                    sent.add(bytes);
                }
            }

            drainUntil(in, sent::isEmpty);
            assertEquals(List.of(), fixture.errors);
        }
    }

    private void drainUntil(final Subscription in, final BooleanSupplier condition)
    {
        Await.until("the subscriber has caught up", () ->
        {
            if (condition.getAsBoolean())
            {
                return true;
            }

            drain(in);

            return false;
        });
    }
}
