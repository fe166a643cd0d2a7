package io.belay.kv;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import org.agrona.DirectBuffer;

import io.belay.kv.wire.ShardLog;
import io.belay.sbe.kv.KvAnswerDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;

/** The commands and the choice of a copy of production, joined as {@link Connection} does, for a world where nobody may wait. */
public final class SimulatedStoreClient
{
    private final Copies copies;
    private final Commands commands;
    private final Copies.Listener listener;

    /** The streams to a copy and back, and the number of the latter. */
    public record Line(OutboundStream requests, InboundStream answers, int streamId)
    {
    }

    /** The copies of a world, by the names of their nodes; {@code pinned} is the only one to use, or null. */
    public record Places(List<String> nodes, String pinned, Function<String, Line> lines)
    {
    }

    public SimulatedStoreClient(
        final long session,
        final long timeoutNs,
        final Places places,
        final ShardLog log,
        final Consumer<Answer> answers,
        final MessageHandler pages)
    {
        copies = new Copies("store", places.pinned, List.of(), new LocalDialer(places), session);
        commands = new Commands(log, session, timeoutNs, answers);
        listener = new Told(commands, pages);
    }

    private record LocalDialer(Places places) implements Copies.Dialer
    {
        @Override
        public List<String> localNodes()
        {
            return places.nodes;
        }

        @Override
        public boolean isRemote()
        {
            return false;
        }

        @Override
        public CopyLine dial(final String place, final boolean isLocal)
        {
            final Line line = places.lines.apply(place);

            return new CopyLine(place, line.requests, line.answers, line.streamId, "");
        }

        @Override
        public String inWords()
        {
            return "";
        }
    }

    private record Told(Commands commands, MessageHandler pages) implements Copies.Listener
    {
        @Override
        public void onAnswer(final KvAnswerDecoder answer, final long nowNs)
        {
            commands.onAnswer(answer);
        }

        @Override
        public void onPage(final DirectBuffer buffer, final int offset, final int length)
        {
            pages.onMessage(buffer, offset, length, 0);
        }

        @Override
        public void onApplied(final long txid)
        {
            commands.onApplied(txid);
        }
    }

    /** @param isWaiting whether the caller waits for a copy or a page. */
    public void poll(final long nowNs, final boolean isWaiting)
    {
        if (isWaiting || commands.waitedNs(nowNs) >= Copies.PROBE_NS)
        {
            copies.wonder(nowNs);
        }

        copies.poll(listener, nowNs);
        commands.doWork(nowNs);
    }

    public boolean isWritable(final long nowNs)
    {
        return copies.isFresh(nowNs) && !commands.isFull();
    }

    /** Each of these three answers the ticket. */
    public long submit(final Batch batch, final long start)
    {
        return commands.add(batch, start);
    }

    public long submitAgain(final byte[] command)
    {
        return commands.addAgain(command);
    }

    public long submitCompaction(final long limit)
    {
        return commands.addCompaction(limit);
    }

    /** To the copy that is chosen; null while none serves. */
    public OutboundStream requests()
    {
        return null == copies.chosen() ? null : copies.chosen().requests;
    }

    public long seen()
    {
        return copies.seen();
    }

    public void see(final long timestamp)
    {
        copies.see(timestamp);
    }

    public static void readRange(final Batch batch, final byte[] from, final byte[] to)
    {
        batch.readRange(from, to);
    }

    public static void deleteRange(final Batch batch, final byte[] from, final byte[] to)
    {
        batch.deleteRange(from, to);
    }
}
