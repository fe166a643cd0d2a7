package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.kv.state.TestCommand;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.wire.Defect;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A decoded KvPage. Each item is a key and the part of its value that the page contains. */
record TestPage(KvCode code, long timestamp, List<Map.Entry<String, String>> items, String resume)
{
    static TestPage of(final DirectBuffer buffer, final int offset, final int length)
    {
        assertEquals(Defect.NONE, MessageGuard.check(buffer, offset, length));
        final KvPageDecoder page = new KvPageDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        final List<Integer> ends = new ArrayList<>(List.of(0));
        for (final KvPageDecoder.ItemsDecoder item : page.items())
        {
            final int keyEnd = ends.get(ends.size() - 1) + item.keyLength();
            ends.addAll(List.of(keyEnd, keyEnd + (int)item.partLength()));
        }

        final UnsafeBuffer part = new UnsafeBuffer(0, 0);
        page.wrapBytes(part);
        final String bytes = TestCommand.text(part);
        assertEquals(bytes.length(), ends.get(ends.size() - 1));
        page.wrapResume(part);

        return new TestPage(page.code(), page.timestamp(), IntStream.range(0, ends.size() / 2).mapToObj((i) -> Map.entry(
            bytes.substring(ends.get(2 * i), ends.get(2 * i + 1)), bytes.substring(ends.get(2 * i + 1), ends.get(2 * i + 2))))
            .toList(), TestCommand.text(part));
    }

    /** Encodes an applied read with values and no limit on the count. Its fields may still be changed. */
    static KvReadEncoder read(final ReadKind kind, final String from, final String to)
    {
        return new KvReadEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .session(TestCommand.SESSION).ticket(1).countMax(Integer.MAX_VALUE).mode(ReadMode.APPLIED).kind(kind)
            .putFrom(TestCommand.bytes(from), 0, from.length()).putTo(TestCommand.bytes(to), 0, to.length());
    }

    /** Encodes a watch that waits as long as the replica allows. Its fields may still be changed. */
    static KvWatchEncoder watch(final String from, final String to, final long timestamp, final String lastKey)
    {
        return new KvWatchEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
            .session(TestCommand.SESSION).ticket(1).timestamp(timestamp).waitMs(60_000).keysOnly(BooleanType.F)
            .putFrom(TestCommand.bytes(from), 0, from.length()).putTo(TestCommand.bytes(to), 0, to.length())
            .putLastKey(TestCommand.bytes(lastKey), 0, lastKey.length());
    }

    List<String> keys()
    {
        return items.stream().map(Map.Entry::getKey).toList();
    }
}
