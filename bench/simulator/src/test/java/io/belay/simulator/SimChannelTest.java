package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Arrays;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.belay.sbe.client.CommandAnswerEncoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.SnapshotPutAnswerEncoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.reader.ReadAliveEncoder;
import io.belay.sbe.reader.ReadEndEncoder;

/** The hash of a run covers everything in a message except its human-readable text. */
class SimChannelTest
{
    enum Reply
    {
        COMMAND_ANSWER, SNAPSHOT_PUT_ANSWER, READ_END, KV_STATUS
    }

    @ParameterizedTest
    @EnumSource
    void shouldHashAReplyTheSameWhateverItsWording(final Reply reply)
    {
        final long hash = hashOf(encode(reply, 1, "", "a"));

        assertEquals(hash, hashOf(encode(reply, 1, "short", "a")));
        assertEquals(hash, hashOf(encode(reply, 1, "a much longer explanation", "a")));
    }

    @ParameterizedTest
    @EnumSource
    void shouldHashTheFixedFieldsOfAReply(final Reply reply)
    {
        assertNotEquals(hashOf(encode(reply, 1, "text", "a")), hashOf(encode(reply, 2, "text", "a")));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND_ANSWER", "KV_STATUS"})
    void shouldHashTheFieldsAfterTheText(final Reply reply)
    {
        assertNotEquals(hashOf(encode(reply, 1, "text", "a")), hashOf(encode(reply, 1, "text", "b")));
    }

    @Test
    void shouldHashTheNamesInOtherMessages()
    {
        assertNotEquals(hashOf(readAlive("n1")), hashOf(readAlive("n2")));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverAReplyWithItsText(final Reply reply)
    {
        final SimChannel channel = new SimNetwork(new SimRandom(1), new Trace(false), 1).responses();
        final SimReceiver receiver = channel.listen(1, null, SimReceiver.ALL_SOURCES);
        final SimStream source = channel.open(1, (message) -> { });

        channel.carry(source, encode(reply, 1, "text", "a"));

        assertArrayEquals(encode(reply, 1, "text", "a"), receiver.lane(source.sourceId()).messages.getFirst());
    }

    private static long hashOf(final byte[] message)
    {
        final Trace trace = new Trace(false);
        final SimChannel channel = new SimNetwork(new SimRandom(1), trace, 1).responses();
        channel.carry(channel.open(1, (sent) -> { }), message);

        return trace.hash();
    }

    private static byte[] encode(final Reply reply, final long number, final String text, final String lastField)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final int length = switch (reply)
        {
            case COMMAND_ANSWER -> new CommandAnswerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .epoch(number).text(text).ownerName("n1").standbyName(lastField).limit();
            case SNAPSHOT_PUT_ANSWER -> new SnapshotPutAnswerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .nextOffset(number).text(text).limit();
            case READ_END -> new ReadEndEncoder().wrapAndApplyHeader(buffer, 0, new io.belay.sbe.reader.MessageHeaderEncoder())
                .session(number).text(text).limit();
            case KV_STATUS -> new KvStatusEncoder().wrapAndApplyHeader(buffer, 0, new io.belay.sbe.kv.MessageHeaderEncoder())
                .conflicts(number).putState(new byte[3], 0, 3).node("n1").market("shard").trouble(text).nodes(lastField).limit();
        };

        return Arrays.copyOf(buffer.byteArray(), length);
    }

    private static byte[] readAlive(final String nodeName)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final int length = new ReadAliveEncoder().wrapAndApplyHeader(buffer, 0, new io.belay.sbe.reader.MessageHeaderEncoder())
            .nodeName(nodeName).limit();

        return Arrays.copyOf(buffer.byteArray(), length);
    }
}
