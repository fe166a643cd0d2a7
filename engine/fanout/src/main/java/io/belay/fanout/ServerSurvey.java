package io.belay.fanout;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

import io.belay.support.internal.log.Loggers;
import io.belay.transport.ServerConnection;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Asks every server where its markets end. It starts an anonymous live-only session at each, whose start positions have the
 * committed txid, and a log position only if the node owns the market. A server keeps one session per reply endpoint, so these
 * sessions have their own connections. Not thread-safe.
 */
final class ServerSurvey implements AutoCloseable
{
    private static final int POLL_MESSAGES = 256;
    private static final int DISCARD_POLLS_MAX = 1024;

    private final IntFunction<ServerConnection> connector;
    private final NanoClock clock;
    private final LongSupplier sessionIds;
    private final ServerConnection[] connections;
    private final RemoteFrames[] pending;
    private final List<Map<String, ReadPosition>> ends = new ArrayList<>();
    private int pendingCount;
    private boolean hasFailed;

    ServerSurvey(
        final int serverCount,
        final IntFunction<ServerConnection> connector,
        final NanoClock clock,
        final LongSupplier sessionIds)
    {
        this.connector = connector;
        this.clock = clock;
        this.sessionIds = sessionIds;
        connections = new ServerConnection[serverCount];
        pending = new RemoteFrames[serverCount];
    }

    void start(final Collection<String> markets)
    {
        final BelayReader.Context context = new BelayReader.Context().liveOnly(true).markets(markets.toArray(new String[0]));
        ends.clear();
        pendingCount = 0;
        hasFailed = false;
        for (int i = 0; i < connections.length; i++)
        {
            ends.add(new HashMap<>());
            try
            {
                connections[i] = null == connections[i] ? connector.apply(i) : connections[i];
                discardReplies(connections[i]);
                pending[i] = new RemoteFrames(context, List.of(connections[i]), clock, sessionIds);
                pendingCount++;
            }
            catch (final RuntimeException ex)
            {
                pending[i] = null;
                onError(ex);
            }
        }
    }

    /** The server has sent frames to the previous survey until that timed out. Aeron frees a stream only once it is read. */
    private static void discardReplies(final ServerConnection connection)
    {
        int count = 1;
        for (int i = 0; i < DISCARD_POLLS_MAX && count > 0; i++)
        {
            count = connection.replies().poll((buffer, offset, length, sourceId) -> true, POLL_MESSAGES);
        }
    }

    /** A server that lacks a node or the market has no frames to offer. After any other error, that is unknown. */
    private void onError(final RuntimeException error)
    {
        final boolean isUnknown = !(error instanceof ReaderException refusal) ||
            (ReaderException.Code.NO_NODE != refusal.code() && ReaderException.Code.UNKNOWN_MARKET != refusal.code());
        hasFailed |= isUnknown;
        Loggers.of(BelayReader.class).log(isUnknown ? WARNING : DEBUG,
            "a reader could not ask a server for newer frames, and will retry: " + error.getMessage());
    }

    /** Returns whether a server that may have newer frames could not be asked. */
    boolean hasFailed()
    {
        return hasFailed;
    }

    /** Returns whether another server has responded. */
    boolean poll()
    {
        final int before = pendingCount;
        for (int i = 0; i < pending.length; i++)
        {
            if (null != pending[i] && pollServer(i))
            {
                ends.get(i).putAll(pending[i].positions());
                pending[i] = null;
                pendingCount--;
            }
        }

        return pendingCount < before;
    }

    private boolean pollServer(final int server)
    {
        try
        {
            pending[server].poll(CommittedFrame::refuse, POLL_MESSAGES);

            return pending[server].isStarted();
        }
        catch (final RuntimeException ex)
        {
            onError(ex);
            return true;
        }
    }

    boolean isComplete()
    {
        return 0 == pendingCount;
    }

    /** Returns whether the current server has responded, and also a better one whose node owns the market. */
    boolean isOwnedElsewhere(final String market, final int current)
    {
        final int best = best(market, current);

        return null == pending[current] && best != current && end(best, market).position() > 0;
    }

    /** Returns the end of a market at a server, or its beginning if the server has not reported one. */
    ReadPosition end(final int server, final String market)
    {
        return ends.get(server).getOrDefault(market, ReadPosition.BEGINNING);
    }

    /** Returns the server with the most frames of a market. Among equals, prefers the owner's, and then the current one. */
    int best(final String market, final int current)
    {
        int best = current;
        for (int i = 0; i < ends.size(); i++)
        {
            final ReadPosition end = end(i, market);
            final ReadPosition bestEnd = end(best, market);
            if (end.txid() > bestEnd.txid() || (end.txid() == bestEnd.txid() && end.position() > bestEnd.position()))
            {
                best = i;
            }
        }

        return best;
    }

    /** Closes the connections. The next survey opens new ones. */
    @Override
    public void close()
    {
        for (int i = 0; i < connections.length; i++)
        {
            CloseHelper.quietClose(connections[i]);
            connections[i] = null;
        }
    }
}
