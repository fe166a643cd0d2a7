package io.belay.runner;

import io.belay.client.Market;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.RunnerQueryEncoder;
import io.belay.transport.OutboundStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.concurrent.TimeUnit;

/** The queries of a gateway that have no answer yet. They change nothing, so they are simply repeated. Not thread-safe. */
final class QueryWindow
{
    static final int SIZE = 64;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(150);

    private final RecordQueue queries = new RecordQueue();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunnerQueryEncoder encoder = new RunnerQueryEncoder();
    private OutboundStream stream;
    private long connection;
    private long sent;
    private boolean hasProgressed;
    private long progressNs;

    int size()
    {
        return queries.size();
    }

    /** Sends all queries to a new primary, or over another connection. */
    void sendTo(final OutboundStream requests, final long connectionId)
    {
        stream = requests;
        connection = connectionId;
        sent = queries.first() - 1;
    }

    /** Returns the query's number, or {@link Market#TRY_LATER} if the window is full. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        Arguments.length(length, Gateway.QUERY_LENGTH_MAX, "a query");
        buffer.boundsCheck(offset, length);
        if (SIZE == size())
        {
            return Market.TRY_LATER;
        }

        hasProgressed |= 0 == size();
        queries.add(buffer, offset, length);
        send();

        return queries.last();
    }

    void poll(final long nowNs)
    {
        if (hasProgressed || nowNs - progressNs >= RETRY_NS)
        {
            sent = hasProgressed ? sent : queries.first() - 1;
            hasProgressed = false;
            progressNs = nowNs;
        }

        send();
    }

    private void send()
    {
        while (sent < queries.last() && stream.offer(out, 0, encode(sent + 1)))
        {
            sent++;
        }
    }

    private int encode(final long number)
    {
        return encoder.wrapAndApplyHeader(out, 0, header).connection(connection).number(number)
            .putBytes(queries.buffer(), queries.offset(number), queries.length(number)).limit();
    }

    boolean isOldest(final long number)
    {
        return size() > 0 && number == queries.first();
    }

    /** Removes the oldest query, and returns its number. */
    long removeOldest()
    {
        final long number = queries.first();
        queries.removeUpTo(number);
        sent = Math.max(sent, number);
        hasProgressed = true;

        return number;
    }
}
