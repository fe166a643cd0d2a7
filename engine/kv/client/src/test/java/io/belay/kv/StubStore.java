package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.client.log.LogAppender;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvHelloDecoder;
import io.belay.sbe.kv.KvPageEncoder;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvShardRequestDecoder;
import io.belay.sbe.kv.KvStateEncoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.KvWatchDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** A {@link ClientCycle} with two replicas that answer hellos and record reads, and a log that commits nothing. */
final class StubStore implements ReplicaSelector.Dialer, LogAppender
{
    static final long TIMEOUT_MS = 10_000;
    static final long CLOCK = 100;

    private final MemoryStreams streams = new MemoryStreams(256 * 1024, MemoryStreams.CLAIM_LENGTH_MAX_DEFAULT);
    final Replica alpha = new Replica("alpha", "alpha", true);
    final Replica beta = new Replica("beta", "beta", false);
    final List<Answer> answers = new ArrayList<>();
    /** The shards other than the first to whose replicas the client has tried to connect. None of them responds. */
    final Set<String> dialledShards = new TreeSet<>();
    /** The shard map that the replicas report, or null for a store with one market. */
    ShardMap map;
    final ClientCycle cycle = new ClientCycle(this::selectorOf, (replicas) -> this, TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS),
        (answer) -> answers.add(answer.copy()));
    final PageReader pageReader = new PageReader(cycle.first.readRequests, () -> { });
    /** The replica on another machine, or null, and the list of nodes that names it. */
    private Replica remote;
    private String nodes = "";
    private long nowNs;
    private long lastSequence;

    /** A KvRead, or a KvWatch if the mode is null. */
    record Request(long ticket, ReadMode mode, long timestamp, long valueOffset, String key)
    {
    }

    final class Replica
    {
        final List<Request> requests = new ArrayList<>();
        boolean isOwner;
        boolean isStopped;
        /** Whether the replica is of release 4599dc31, which sends no KvReplicaInfo. */
        boolean isOld;
        int format = StoreFormat.OLDEST;
        long instance = 1;
        private final String node;
        private final InboundStream in;
        private final OutboundStream out;
        private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        private final MessageHeaderEncoder header = new MessageHeaderEncoder();

        private Replica(final String node, final String place, final boolean isOwner)
        {
            this.node = node;
            this.isOwner = isOwner;
            in = streams.inbound(place, 1, SourceListener.NONE);
            out = streams.outbound(place, 2);
        }

        /** Ends the replica's subscription, as the driver does some seconds after its process has died. */
        void die()
        {
            isStopped = true;
            in.close();
        }

        private void poll()
        {
            in.poll((message, offset, length, sourceId) -> onMessage(message, offset), isStopped ? 0 : Integer.MAX_VALUE);
        }

        private boolean onMessage(final DirectBuffer message, final int offset)
        {
            final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
            if (KvHelloDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
            {
                sendStatus();
            }
            else if (KvShardRequestDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
            {
                sendRecord(new KvShardRequestDecoder().wrapAndApplyHeader(message, offset, headerDecoder));
            }
            else if (KvWatchDecoder.TEMPLATE_ID == Entry.templateId(message, offset))
            {
                final KvWatchDecoder watch = new KvWatchDecoder().wrapAndApplyHeader(message, offset, headerDecoder);
                requests.add(new Request(watch.ticket(), null, watch.timestamp(), 0, ""));
            }
            else
            {
                final KvReadDecoder read = new KvReadDecoder().wrapAndApplyHeader(message, offset, headerDecoder);
                final byte[] key = new byte[read.fromLength()];
                read.getFrom(key, 0, key.length);
                requests.add(
                    new Request(read.ticket(), read.mode(), read.timestamp(), read.valueOffset(), new String(key, UTF_8)));
            }

            return true;
        }

        private void sendRecord(final KvShardRequestDecoder envelope)
        {
            final byte[] bytes = ReadSubject.MAP == envelope.subject() ? map.encode() : RangeTable.ORIGINAL.encode();
            final UnsafeBuffer read = new UnsafeBuffer(0, 0);
            envelope.wrapRequest(read);
            final long ticket = new KvReadDecoder().wrapAndApplyHeader(read, 0, new MessageHeaderDecoder()).ticket();
            final KvPageEncoder page = page(new Request(ticket, ReadMode.APPLIED, 0, 0, ""), KvCode.DONE);
            page.itemsCount(1).next().timestamp(CLOCK).expiry(Long.MAX_VALUE).valueLength(bytes.length).partLength(bytes.length)
                .keyLength(0);
            send(page.putBytes(bytes, 0, bytes.length).putResume(bytes, 0, 0).limit());
        }

        private void sendStatus()
        {
            if (!isOld)
            {
                send(new KvReplicaInfoEncoder().wrapAndApplyHeader(buffer, 0, header).instance(instance).now(CLOCK)
                    .format((short)format).newestFormat((short)StoreFormat.NEWEST).limit());
            }

            if (null != map)
            {
                send(new KvShardInfoEncoder().wrapAndApplyHeader(buffer, 0, header).sharded(BooleanType.F).absent(BooleanType.F)
                    .changing(map.isChanging() ? BooleanType.T : BooleanType.F).markets("stock,spare").limit());
            }

            final KvStateEncoder state =
                new KvStateEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header).epoch(1).txid(1).clock(CLOCK);
            send(new KvStatusEncoder().wrapAndApplyHeader(buffer, 0, header).owner(isOwner ? BooleanType.T : BooleanType.F)
                .ready(BooleanType.T).putState(state.buffer(), 0, state.limit()).node(node).market("stock").trouble("")
                .nodes(nodes).limit());
        }

        /** Sends a page without items. */
        void respond(final Request request, final KvCode code)
        {
            final KvPageEncoder page = page(request, code);
            page.itemsCount(0);
            send(page.putBytes(new byte[0], 0, 0).putResume(new byte[0], 0, 0).limit());
        }

        /** Sends a page with a part of the value of the requested key. */
        void respond(final Request request, final String part, final int valueLength)
        {
            final KvPageEncoder page = page(request, KvCode.DONE);
            page.itemsCount(1).next().timestamp(CLOCK).expiry(Long.MAX_VALUE).valueLength(valueLength).partLength(part.length())
                .keyLength(request.key.length());
            final byte[] bytes = (request.key + part).getBytes(UTF_8);
            send(page.putBytes(bytes, 0, bytes.length).putResume(bytes, 0, 0).limit());
        }

        private KvPageEncoder page(final Request request, final KvCode code)
        {
            return new KvPageEncoder().wrapAndApplyHeader(buffer, 0, header).ticket(request.ticket).timestamp(CLOCK + 1)
                .code(code);
        }

        private void send(final int length)
        {
            assertTrue(out.offer(buffer, 0, length));
        }

        List<String> keys()
        {
            return requests.stream().map(Request::key).toList();
        }
    }

    private ReplicaSelector selectorOf(final String shard)
    {
        return new ReplicaSelector("store 'stock'", null, List.of(), shard.isEmpty() ? this : new ReplicaSelector.Dialer()
        {
            @Override
            public List<String> localNodes()
            {
                return List.of("alpha");
            }

            @Override
            public boolean isRemote()
            {
                return false;
            }

            @Override
            public StoreReplicaConnection dial(final String node, final boolean isLocal)
            {
                dialledShards.add(shard);
                return null;
            }

            @Override
            public String describeSearch()
            {
                return "";
            }
        }, 7);
    }

    /** Asks both replicas for their status, and returns the node of the selected one, or null. */
    String probe()
    {
        cycle.first.replicas.probe(nowNs);
        run(0);

        return null == cycle.first.replicas.selected() ? null : cycle.first.replicas.selected().status().node();
    }

    /** Advances the time, and then delivers all messages. */
    void run(final long ms)
    {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        for (int i = 0; i < 4; i++)
        {
            cycle.doWork(nowNs);
            runReplicas();
        }
    }

    /** Lets the replicas respond to the requests that they have received. */
    void runReplicas()
    {
        alpha.poll();
        beta.poll();
        if (null != remote)
        {
            remote.poll();
        }
    }

    /** Starts a replica on another machine. The previous one stops, and is no longer reported. */
    Replica replaceRemoteReplica(final String node, final String address)
    {
        remote = new Replica(node, address, false);
        nodes = NodeAddresses.text(List.of(new NodeAddresses(node, "", address)));

        return remote;
    }

    @Override
    public List<String> localNodes()
    {
        return List.of("alpha", "beta");
    }

    @Override
    public boolean isRemote()
    {
        return null != remote;
    }

    @Override
    public StoreReplicaConnection dial(final String node, final boolean isLocal)
    {
        return new StoreReplicaConnection(node, streams.outbound(node, 1), streams.inbound(node, 2, SourceListener.NONE), 2,
            isLocal ? "" : "127.0.0.1:40300");
    }

    @Override
    public String describeSearch()
    {
        return "";
    }

    @Override
    public boolean open()
    {
        return true;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        return ++lastSequence;
    }

    @Override
    public void poll(final Listener listener)
    {
        // No append has an outcome.
    }

    @Override
    public int lengthMax()
    {
        return 1024;
    }

    @Override
    public String lastError()
    {
        return "";
    }
}
