package io.belay.bench.floor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.InOrder;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Specs;
import io.belay.driver.BelayDriver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@SuppressWarnings("try")
@Tag("slow")
class AeronRoundTripTest
{
    private static final String TERM_BYTES = Integer.toString(1 << 16);

    @TempDir
    private Path directory;
    private final InOrder load = new InOrder();

    @Test
    void shouldRefuseAMessageThatNeedsMoreThanOneDatagram()
    {
        final String message = assertThrows(
            LoadException.class, () -> new AeronRoundTrip(true, spec("yield", "dev", 8161), load).close()).getMessage();

        assertTrue(message.contains("8160"), message);
    }

    /** As {@code belay bench fanout} runs it: each side sleeps until the other one wakes it. */
    @Test
    void shouldEchoEachMessageWhenBothSidesSleep() throws InterruptedException
    {
        final ChildSpec spec = spec("wait", "frugal", 256);
        try (BelayDriver driver = SpecDriver.launch(spec); AeronRoundTrip echo = new AeronRoundTrip(false, spec, load))
        {
            assertEquals(List.of(), load.run(echo, 1_000, 1));
            assertEquals(List.of(), load.run(echo, 10_000, 64));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldEchoEachMessageOnceInOrder(final boolean isUdp) throws InterruptedException
    {
        final ChildSpec spec = spec("yield", "dev", 256);
        try (BelayDriver driver = SpecDriver.launch(spec); AeronRoundTrip echo = new AeronRoundTrip(isUdp, spec, load))
        {
            assertEquals(List.of(), load.run(echo, 100, 1));
            assertEquals(List.of(), load.run(echo, 10_000, 64));
            // Far more than the term buffers hold, so both sides are back pressured repeatedly.
            assertEquals(List.of(), load.run(echo, 20_000, 5_000));
        }
    }

    private ChildSpec spec(final String idle, final String profile, final int messageBytes)
    {
        return Specs.of(directory, "echo", idle, messageBytes, Map.of("term.bytes", TERM_BYTES, "profile", profile));
    }
}
