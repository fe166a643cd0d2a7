package io.belay.kv.serve;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.kv.state.TestShard;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.KvUpkeepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.UpkeepKind;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Queues appended frames until a test commits or drops them. */
final class TestLog implements LogAppender
{
    final Deque<byte[]> frames = new ArrayDeque<>();
    boolean isOpen = true;
    private long sequence;

    @Override
    public boolean open()
    {
        return isOpen;
    }

    @Override
    public long append(final DirectBuffer buffer, final int length)
    {
        if (!isOpen)
        {
            return Market.TRY_LATER;
        }

        frames.add(Arrays.copyOf(Keys.copy(buffer), length));

        return ++sequence;
    }

    @Override
    public void poll(final Listener listener)
    {
        // Maintenance reacts to applied frames, not to outcomes.
    }

    @Override
    public int lengthMax()
    {
        return 1 << 20;
    }

    @Override
    public String lastError()
    {
        return isOpen ? "" : "no owner";
    }

    /** Applies all queued frames, and returns their kinds. */
    List<UpkeepKind> commit(final TestShard shard)
    {
        final List<UpkeepKind> kinds = new ArrayList<>();
        while (!frames.isEmpty())
        {
            kinds.add(
                new KvUpkeepDecoder().wrapAndApplyHeader(new UnsafeBuffer(frames.peek()), 0, new MessageHeaderDecoder()).kind());
            shard.apply(frames.remove());
        }

        return kinds;
    }
}
