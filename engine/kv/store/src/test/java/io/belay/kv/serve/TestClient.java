package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.kv.Statistic;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvHelloEncoder;
import io.belay.sbe.kv.KvPageDecoder;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvRefusalDecoder;
import io.belay.sbe.kv.KvShardInfoDecoder;
import io.belay.sbe.kv.KvShardRequestEncoder;
import io.belay.sbe.kv.KvStatisticsDecoder;
import io.belay.sbe.kv.KvStatisticsRequestEncoder;
import io.belay.sbe.kv.KvStatusDecoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import io.belay.transport.OutboundStream;
import io.belay.wire.Defect;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One session of a {@link TestReplica}. It is the stream on which the replica responds. */
final class TestClient implements OutboundStream
{
    final List<TestPage> pages = new ArrayList<>();
    final Map<Statistic, Long> statistics = new EnumMap<>(Statistic.class);
    final Map<String, Long> conflictsByPrefix = new HashMap<>();
    final List<Refusal> refusals = new ArrayList<>();
    final long session;
    String trouble;
    boolean isReplicaReady;
    /** The fields of the last KvShardInfo. */
    boolean isSharded;
    boolean isAbsent;
    boolean isChanging;
    boolean isConnected = true;
    /** False for a client that does not read, so that its stream is full. */
    boolean isReading = true;
    /** False to only count the responses, which allocates nothing. */
    boolean isDecoding = true;
    int offerCount;
    /** Unless null, each response fails with it. */
    RuntimeException offerFailure;
    private final TestReplica replica;
    private long ticket;

    /** A decoded KvRefusal. */
    record Refusal(ResultCode code, boolean isRead, String key, String primary, long ageMs)
    {
    }

    /** The fields of a KvShardRequest. */
    record Routing(ReadSubject subject, long timestampMax, long advanceTo, long rangesVersion)
    {
        static final Routing KEYS = of(ReadSubject.KEYS);

        static Routing of(final ReadSubject subject)
        {
            return new Routing(subject, Long.MAX_VALUE, 0, StoreFormat.ANY_VERSION);
        }

        static Routing advancingTo(final long timestamp)
        {
            return new Routing(ReadSubject.KEYS, Long.MAX_VALUE, timestamp, StoreFormat.ANY_VERSION);
        }
    }

    TestClient(final TestReplica replica, final long session)
    {
        this.replica = replica;
        this.session = session;
    }

    /** Requests the status and the statistics, and runs the replica. */
    TestClient refresh()
    {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final KvHelloEncoder hello = new KvHelloEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header)
            .session(session).streamId((int)session).follows(BooleanType.T).endpoint("");
        final KvStatisticsRequestEncoder request =
            new KvStatisticsRequestEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, header).session(session);
        replica.send(hello.buffer(), hello.limit());
        replica.send(request.buffer(), request.limit());
        replica.settle();

        return this;
    }

    long statistic(final Statistic statistic)
    {
        return refresh().statistics.get(statistic);
    }

    /** Sends a request for the changes after a position. */
    void watch(final String from, final String to, final long timestamp, final String lastKey)
    {
        final KvWatchEncoder watch = TestPage.watch(from, to, timestamp, lastKey).session(session).ticket(++ticket);
        replica.send(watch.buffer(), watch.limit());
    }

    void watchKey(final String key, final long timestamp)
    {
        watch(key, key + '\0', timestamp, "");
    }

    void get(final String key)
    {
        final KvReadEncoder read = TestPage.read(ReadKind.GET, key, "").session(session).ticket(++ticket);
        replica.send(read.buffer(), read.limit());
    }

    void send(final KvReadEncoder read, final Routing routing)
    {
        send(read.session(session).ticket(++ticket).buffer(), read.limit(), routing);
    }

    void send(final KvWatchEncoder watch, final Routing routing)
    {
        send(watch.session(session).ticket(++ticket).buffer(), watch.limit(), routing);
    }

    private void send(final DirectBuffer request, final int length, final Routing routing)
    {
        final KvShardRequestEncoder envelope = new KvShardRequestEncoder()
            .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder()).timestampMax(routing.timestampMax)
            .advanceTo(routing.advanceTo).rangesVersion(routing.rangesVersion).subject(routing.subject)
            .putRequest(request, 0, length);
        replica.send(envelope.buffer(), envelope.limit());
    }

    /** Runs the replica, which must respond with one refusal and no page. */
    Refusal takeRefusal()
    {
        assertEquals(List.of(), takePages());
        assertEquals(1, refusals.size());

        return refusals.remove(0);
    }

    /** Runs the replica, and returns the pages that have arrived since the last call. */
    List<TestPage> takePages()
    {
        replica.settle();
        final List<TestPage> taken = List.copyOf(pages);
        pages.clear();

        return taken;
    }

    TestPage takePage()
    {
        final List<TestPage> taken = takePages();
        assertEquals(1, taken.size());

        return taken.get(0);
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        offerCount++;
        if (null != offerFailure)
        {
            throw offerFailure;
        }

        if (isReading && isDecoding)
        {
            decode(buffer, offset, length);
        }

        return isReading;
    }

    private void decode(final DirectBuffer buffer, final int offset, final int length)
    {
        assertEquals(Defect.NONE, MessageGuard.check(buffer, offset, length));
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (KvPageDecoder.TEMPLATE_ID == header.templateId())
        {
            pages.add(TestPage.of(buffer, offset, length));
        }
        else if (KvStatusDecoder.TEMPLATE_ID == header.templateId())
        {
            final KvStatusDecoder status = new KvStatusDecoder().wrapAndApplyHeader(buffer, offset, header);
            isReplicaReady = BooleanType.T == status.ready();
            status.skipState();
            status.skipNode();
            status.skipMarket();
            trouble = status.trouble();
        }
        else if (KvRefusalDecoder.TEMPLATE_ID == header.templateId())
        {
            final KvRefusalDecoder refusal = new KvRefusalDecoder().wrapAndApplyHeader(buffer, offset, header);
            final UnsafeBuffer key = new UnsafeBuffer(0, 0);
            refusal.wrapKey(key);
            refusals.add(new Refusal(
                refusal.code(), BooleanType.T == refusal.read(), TestCommand.text(key), refusal.primary(), refusal.ageMs()));
        }
        else if (KvShardInfoDecoder.TEMPLATE_ID == header.templateId())
        {
            final KvShardInfoDecoder info = new KvShardInfoDecoder().wrapAndApplyHeader(buffer, offset, header);
            isSharded = BooleanType.T == info.sharded();
            isAbsent = BooleanType.T == info.absent();
            isChanging = BooleanType.T == info.changing();
        }
        else if (KvStatisticsDecoder.TEMPLATE_ID == header.templateId())
        {
            decodeStatistics(new KvStatisticsDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
    }

    private void decodeStatistics(final KvStatisticsDecoder decoder)
    {
        final KvStatisticsDecoder.ValuesDecoder values = decoder.values();
        Stream.of(Statistic.values()).forEach((statistic) -> statistics.put(statistic, values.next().value()));
        final List<Map.Entry<Integer, Long>> rows = new ArrayList<>();
        decoder.prefixes().forEach((row) -> rows.add(Map.entry((int)row.length(), row.conflicts())));
        final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
        decoder.wrapBytes(bytes);
        int offset = 0;
        for (final Map.Entry<Integer, Long> row : rows)
        {
            conflictsByPrefix.put(TestCommand.text(bytes).substring(offset, offset + row.getKey()), row.getValue());
            offset += row.getKey();
        }
    }

    @Override
    public boolean isConnected()
    {
        return isConnected;
    }

    @Override
    public void close()
    {
        isConnected = false;
    }

    @Override
    public boolean claim(final int length)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public int offset()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void commit()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void abort()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public int claimLengthMax()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public int messageLengthMax()
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public int sourceId()
    {
        throw new UnsupportedOperationException();
    }
}
