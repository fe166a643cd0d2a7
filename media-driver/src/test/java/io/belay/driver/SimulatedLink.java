package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Predicate;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;

/** Two real media drivers and a relay between them. All run on the test's thread, on a clock that only {@link #step} moves. */
final class SimulatedLink implements AutoCloseable
{
    static final long MS = 1_000_000;
    private static final long NEVER_NS = 3_600_000 * MS;

    final Direction forward = new Direction();
    final Direction back = new Direction();
    final Aeron sender;
    final Aeron receiver;
    long nowNs = 1_000 * MS;
    long stepNs = MS / 10;
    /** The receiver's driver runs only at multiples of this time. */
    long receiverPeriodNs = 1;

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private final Random random = new Random(Long.getLong("belay.test.seed", 1));
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
    private final InetSocketAddress relayAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free());
    private final InetSocketAddress receiverAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), UdpPorts.free());
    private final DatagramChannel relay = DatagramChannel.open().bind(relayAddress);
    private SocketAddress senderAddress;

    /** Which of the drivers is an unchanged Aeron driver, as in release 0.3.0. */
    enum Unchanged
    {
        NONE, SENDER, RECEIVER, BOTH
    }

    private record Packet(long dueNs, long number, ByteBuffer bytes)
    {
    }

    /** One direction of the link: a queue in front of a rate limit, followed by a delay. */
    final class Direction
    {
        Predicate<byte[]> drops = (datagram) -> false;
        int lossPercent;
        long delayNs;
        long jitterNs;
        /** The share of the datagrams that skip the delay. */
        int overtakingPercent;
        /** Whether datagrams that are due together reach the receiver as one buffer, as far as their lengths allow. */
        boolean isCoalescing;
        long megabits = 100_000;
        long queueBytes = 1 << 30;
        long byteCount;
        long datagramCount;

        private final PriorityQueue<Packet> packets =
            new PriorityQueue<>(Comparator.comparingLong(Packet::dueNs).thenComparingLong(Packet::number));
        private long freeNs;

        long queueNs()
        {
            return Math.max(0, freeNs - nowNs);
        }

        void add(final byte[] datagram)
        {
            byteCount += datagram.length;
            datagramCount++;
            if (!drops.test(datagram) && random.nextInt(100) >= lossPercent &&
                queueNs() * megabits / 8_000 + datagram.length <= queueBytes)
            {
                freeNs = nowNs + queueNs() + datagram.length * 8_000L / megabits;
                final long pathNs = random.nextInt(100) < overtakingPercent ? 0 : delayNs + random.nextLong(jitterNs + 1);
                packets.add(new Packet(freeNs + pathNs, datagramCount, ByteBuffer.wrap(datagram)));
            }
        }

        private void deliver(final SocketAddress to) throws IOException
        {
            while (!packets.isEmpty() && packets.peek().dueNs() <= nowNs)
            {
                final int length = buffer.clear().put(packets.remove().bytes()).position();
                while (isCoalescing && !packets.isEmpty() && packets.peek().dueNs() <= nowNs && 0 == buffer.position() % length &&
                    packets.peek().bytes().remaining() <= length && DatagramBatch.fits(buffer.position() / length + 1, length))
                {
                    buffer.put(packets.remove().bytes());
                }

                if (forward.isCoalescing)
                {
                    UdpOptions.trySet(relay, UdpOptions.UDP_SEGMENT, length);
                }

                relay.send(buffer.flip(), to);
            }
        }
    }

    SimulatedLink(final Unchanged unchanged, final LinkConfig secrets) throws IOException
    {
        closeables.push(relay.configureBlocking(false));
        sender = start(Unchanged.SENDER == unchanged || Unchanged.BOTH == unchanged, secrets);
        receiver = start(Unchanged.RECEIVER == unchanged || Unchanged.BOTH == unchanged, secrets);
        relay.socket().setReceiveBufferSize(4 << 20);
    }

    private Aeron start(final boolean isUnchanged, final LinkConfig secrets)
    {
        final MediaDriver.Context context = new MediaDriver.Context()
            .aeronDirectoryName(CommonContext.generateRandomDirName())
            .dirDeleteOnShutdown(true)
            .threadingMode(ThreadingMode.INVOKER)
            .nanoClock(() -> nowNs)
            .clientLivenessTimeoutNs(NEVER_NS)
            .publicationUnblockTimeoutNs(2 * NEVER_NS)
            .socketRcvbufLength(2 << 20)
            .initialWindowLength(2 << 20)
            .errorHandler(LangUtil::rethrowUnchecked);
        final Link link = Link.open(secrets);
        closeables.push(() -> CloseHelper.close(link));
        final MediaDriver driver = isUnchanged ?
            MediaDriver.launch(context) : DriverLaunch.of(context, link, null, new UdpOffload(true), (counters) -> {});
        closeables.push(driver);
        final Aeron aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .driverTimeoutMs(NEVER_NS / MS)
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driver.sharedAgentInvoker()));
        closeables.push(aeron);

        return aeron;
    }

    /** Returns the channel of a publication, whose term ids wrap around after the first term. */
    String senderChannel(final String termLength)
    {
        return "aeron:udp?mtu=1408|init-term-id=2147483647|term-id=2147483647|term-offset=0|term-length=" + termLength +
            "|endpoint=127.0.0.1:" + relayAddress.getPort();
    }

    /** Makes the link treat what was sent in one system call as one packet. */
    void keepBatchesWhole()
    {
        UdpOptions.trySet(relay, UdpOptions.UDP_GRO, 1);
    }

    String destination()
    {
        return "aeron:udp?endpoint=127.0.0.1:" + relayAddress.getPort();
    }

    String receiverChannel()
    {
        return "aeron:udp?endpoint=127.0.0.1:" + receiverAddress.getPort();
    }

    void step()
    {
        try
        {
            nowNs += stepNs;
            back.deliver(senderAddress);
            run(sender);
            forward.deliver(receiverAddress);
            if (0 == nowNs % receiverPeriodNs)
            {
                run(receiver);
            }

            for (SocketAddress from = relay.receive(buffer.clear()); null != from; from = relay.receive(buffer.clear()))
            {
                final byte[] datagram = new byte[buffer.position()];
                buffer.get(0, datagram);
                senderAddress = receiverAddress.equals(from) ? senderAddress : from;
                (receiverAddress.equals(from) ? back : forward).add(datagram);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static void run(final Aeron aeron)
    {
        int work = 1;
        while (work > 0)
        {
            work = aeron.context().driverAgentInvoker().invoke() + aeron.conductorAgentInvoker().invoke();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(closeables);
    }
}
