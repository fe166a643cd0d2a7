package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.KvStateDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.Consumer;

/** A store with its applier, which a test gives frames. */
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

    /** A verdict that stays. */
    public record Response(ResultCode code, long timestamp, int count, String key)
    {
    }

    public TestShard(final OrderedStore tables)
    {
        store = new VersionedStore(tables, MARKET_ID);
        state = store.state();
        applier = new Applier(store, this::onVerdict);
        hlc = Math.max(FIRST_HLC, state.hlc);
    }

    private void onVerdict(final CommandResult result)
    {
        response = new Response(result.code(), result.timestamp(), result.count(), TestCommand.text(result.key()));
        listener.accept(result);
    }

    public void tell(final Consumer<CommandResult> next)
    {
        listener = next;
    }

    /** For the frames from now on. */
    public void passMs(final long ms)
    {
        hlc += Hlc.of(ms, 0);
    }

    public long nowMs()
    {
        return Hlc.millis(hlc);
    }

    /** Null when the frame is passed over. */
    public Response apply(final byte[] frame, final long at)
    {
        final Response answer = decide(frame, at);
        store.flush();

        return answer;
    }

    /** Its puts may still wait. */
    Response decide(final byte[] frame, final long at)
    {
        response = null;
        applier.apply(1, state.txid + 2, state.txid + 1, at, new UnsafeBuffer(frame), 0, frame.length);

        return response;
    }

    public Response apply(final byte[] frame)
    {
        return apply(frame, hlc);
    }

    /** As a new command that has started now. */
    public Response apply(final TestCommand command)
    {
        return apply(command.frame(state.txid + 1, state.clock));
    }

    public Response upkeep(final UpkeepKind kind, final long number)
    {
        return apply(TestCommand.upkeep(kind, number));
    }

    public long put(final String key, final String value)
    {
        final Response answer = apply(TestCommand.putting(key, value));
        assertEquals(ResultCode.DONE, answer.code());

        return answer.timestamp();
    }

    /** Null when it has no value. */
    public String get(final String key, final long at)
    {
        final DirectBuffer version = store.get(TestCommand.bytes(key), at);

        return store.isAlive(version, at) ? TestCommand.text(version).substring(Version.HEAD_LENGTH) : null;
    }

    public String get(final String key)
    {
        return get(key, state.clock);
    }

    /** All of its state, and so by the digest all that it holds. */
    public String summary()
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[ShardState.LENGTH]);
        state.encode(bytes);

        return new KvStateDecoder().wrapAndApplyHeader(bytes, 0, new MessageHeaderDecoder()).toString();
    }
}
