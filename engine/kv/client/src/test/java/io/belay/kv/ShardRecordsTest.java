package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.LockSummary;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.UnroutableRanges;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the encodings of the records of sharding. They are stored, and any client of a market can send them. */
class ShardRecordsTest
{
    private static final byte[] FROM = { 'm' };
    private static final byte[] TO = { 't' };

    /** Checks the encoding of a record, and that a corrupted one is either refused or can be encoded and decoded again. */
    private static <T> void verify(
        final String hex, final T value, final Function<T, byte[]> encoder, final Function<byte[], T> decoder)
    {
        final byte[] bytes = encoder.apply(value);
        assertEquals(hex.replace(" ", ""), HexFormat.of().formatHex(bytes));
        assertArrayEquals(bytes, encoder.apply(decoder.apply(bytes)));
        IntStream.rangeClosed(1, bytes.length + 1).filter((length) -> length != bytes.length)
            .forEach((length) -> assertNull(decoder.apply(Arrays.copyOf(bytes, length)), "length " + length));

        corruptionsOf(bytes).map(decoder).filter(Objects::nonNull).map(encoder)
            .forEach((normalized) -> assertArrayEquals(normalized, encoder.apply(decoder.apply(normalized))));
    }

    private static Stream<byte[]> corruptionsOf(final byte[] bytes)
    {
        final Random random = new Random(1);
        final int[] edges = { 0, 1, 2, '/', 0x7F, 0xFF };

        return Stream.generate(bytes::clone).limit(2_000).map((copy) ->
        {
            random.ints(1 + random.nextInt(3), 0, copy.length)
                .forEach((i) -> copy[i] = (byte)(random.nextBoolean() ? edges[random.nextInt(edges.length)] : random.nextInt()));
            return copy;
        });
    }

    @Test
    void shouldEncodeARangeTable()
    {
        final Holding released = new Holding(Status.RELEASED, 3, 4, "a", 5, "b", 6);

        verify("0000000000000001 0000000000000002 00000002" +
            "0000 02 0000000000000000 0000000000000000 0000 0000000000000000 0000 0000000000000000" +
            "00016d 04 0000000000000003 0000000000000004 000161 0000000000000005 000162 0000000000000006",
            new RangeTable(1, 2, RangeMap.of(Holding.ORIGINAL).update(FROM, new byte[0], (holding) -> released)),
            RangeTable::encode, RangeTable::decode);
        assertEquals("[ELSEWHERE, INCOMING, HELD, FENCED, RELEASED, PURGING]", Arrays.toString(Status.values()));
    }

    @Test
    void shouldEncodeUnroutableRanges()
    {
        verify("00000003 0000 00 00016d 01 000174 00", new UnroutableRanges(RangeMap.of(false).update(FROM, TO, (was) -> true)),
            UnroutableRanges::encode, UnroutableRanges::decode);
    }

    @Test
    void shouldEncodeALockSummary()
    {
        verify("000161 0000000000000002 00000003 00016d", new LockSummary("a", 2, 3, new UnsafeBuffer(FROM)),
            LockSummary::encode, LockSummary::decode);
    }

    @Test
    void shouldEncodeAShardMap()
    {
        final ShardOperation operation = new ShardOperation(9, List.of(new RangeMove(Range.of(FROM, TO), "a", "b")),
            new ShardOperation.RuleChange(Range.of(FROM, TO), List.of(new PartitionRule("p", '/', List.of("x")))),
            new ShardOperation.Progress(5, 6, 7, 8));
        final String rules = "00000001 000170 2f 00000001 000178";

        verify("0000000000000004 01" +
            "0000000000000009 00000001 00016d 000174 000161 000162 01 00016d 000174" + rules +
            "0000000000000005 0000000000000006 00000007 0000000000000008" +
            "00000003 0000 000161 00016d 000162 000174 000161" + rules + "00000001 0000000000000009 0004444f4e45 000121",
            ShardMap.original("a").with(operation).afterMove().afterOperation(Result.DONE, "!").with(operation),
            ShardMap::encode, (bytes) -> ShardMap.decode(bytes, "a"));
    }

    @Test
    void shouldRecoverTheAddressOfACommandInDoubtOrRefuseIt()
    {
        final AddressedCommand address = new AddressedCommand("stock-2", 3, new TreeMap<>(Map.of(0, 7L, 2, -8L)));
        final Answer answer = new Answer().reset(1, Result.UNKNOWN, 0, 0).command(FROM);
        address.complete(answer);
        assertEquals(address, AddressedCommand.of(answer.command()));
        assertArrayEquals(FROM, AddressedCommand.unwrap(answer.command()));

        corruptionsOf(answer.command()).forEach((bytes) ->
        {
            assertNotNull(AddressedCommand.unwrap(bytes));
            try
            {
                AddressedCommand.of(bytes).complete(new Answer().reset(1, Result.DONE, 1, 1));
            }
            catch (final IllegalArgumentException ex)
            {
                assertTrue(ex.getMessage().endsWith("are not a valid store command"), ex::getMessage);
            }
        });
    }
}
