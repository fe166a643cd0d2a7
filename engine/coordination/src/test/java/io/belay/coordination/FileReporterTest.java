package io.belay.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

import io.belay.journal.Sha256;
import io.belay.journal.StoredSnapshot;
import io.belay.sbe.group.BooleanType;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.NodeRemovalEncoder;
import io.belay.sbe.group.NodeRemovedDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A node reports its snapshots to three coordinators. */
class FileReporterTest
{
    private static final long MARKET = 7;

    private final InstantCoordinators group = new InstantCoordinators();
    private final CoordinationState state = group.state;
    private List<StoredSnapshot> held = List.of();
    private CoordinatorArbiter node = newNode();
    private long nowNs;

    private CoordinatorArbiter newNode()
    {
        return new CoordinatorArbiter(1, group.log(), () -> nowNs, (marketId) -> "market " + marketId, (marketId) -> held);
    }

    private static StoredSnapshot snapshot(final long txid)
    {
        final Sha256 digest = Sha256.of(Arrays.copyOf(new byte[]{(byte)txid}, Sha256.LENGTH));

        return new StoredSnapshot(MARKET, txid, txid, 1, 1, 100, 1_000 + txid, digest, digest);
    }

    private void holds(final FileFate cause, final long... txids)
    {
        held = LongStream.of(txids).mapToObj(FileReporterTest::snapshot).toList();
        node.files().onChange(MARKET, cause);
        work();
    }

    private void work()
    {
        for (int i = 0; i < 4; i++)
        {
            nowNs += 6_000_000_000L;
            node.doWork();
        }
    }

    private String known()
    {
        final StringBuilder text = new StringBuilder();
        state.files().all().forEach((node) -> node.files().forEach((file) ->
            text.append(node.marketName()).append(' ').append(file.txid()).append(' ').append(file.fate()).append("; ")));

        return text.toString();
    }

    @Test
    void shouldIgnoreDelayedStaleReport()
    {
        holds(FileFate.REPLACED, 10);
        final List<byte[]> old = List.copyOf(group.commands);
        node = newNode();
        holds(FileFate.MISSING, 10);
        group.appliedBy(1, 2);
        work();
        assertTrue(node.isIdle());

        held = List.of();
        holds(FileFate.GIVEN_UP);
        old.forEach(group::apply);

        assertEquals("market 7 10 GIVEN_UP; ", known());
    }

    @Test
    void shouldResendReportLostByCoordinators()
    {
        final ExpandableArrayBuffer before = new ExpandableArrayBuffer();
        final int length = state.snapshot(before);
        holds(FileFate.REPLACED, 10);
        assertEquals("market 7 10 HELD; ", known());
        assertFalse(node.isIdle(), "one member alone may have carried it out");

        state.restore(before, 0, length);
        assertEquals("", known());
        work();
        group.appliedBy(0, 2);
        work();

        assertEquals("market 7 10 HELD; ", known());
        assertTrue(node.isIdle());
    }

    @Test
    void shouldRecordWhyRecentFilesWereRemoved()
    {
        holds(FileFate.REPLACED, 10);
        holds(FileFate.REPLACED, 20, 10);
        holds(FileFate.REPLACED, 30, 20);
        holds(FileFate.GIVEN_UP, 20);
        assertEquals("market 7 20 HELD; market 7 30 GIVEN_UP; market 7 10 REPLACED; ", known());

        holds(FileFate.REPLACED, 40, 30);
        assertEquals("market 7 40 HELD; market 7 30 HELD; market 7 20 REPLACED; market 7 10 REPLACED; ", known());
        holds(FileFate.MISSING);
        holds(FileFate.REPLACED, 50);
        assertEquals("market 7 50 HELD; market 7 40 MISSING; market 7 30 MISSING; market 7 20 REPLACED; market 7 10 REPLACED; ",
            known());
        holds(FileFate.REPLACED, 60);
        assertFalse(known().contains(" 10 "), "as many are remembered as anybody will look at");
    }

    /** Listing the snapshots later could block on the disk, which the coordination thread must not do. */
    @Test
    void shouldReportFilesAsOfChangeNotification()
    {
        holds(FileFate.REPLACED, 10);
        held = List.of(snapshot(20), snapshot(10));
        node.files().onChange(MARKET, FileFate.REPLACED);
        held = List.of(snapshot(20));
        work();
        assertEquals("market 7 20 HELD; market 7 10 HELD; ", known());

        holds(FileFate.GIVEN_UP, 20);
        assertEquals("market 7 20 HELD; market 7 10 GIVEN_UP; ", known());
    }

    private NodeRemovedDecoder remove(final int nodeId)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new NodeRemovalEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).nodeId(nodeId);
        final byte[] answer = group.apply(Arrays.copyOf(
            buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + NodeRemovalEncoder.BLOCK_LENGTH));

        return new NodeRemovedDecoder().wrapAndApplyHeader(new UnsafeBuffer(answer), 0, new MessageHeaderDecoder());
    }

    /** Tries to remove a node, and returns the markets that prevent it. */
    private String marketsOf(final int nodeId)
    {
        final NodeRemovedDecoder removed = remove(nodeId);
        final byte[] names = new byte[removed.namesLength()];
        removed.getNames(names, 0, names.length);

        return new String(names, UTF_8);
    }

    @Test
    void shouldRefuseToRemoveNodeInAReplicaSet()
    {
        holds(FileFate.REPLACED, 10);
        node.releasePermit(8, 2, Chains.of(2, 3, 1, 1));
        node.releasePermit(9, 2, Chains.of(2, 3, 1, 1));
        work();

        assertEquals("market 8\nmarket 9", marketsOf(1));
        assertEquals("market 8\nmarket 9", marketsOf(2), "the other one of them");
        assertEquals("market 7 10 HELD; ", known());
    }

    @Test
    void shouldForgetRemovedNodeUntilItReportsAgain()
    {
        holds(FileFate.REPLACED, 10);
        final List<byte[]> old = List.copyOf(group.commands);
        assertEquals(BooleanType.T, remove(2).kept(), "the node has reported nothing");
        assertEquals(BooleanType.F, remove(2).known());
        assertEquals("market 7 10 HELD; ", known());

        assertEquals(BooleanType.F, remove(1).kept(), "one member alone may have carried it out");
        old.forEach(group::apply);
        assertEquals("", known());
        group.appliedBy(1, 2);
        assertEquals(BooleanType.T, remove(1).kept());
        assertEquals(BooleanType.T, remove(1).known());
        assertEquals("", marketsOf(1));

        node = newNode();
        holds(FileFate.MISSING, 10);
        assertEquals("market 7 10 HELD; ", known());
    }

    /** The coordinators may be unreachable for a long time, and a node may have thousands of markets. */
    @Test
    void shouldQueueOneMessagePerKindUnderBackPressure()
    {
        final ReplicatedLog away = new ReplicatedLog()
        {
            @Override
            public boolean propose(final DirectBuffer buffer, final int offset, final int length)
            {
                return false;
            }

            @Override
            public int poll(final CoordinatorResponseHandler handler)
            {
                return 0;
            }
        };
        final List<Long> prepared = new ArrayList<>();
        final CoordinatorArbiter alone = new CoordinatorArbiter(1, away, () -> nowNs, (marketId) ->
        {
            prepared.add(marketId);

            return "a market";
        }, (marketId) -> held);
        LongStream.range(1, 100).forEach((marketId) ->
        {
            alone.files().onChange(marketId, FileFate.MISSING);
            alone.releasePermit(marketId, 2, Chains.of(2, 3, 1, 1));
        });
        alone.doWork();

        assertEquals(2, prepared.size(), prepared::toString);
        assertTrue(alone.isRequestPending());
    }

    /** Each market takes about a thousandth of the maximum message length. */
    @Test
    void shouldPreserveReportsWhenCoordinatorsRestoreSnapshot()
    {
        held = List.of(snapshot(2), snapshot(1));
        LongStream.rangeClosed(1, 3_000).forEach((marketId) -> node.files().onChange(marketId, FileFate.MISSING));
        node.files().onChange(-5, FileFate.MISSING);
        for (int i = 0; i < 50; i++) // Each duty cycle sends one window of reports.
        {
            node.doWork();
        }

        final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
        final int length = state.snapshot(snapshot);
        final CoordinationState other = new CoordinationState(3);
        other.restore(snapshot, 0, length);

        assertEquals(3_001, other.files().all().size());
        assertEquals(state.files().all(), other.files().all());
        assertTrue(other.isReportPending(2), "the report is still pending");
    }
}
