package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.belay.transport.internal.PathProbe;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PathProbeTest
{
    private static final int STREAM_ID = 1;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "1408, 1407, 0, true, DROPS_LARGE",
        "1408, 1408, 0, false, UNKNOWN",
        "1408, 1408, 10, true, PASSED",
        "8192, 8192, 0, true, PASSED"})
    void shouldTellANarrowPathFromLossAndFromAPausedSubscriber(
        final int datagramBytes, final int pathBytes, final int lossPercent, final boolean reads, final PathProbe.Result expected)
    {
        final Random random = new Random(69);
        final MediaDriver.Context network = new MediaDriver.Context().receiveChannelEndpointSupplier(
            (udp, dispatcher, status, context) -> new ReceiveChannelEndpoint(udp, dispatcher, status, context)
            {
                @Override
                public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
                {
                    return length <= pathBytes && random.nextInt(100) >= lossPercent && super.isValidFrame(buffer, length);
                }
            });
        final String endpoint = "127.0.0.1:" + UdpPorts.free();
        network.aeronDirectoryName(folder.resolve("driver").toString()).performStorageChecks(false)
            .threadingMode(ThreadingMode.SHARED).sharedIdleStrategy(new SleepingMillisIdleStrategy(1))
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(250)).counterValuesBufferLength(1 << 20);
        try (MediaDriver driver = MediaDriver.launch(network);
            Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName())))
        {
            final Subscription in = aeron.addSubscription(Channels.udp(endpoint), STREAM_ID);
            final AtomicReference<PathProbe.Result> result = new AtomicReference<>();
            try (PathProbe probe = new PathProbe(aeron, endpoint, STREAM_ID, datagramBytes, System.nanoTime()))
            {
                Await.until("a result", () ->
                {
                    in.poll((buffer, offset, length, header) -> {}, reads ? Integer.MAX_VALUE : 0);
                    result.set(probe.poll(System.nanoTime()));

                    return null != result.get();
                });
            }

            assertEquals(expected, result.get());
            Await.until("the probe has left no stream behind",
                () -> 0 == in.poll((buffer, offset, length, header) -> {}, Integer.MAX_VALUE) && in.hasNoImages());
        }
    }
}
