package io.belay.replication.replica;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OTHER_SESSION;
import static io.belay.replication.replica.TestReplica.OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.sbe.repair.EntryBundleEncoder;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.MarketOpenEncoder;
import io.belay.sbe.wal.MatchEncoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.TailRequestEncoder;
import io.belay.wire.Entry;
import io.belay.wire.FuzzRun;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** A replica reports each malformed or unusable message to its owner, and keeps running. */
class WalAdapterTest
{
    private final TestReplica replica = new TestReplica();
    private final WalAdapter adapter = new WalAdapter(replica.core, replica.errors::add);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    @Test
    void shouldRefuseASessionWithServerInternalWhenItsHandlerThrows()
    {
        replica.openLiveWithFrames(1);
        replica.sink.throwAt("isFailed", 1);
        final int length = marketOpen();
        adapter.onMessage(SOURCE, buffer, 0, length);
        assertEquals(List.of("refuse SERVER_INTERNAL ANSWER " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(1, replica.errors.size(), replica.errors::toString);

        adapter.onMessage(SOURCE, buffer, 0, length);
        assertEquals(ReplicaState.OPENED, replica.market.state());
        assertEquals(OTHER_SESSION, replica.market.session);
    }

    @Test
    void shouldAnswerServerInternalWhenTheHandlerOfATailRequestThrows()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        replica.sink.throwAt("journalId", 1);
        adapter.onMessage(SOURCE, buffer, 0, tailRequest());
        replica.endPoll();

        assertEquals("ack SERVER_INTERNAL 3", lastAck());
        assertEquals(ReplicaState.BROKEN, replica.market.state());
    }

    @Test
    void shouldRespondBadFrameToCorruptSessionMessage()
    {
        replica.openLiveWithFrames(1);
        assertBadFrame(marketOpen());
        assertBadFrame(match());
        assertBadFrame(tailRequest());
    }

    @Test
    void shouldRefuseBundleThatContainsAnythingButEntries()
    {
        replica.openLiveWithFrames(1);
        final byte[] nested = bundle(prefixed(replica.entries.frame(FIRST_EPOCH, 4, 2)));
        for (final UnsafeBuffer content : List.of(new UnsafeBuffer(nested), new UnsafeBuffer(buffer, 0, marketOpen())))
        {
            final byte[] message = bundle(prefixed(content));
            adapter.onMessage(SOURCE, new UnsafeBuffer(message), 0, message.length);
        }

        assertEquals(2, replica.core.malformedMessageCount());
        assertEquals(3, replica.market.history.lastPosition());
        assertEquals(ReplicaState.MATCHED, replica.market.state());
    }

    @Test
    void shouldStoreExactlyTheEntriesBeforeTheDamageInBundle()
    {
        final byte[] intact = prefixed(replica.entries.frame(FIRST_EPOCH, 4, 2), replica.entries.frame(FIRST_EPOCH, 5, 3),
            replica.entries.frame(FIRST_EPOCH, 6, 4));
        FuzzRun.of("bundles", 2000, (random) ->
        {
            final byte[] damaged = Arrays.copyOf(intact, 1 + random.nextInt(intact.length + 20));
            for (int i = random.nextInt(3); i > 0; i--)
            {
                damaged[random.nextInt(damaged.length)] = (byte)random.nextInt();
            }

            final TestReplica fuzzed = new TestReplica();
            fuzzed.openLiveWithFrames(1);
            final byte[] message = bundle(damaged);
            new WalAdapter(fuzzed.core, Assertions::fail).onMessage(SOURCE, new UnsafeBuffer(message), 0, message.length);

            final int mismatch = Arrays.mismatch(intact, damaged);
            assertEquals(mismatch < 0 ? 6 : 3 + 3 * mismatch / intact.length, fuzzed.market.history.lastPosition());

            return fuzzed.core.malformedMessageCount() > 0;
        });
    }

    private static byte[] prefixed(final UnsafeBuffer... messages)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(1024).order(ByteOrder.LITTLE_ENDIAN);
        for (final UnsafeBuffer message : messages)
        {
            message.getBytes(0, bytes.putShort((short)message.capacity()), message.capacity());
        }

        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static byte[] bundle(final byte[] content)
    {
        final byte[] message = new byte[Entry.HEADER_LENGTH + EntryBundleEncoder.entriesHeaderLength() + content.length];
        new EntryBundleEncoder().wrapAndApplyHeader(new UnsafeBuffer(message), 0, new io.belay.sbe.repair.MessageHeaderEncoder())
            .putEntries(content, 0, content.length);

        return message;
    }

    private void assertBadFrame(final int length)
    {
        replica.core.onSourceLost(SOURCE);
        replica.openAgain(SECOND_EPOCH);
        replica.recordedOutput.acks.clear();
        adapter.onMessage(SOURCE, buffer, 0, length + 1);
        replica.endPoll();

        assertEquals(List.of("ack BAD_FRAME 3"), replica.recordedOutput.acks);
    }

    private String lastAck()
    {
        return replica.recordedOutput.acks.get(replica.recordedOutput.acks.size() - 1);
    }

    private int marketOpen()
    {
        final MarketOpenEncoder open = new MarketOpenEncoder();
        open.wrapAndApplyHeader(buffer, 0, header)
            .session(OTHER_SESSION)
            .marketId(MARKET)
            .epoch(SECOND_EPOCH)
            .ownerInstance(OWNER_INSTANCE)
            .ownerNodeId(TestCluster.ALPHA)
            .replicaNodeId(TestCluster.BETA)
            .claim(Claim.OWNS)
            .chainCount(1).next()
            .epoch(FIRST_EPOCH).position(1).firstTxid(1).ownerJournalId(TestEntries.OWNER_JOURNAL_ID).established(BooleanType.T);

        return open.limit();
    }

    private int match()
    {
        final MatchEncoder match = new MatchEncoder();
        match.wrapAndApplyHeader(buffer, 0, header)
            .session(OTHER_SESSION)
            .marketId(MARKET)
            .replicaNodeId(TestCluster.BETA);

        return match.limit();
    }

    private int tailRequest()
    {
        final TailRequestEncoder request = new TailRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, header)
            .session(OTHER_SESSION)
            .marketId(MARKET)
            .fromPosition(1)
            .replicaNodeId(TestCluster.BETA);

        return request.limit();
    }
}
