package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.clock.Hlc;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.KvStateExtensionDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A store and its applier, to which a test passes frames directly. */
public final class TestShard
{
    public static final long MARKET_ID = MarketId.of("stock");
    public static final long FIRST_HLC = Hlc.of(1_800_000_000_000L, 0);

    public final VersionedStore store;
    public final ShardState state;
    public final Applier applier;
    private Consumer<CommandResult> listener = (result) -> { };
    private Response response;
    private long hlc;
    private long epoch;

    /** A copy of a {@link CommandResult}. */
    public record Response(ResultCode code, long timestamp, int count, String key, List<Long> sums)
    {
        public Response(final ResultCode code, final long timestamp, final int count, final String key)
        {
            this(code, timestamp, count, key, List.of());
        }
    }

    public TestShard(final OrderedStore tables)
    {
        store = new VersionedStore(tables, MARKET_ID);
        state = store.state();
        applier = new Applier(store, this::onResult);
        hlc = Math.max(FIRST_HLC, state.hlc);
        epoch = Math.max(1, state.epoch);
    }

    /** Creates a store of format 4 on the heap. */
    public static TestShard created(final long capacity)
    {
        final TestShard shard = new TestShard(new MemoryStore());
        shard.apply(TestCommand.create(StoreFormat.DEFAULT, capacity));

        return shard;
    }

    /** Sets the epoch of the following frames. */
    public void epoch(final long next)
    {
        epoch = next;
    }

    private void onResult(final CommandResult result)
    {
        response = new Response(result.code(), result.timestamp(), result.count(), TestCommand.text(result.key()),
            IntStream.range(0, result.sums().capacity() / Long.BYTES).mapToObj(result::sum).toList());
        listener.accept(result);
    }

    public void setListener(final Consumer<CommandResult> next)
    {
        listener = next;
    }

    /** Advances the timestamp of the following frames. */
    public void passMs(final long ms)
    {
        hlc += Hlc.of(ms, 0);
    }

    public long nowMs()
    {
        return Hlc.millis(hlc);
    }

    /** Returns null if the frame is skipped. */
    public Response apply(final byte[] frame, final long at)
    {
        final Response result = applyWithoutFlush(frame, at);
        store.flush();

        return result;
    }

    /** Applies a frame without flushing the write buffer. */
    Response applyWithoutFlush(final byte[] frame, final long at)
    {
        response = null;
        applier.apply(epoch, state.txid + 2, state.txid + 1, at, new UnsafeBuffer(frame), 0, frame.length);

        return response;
    }

    public Response apply(final byte[] frame)
    {
        return apply(frame, hlc);
    }

    /** Applies a new command that starts at the store's clock. */
    public Response apply(final TestCommand command)
    {
        return apply(frameOf(command));
    }

    /** Encodes a new command as a current client would for the store's format. */
    public byte[] frameOf(final TestCommand command)
    {
        return state.isUpgraded() ? command.transaction(state.txid + 1, state.clock, hlc) :
            command.frame(state.txid + 1, state.clock);
    }

    /** Raises the compaction limit, and removes everything that it can. */
    public void compact(final long limit)
    {
        int count;
        do
        {
            count = upkeep(UpkeepKind.COMPACT, limit).count();
        }
        while (Compactor.SWEEP_MAX == count);
    }

    /** Lists the changes after a timestamp as key=value, key DELETE or key EXPIRE. */
    public List<String> changesAfter(final long timestamp)
    {
        final List<String> changes = new ArrayList<>();
        final ChangeCursor cursor = new ChangeCursor(store);
        for (boolean isAtChange = cursor.seekAfter(timestamp); isAtChange; isAtChange = cursor.next())
        {
            final DirectBuffer version = cursor.version();
            if (null != version)
            {
                changes.add(TestCommand.text(cursor.key()) + (Version.isExpiryTombstone(version) ? " EXPIRE" :
                    Version.isTombstone(version) ? " DELETE" : "=" + TestCommand.text(version).substring(Version.HEAD_LENGTH)));
            }
        }

        return changes;
    }

    /** Commits, and returns a snapshot. */
    public byte[] snapshot() throws IOException
    {
        store.commit();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        StoreStream.write(store.tables(), MARKET_ID, out);

        return out.toByteArray();
    }

    /** Returns another replica that has started from a snapshot of this one, and gets frames with the same time and epoch. */
    TestShard restored()
    {
        final MemoryStore tables = new MemoryStore();
        try
        {
            StoreStream.load(new ByteArrayInputStream(snapshot()), MARKET_ID, tables);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        final TestShard copy = new TestShard(tables);
        copy.hlc = hlc;
        copy.epoch = epoch;

        return copy;
    }

    public Response upkeep(final UpkeepKind kind, final long number)
    {
        return apply(TestCommand.upkeep(kind, number));
    }

    public long put(final String key, final String value)
    {
        final Response result = apply(TestCommand.putting(key, value));
        assertEquals(ResultCode.DONE, result.code());

        return result.timestamp();
    }

    /** Returns null if the key has no value at the timestamp. */
    public String get(final String key, final long at)
    {
        final DirectBuffer version = store.get(TestCommand.bytes(key), at);

        return store.isAlive(version, at) ? TestCommand.text(version).substring(Version.HEAD_LENGTH) : null;
    }

    public String get(final String key)
    {
        return get(key, state.clock);
    }

    /** Describes the shard's state, including the digest of its contents. */
    public String summary()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[2 * ShardState.LENGTH + KvStateExtensionDecoder.BLOCK_LENGTH]);
        state.store(bytes);
        final MessageHeaderDecoder header = new MessageHeaderDecoder();

        return new KvStateDecoder().wrapAndApplyHeader(bytes, 0, header).toString() +
            (state.isUpgraded() ? new KvStateExtensionDecoder().wrapAndApplyHeader(bytes, ShardState.LENGTH, header) : "");
    }
}
