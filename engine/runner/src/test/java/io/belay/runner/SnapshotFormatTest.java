package io.belay.runner;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Snapshots that must not be loaded. The links are reports of the same situation in other systems. */
class SnapshotFormatTest
{
    private static final String GOLDEN = "snapshot-format-1.hex";

    private static byte[] sample()
    {
        final TestReplica replica = TestReplica.started();
        replica.hash = 42;
        replica.script = (text, step) ->
        {
            step.reply(text);
            step.publish(text);
            step.schedule(3, 9_000);
        };
        replica.command(replica.open("fix", 1), 1, "buy");

        return replica.snapshot();
    }

    static List<byte[]> samples()
    {
        final TestReplica replica = TestReplica.upgraded();
        replica.script = (text, step) ->
        {
            step.send("fix", text);
            step.publish(text);
            step.scheduleAfter(3, 9_000);
        };
        replica.submitAs("desk", replica.openAs("desk", "fix", 0), "buy");

        return List.of(sample(), replica.snapshot());
    }

    private static String refusal(final byte[] snapshot, final StateMachineException.Code code)
    {
        final StateMachineException refusal = assertThrows(StateMachineException.class, () -> new TestReplica(snapshot, 1, ""));
        assertEquals(code, refusal.code(), refusal::getMessage);

        return refusal.getMessage();
    }

    /** As in https://github.com/atomix/atomix/issues/1038 and https://github.com/apache/celeborn/pull/1078. */
    @ParameterizedTest
    @MethodSource("samples")
    void shouldRefuseEveryTruncatedSnapshot(final byte[] whole)
    {

        IntStream.range(0, whole.length)
            .forEach((length) -> refusal(Arrays.copyOf(whole, length), StateMachineException.Code.SNAPSHOT));
    }

    /** As in https://github.com/apache/iotdb/pull/17935, an application may return normally without having loaded everything. */
    @Test
    void shouldRefuseASnapshotThatTheApplicationHasNotReadToItsEnd()
    {
        final String message = refusal(Arrays.copyOf(sample(), sample().length + 3), StateMachineException.Code.SNAPSHOT);

        assertTrue(message.contains("has not read the last 3 bytes"), message);
    }

    @Test
    void shouldRefuseTheSnapshotOfAnotherProgramMarketOrFormat()
    {
        final byte[] otherMarket = sample();
        otherMarket[14] = 'N';
        final byte[] newer = sample();
        newer[11] = 3;

        assertTrue(refusal("an order book".getBytes(UTF_8), StateMachineException.Code.SNAPSHOT).contains("no state machine"));
        assertTrue(refusal(otherMarket, StateMachineException.Code.SNAPSHOT).contains("belongs to market 'N'"));
        assertTrue(refusal(newer, StateMachineException.Code.VERSION).contains("has format 3"));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void shouldLoadOrRejectCorruptSnapshotWithoutOtherFailures(final byte[] intact)
    {
        final Random random = new Random(56);
        int refusedCount = 0;
        for (int i = 0; i < 1_000; i++)
        {
            final byte[] damaged = intact.clone();
            damaged[random.nextInt(damaged.length)] = (byte)random.nextInt();
            try
            {
                assertTrue(new TestReplica(damaged, 1, "").state.txid >= 0);
            }
            catch (final StateMachineException ex)
            {
                refusedCount++;
            }
        }

        assertTrue(refusedCount > 100, "refused " + refusedCount);
    }

    /** Users store these snapshots, so the file must never change. */
    @Test
    void shouldWriteAndReadFormatOne() throws IOException
    {
        try (InputStream golden = SnapshotFormatTest.class.getResourceAsStream(GOLDEN))
        {
            final String hex = new String(golden.readAllBytes(), US_ASCII).replace("\n", "");

            assertEquals(hex, HexFormat.of().formatHex(sample()));
            final TestReplica restored = new TestReplica(HexFormat.of().parseHex(hex), 1, "");
            assertEquals(List.of(42L, 9_000L), List.of(restored.hash, restored.state.timers.nextDeadlineMs()));
            assertEquals("buy", restored.reply(2, 1).text());
        }
    }
}
