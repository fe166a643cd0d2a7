package io.belay.kv;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvAddressedCommandDecoder;
import io.belay.sbe.kv.KvAddressedCommandEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A command with the shard that has received it, and with what the secondaries of its transaction have responded. A command in
 * doubt is only ever resent to that shard, which alone has its result.
 *
 * @param count the number of keys that the secondaries change.
 * @param sums  the sums of the secondaries, by the position of their adds in the whole batch.
 */
record AddressedCommand(String shard, long count, SortedMap<Integer, Long> sums)
{
    static AddressedCommand at(final String shard)
    {
        return new AddressedCommand(shard, 0, Collections.emptySortedMap());
    }

    /** Reads the address of a command. One without an address belongs to the first shard. */
    static AddressedCommand of(final byte[] bytes)
    {
        final KvAddressedCommandDecoder message = decode(bytes);
        if (null == message)
        {
            return at(StoreFormat.FIRST_SHARD);
        }

        final SortedMap<Integer, Long> sums = new TreeMap<>();
        message.sums().forEach((row) -> sums.put(row.index(), row.value()));
        final String shard = message.shard();
        if (!Records.isShard(shard))
        {
            throw FrameEncoder.notACommand(bytes);
        }

        return new AddressedCommand(shard, message.count(), sums);
    }

    /** Returns a command without its address. */
    static byte[] unwrap(final byte[] bytes)
    {
        final KvAddressedCommandDecoder message = decode(bytes);
        if (null == message)
        {
            return bytes;
        }

        final UnsafeBuffer command = new UnsafeBuffer(0, 0);
        message.sums().forEach(KvAddressedCommandDecoder.SumsDecoder::sbeSkip);
        message.skipShard();
        message.wrapCommand(command);

        return Keys.copy(command);
    }

    private static KvAddressedCommandDecoder decode(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);

        return KvAddressedCommandDecoder.TEMPLATE_ID != FrameEncoder.templateOf(buffer, 0, bytes.length) ? null :
            new KvAddressedCommandDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }

    private boolean isPlain()
    {
        return 0 == count && sums.isEmpty();
    }

    /** Turns the shard's response into that of the whole transaction, or adds the address to a command that is in doubt. */
    void complete(final Answer answer)
    {
        if (null != answer.command() && !(shard.isEmpty() && isPlain()))
        {
            answer.command(wrap(answer.command()));
        }
        else if (answer.isDone() && !isPlain())
        {
            final Answer own = answer.copy();
            answer.reset(own.ticket(), Result.DONE, own.timestamp(), own.count() + count).w(own.w());
            int ownIndex = 0;
            for (int i = 0; sums.containsKey(i) || ownIndex < own.sumCount(); i++)
            {
                answer.addSum(sums.containsKey(i) ? sums.get(i) : own.sum(ownIndex++));
            }
        }
    }

    private byte[] wrap(final byte[] command)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KvAddressedCommandEncoder message =
            new KvAddressedCommandEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).count(count);
        final KvAddressedCommandEncoder.SumsEncoder rows = message.sumsCount(sums.size());
        sums.forEach((index, sum) -> rows.next().value(sum).index(index));
        final int length = message.shard(shard).putCommand(command, 0, command.length).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }
}
