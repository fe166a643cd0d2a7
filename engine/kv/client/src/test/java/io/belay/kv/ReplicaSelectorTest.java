package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.NodeAddresses;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvHelloDecoder;
import io.belay.sbe.kv.KvRefusalDecoder;
import io.belay.sbe.kv.KvResultDecoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvStateEncoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

class ReplicaSelectorTest implements ReplicaSelector.Dialer, ReplicaSelector.Listener
{
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final String ADDRESS = "127.0.0.1:40200";
    private static final String OTHER_ADDRESS = "127.0.0.1:40201";

    private final MemoryStreams streams = new MemoryStreams();
    private final Map<String, FakeReplica> places = new TreeMap<>();
    private final List<String> received = new ArrayList<>();
    private final FakeReplica alpha = new FakeReplica("alpha", "alpha");
    private final FakeReplica beta = new FakeReplica("beta", "beta");
    private ReplicaSelector replicaSelector = new ReplicaSelector("store 'stock'", null, List.of(), this, 7);
    private String nodes = "";
    private long nowNs;

    /** Answers each hello with its status. */
    private final class FakeReplica
    {
        private final String node;
        private final InboundStream requests;
        private final OutboundStream answers;
        private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
        private boolean isOwner;
        private boolean isReady = true;
        private boolean isStopped;
        private boolean lacksShard;
        private boolean follows;
        private long epoch = 1;
        private long clock = 100;
        private int helloCount;

        FakeReplica(final String node, final String place)
        {
            this.node = node;
            requests = streams.inbound(place, 1, SourceListener.NONE);
            answers = streams.outbound(place, 2);
            places.put(place, this);
        }

        private boolean onHello(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
        {
            helloCount++;
            final KvHelloDecoder hello = new KvHelloDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            follows = BooleanType.T == hello.follows();
            if (lacksShard)
            {
                assertTrue(answers.offer(out, 0, new KvShardInfoEncoder().wrapAndApplyHeader(out, 0, new MessageHeaderEncoder())
                    .sharded(BooleanType.T).absent(BooleanType.T).changing(BooleanType.F).markets("stock").limit()));
            }

            final KvStateEncoder state = new KvStateEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder())
                .epoch(epoch).txid(clock).clock(clock);
            tell(state.buffer(), state.limit());

            return true;
        }

        private void tell(final DirectBuffer state, final int length)
        {
            assertTrue(answers.offer(out, 0, new KvStatusEncoder().wrapAndApplyHeader(out, 0, new MessageHeaderEncoder())
                .owner(isOwner ? BooleanType.T : BooleanType.F).ready(isReady ? BooleanType.T : BooleanType.F)
                .putState(state, 0, length).node(node).market("stock").trouble("catches up").nodes(nodes).limit()));
        }
    }

    @Override
    public List<String> localNodes()
    {
        return List.of("alpha", "beta");
    }

    @Override
    public boolean isRemote()
    {
        return true;
    }

    @Override
    public StoreReplicaConnection dial(final String place, final boolean isLocal)
    {
        return new StoreReplicaConnection(place, streams.outbound(place, 1), streams.inbound(place, 2, SourceListener.NONE), 2,
            isLocal ? "" : "127.0.0.1:40300");
    }

    @Override
    public String describeSearch()
    {
        return " here";
    }

    @Override
    public void onAnswer(final KvAnswerDecoder answer, final long timeNs)
    {
        received.add("answer " + answer.ticket());
    }

    @Override
    public void onResult(final KvResultDecoder result, final long timeNs)
    {
        received.add("result " + result.ticket());
    }

    @Override
    public void onPage(final DirectBuffer buffer, final int offset, final int length)
    {
        received.add("page");
    }

    @Override
    public void onRefusal(final KvRefusalDecoder refusal)
    {
        received.add("refusal");
    }

    @Override
    public void onApplied(final long txid)
    {
        received.add("applied " + txid);
    }

    /** Advances the clock, delivers all messages, and returns the node of the selected replica. */
    private String after(final long ms)
    {
        nowNs += ms * MS;
        for (int i = 0; i < 4; i++)
        {
            replicaSelector.poll(this, nowNs);
            replicaSelector.sendHellos();
            places.values().forEach((copy) -> copy.requests.poll(copy::onHello, copy.isStopped ? 0 : 10));
        }

        return null == replicaSelector.selected() ? null : replicaSelector.selected().status().node();
    }

    private String probed()
    {
        replicaSelector.probe(nowNs);

        return after(0);
    }

    @Test
    void shouldNameTheMissingAddressIfAShardMayBeOnAnotherMachine()
    {
        nodes = NodeAddresses.text(List.of(new NodeAddresses("gamma", "127.0.0.1:40201", "")));
        alpha.lacksShard = true;
        alpha.isReady = false;
        beta.isStopped = true;

        assertNull(probed());
        final String reason = replicaSelector.describeUnavailability(nowNs);
        assertTrue(reason.contains("set belay.node.NAME.kv for all nodes, and restart 'belay kv serve'"), reason);
    }

    @Test
    void shouldExplainWhyNoReplicaIsAvailable()
    {
        alpha.isStopped = true;
        beta.isStopped = true;
        assertNull(probed());
        assertEquals("no replica of store 'stock' responds here", replicaSelector.describeUnavailability(nowNs));

        beta.isStopped = false;
        beta.isReady = false;
        assertNull(probed());
        assertEquals("no usable replica of store 'stock': the replica at node 'beta' catches up",
            replicaSelector.describeUnavailability(nowNs));
        assertFalse(replicaSelector.isFresh(nowNs));
    }

    @Test
    void shouldSkipMalformedMessages()
    {
        alpha.isStopped = true;
        beta.isStopped = true;
        probed();
        alpha.tell(new UnsafeBuffer(new byte[20]), 20);
        assertTrue(alpha.answers.offer(alpha.out, 0, 30));

        assertNull(after(0));
        assertEquals(List.of(), received);
    }

    @Test
    void shouldUseOnlyPinnedReplica()
    {
        replicaSelector = new ReplicaSelector("store 'stock'", "beta", List.of(), this, 7);
        alpha.isOwner = true;
        assertEquals("beta", probed());

        beta.isReady = false;
        assertNull(probed());
    }

    @Test
    void shouldSelectReplicaAtOwnerAndStopProbing()
    {
        beta.isOwner = true;
        alpha.clock = 90;
        assertEquals("beta", probed());
        assertEquals(List.of(false, true), List.of(alpha.follows, beta.follows));
        assertEquals(List.of("applied 100"), received);
        assertTrue(replicaSelector.isFresh(nowNs));

        assertEquals("beta", after(60_000));
        assertEquals(List.of(1, 2), List.of(alpha.helloCount, beta.helloCount));
        assertFalse(replicaSelector.isFresh(nowNs));
    }

    @Test
    void shouldKeepSearchingForOwnerAndNotifyBothReplicasOfSelection()
    {
        assertEquals("alpha", probed());
        beta.isOwner = true;

        assertEquals("alpha", after(499));
        assertEquals("beta", after(1));
        assertEquals(List.of(false, true), List.of(alpha.follows, beta.follows));
    }

    @Test
    void shouldLeaveADeposedOwnerThatDoesNotKnowItYet()
    {
        alpha.isOwner = true;
        assertEquals("alpha", probed());

        beta.isOwner = true;
        beta.epoch = 2;
        assertEquals("beta", probed());
    }

    @Test
    void shouldLeaveUnresponsiveReplicaAndRetainObservedState()
    {
        alpha.isOwner = true;
        beta.clock = 90;
        probed();
        assertTrue(alpha.answers.offer(alpha.out, 0, new KvAnswerEncoder()
            .wrapAndApplyHeader(alpha.out, 0, new MessageHeaderEncoder()).ticket(5).timestamp(120).code(KvCode.DONE)
            .putKey(new byte[0], 0, 0).limit()));
        alpha.isStopped = true;

        assertEquals("alpha", probed());
        assertEquals("alpha", after(299));
        replicaSelector.probeIfDue(nowNs);
        assertEquals("beta", after(1));
        assertEquals(List.of("applied 100", "answer 5", "applied 90"), received);
        assertEquals(120, replicaSelector.highestTimestamp());
    }

    @Test
    void shouldDiscoverRemoteReplicasAndPreferLocalOneAmongEquals()
    {
        final FakeReplica gamma = new FakeReplica("gamma", ADDRESS);
        nodes = NodeAddresses.text(
            List.of(new NodeAddresses("alpha", "", "127.0.0.1:40201"), new NodeAddresses("gamma", "", ADDRESS))) + "\nno sense";
        gamma.isOwner = true;
        probed();
        assertEquals("gamma", probed());
        assertEquals(List.of("alpha", "beta", ADDRESS), connected());

        gamma.isOwner = false;
        assertEquals("alpha", probed());
    }

    @Test
    void shouldKeepASilentReplicaThatIsReportedOrConfigured()
    {
        replicaSelector = new ReplicaSelector("store 'stock'", null, List.of(OTHER_ADDRESS), this, 7);
        discoverGamma().isStopped = true;

        assertEquals(List.of("alpha", "beta", OTHER_ADDRESS, ADDRESS), connectedAfter(60_000));
        nodes = "";
        assertEquals(List.of("alpha", "beta", OTHER_ADDRESS, ADDRESS), connectedAfter(60_000));
    }

    @Test
    void shouldForgetAReplicaOnlyOnceItIsBothUnreportedAndSilent()
    {
        final FakeReplica gamma = discoverGamma();
        nodes = NodeAddresses.text(List.of(new NodeAddresses("alpha", "", OTHER_ADDRESS)));
        assertEquals(List.of("alpha", "beta", ADDRESS), connectedAfter(60_000));

        gamma.isStopped = true;
        beta.isStopped = true;
        assertEquals(List.of("alpha", "beta", ADDRESS), connectedAfter(2_999));
        assertEquals(List.of("alpha", "beta"), connectedAfter(1));

        discoverGamma();
        assertEquals(List.of("alpha", "beta", ADDRESS), connected());
    }

    @Test
    void shouldReportTheNodesOfAllShardsToTheirSharedClient()
    {
        final ReplicaSelector outdated = replicaSelector;
        nodes = NodeAddresses.text(List.of(new NodeAddresses("alpha", ADDRESS, "")));
        probed();
        replicaSelector = new ReplicaSelector("shard 'stock-2'", null, List.of(), this, 7);
        nodes = NodeAddresses.text(
            List.of(new NodeAddresses("alpha", "127.0.0.1:40202", ""), new NodeAddresses("gamma", OTHER_ADDRESS, "")));
        outdated.close();
        probed();
        try (SharedShardLogs logs = new SharedShardLogs((replicas) -> null))
        {
            logs.logOf(replicaSelector);
            logs.logOf(outdated);

            assertEquals(Map.of("alpha", ADDRESS, "gamma", OTHER_ADDRESS), logs.appendEndpoints(outdated));
        }
    }

    private FakeReplica discoverGamma()
    {
        final FakeReplica gamma = new FakeReplica("gamma", ADDRESS);
        nodes = NodeAddresses.text(List.of(new NodeAddresses("gamma", "", ADDRESS)));
        probed();
        probed();

        return gamma;
    }

    private List<String> connectedAfter(final long ms)
    {
        probed();
        after(ms);
        probed();

        return connected();
    }

    private List<String> connected()
    {
        return replicaSelector.connections().stream().map((connection) -> connection.nodeOrAddress).toList();
    }
}
