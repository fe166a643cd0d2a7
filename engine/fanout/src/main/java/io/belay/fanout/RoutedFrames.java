package io.belay.fanout;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

import io.belay.transport.ServerConnection;
import org.agrona.concurrent.NanoClock;

/**
 * Reads each market from a server that has its new frames. Each market belongs to one session, and each server has at most one
 * session. While a server reports that its node is stale, the reader surveys all servers, and moves the markets that have
 * stopped there. For a reader of all markets, one session at a time receives the new ones. Not thread-safe.
 */
final class RoutedFrames
{
    /** How long a node may be stale before the first survey, and how long a market must be idle after the last response. */
    private static final long GRACE_NS = 500_000_000L;
    private static final long SURVEY_TIMEOUT_NS = 2_000_000_000L;
    private static final long SURVEY_PAUSE_NS = 1_500_000_000L;
    /** A survey does not time out before this many polls, because connecting, asking and receiving each take at least one. */
    private static final int SURVEY_POLLS_MIN = 5;

    private final BelayReader.Context context;
    private final List<ServerConnection> servers;
    private final NanoClock clock;
    private final LongSupplier sessionIds;
    private final ServerSurvey survey;
    private final List<RemoteFrames> sessions = new ArrayList<>();
    /** The positions of the stale sessions when the current survey began, or null if none is in progress. */
    private Map<String, ReadPosition> surveyed;
    /** When the current survey ends, or else when the next one may begin. */
    private long deadlineNs;
    /** Whether the last survey has found that no other server has more frames than the stale ones. */
    private boolean isVerified;
    /** Whether the start positions are final. No frame is delivered before that. */
    private boolean isPositioned;
    private int surveyPollsLeft;
    private int surveyedMarketCount;
    private int turn;
    private long endedStartCount;

    /** @param connector opens another connection to the server with the given index. */
    RoutedFrames(
        final BelayReader.Context context,
        final List<ServerConnection> servers,
        final IntFunction<ServerConnection> connector,
        final NanoClock clock,
        final LongSupplier sessionIds)
    {
        this.context = context;
        this.servers = servers;
        this.clock = clock;
        this.sessionIds = sessionIds;
        survey = new ServerSurvey(servers.size(), connector, clock, sessionIds);
        addSession();
    }

    private RemoteFrames addSession()
    {
        final RemoteFrames session = new RemoteFrames(context, servers, clock, sessionIds);
        session.reportPositions(this::positions);
        session.markets.takesNew &= sessions.isEmpty();
        sessions.add(session);

        return session;
    }

    /** See {@link RemoteFrames#poll}. */
    int poll(final FrameHandler handler, final int limit)
    {
        route();
        int count = 0;
        // One session delivers per call, so that an exception from another cannot hide the count.
        for (int left = sessions.size(); left > 0 && 0 == count; left--)
        {
            turn = (turn + 1) % sessions.size();
            final RemoteFrames session = sessions.get(turn);
            try
            {
                count = session.poll(isPositioned ? handler : CommittedFrame::refuse, limit);
            }
            finally
            {
                mergeIfServerShared(session);
            }
        }

        return count;
    }

    /** A session whose server has failed continues at the next one, which may already have a session. */
    private void mergeIfServerShared(final RemoteFrames session)
    {
        for (int i = 0; i < sessions.size(); i++)
        {
            final RemoteFrames other = sessions.get(i);
            if (!other.equals(session) && (other.serverIndex() == session.serverIndex() || session.markets.isExhausted()))
            {
                session.positions().forEach((market, position) -> move(market, position, session, other));
                end(session, other);
                return;
            }
        }
    }

    private void move(final String market, final ReadPosition position, final RemoteFrames from, final RemoteFrames to)
    {
        isVerified = false;
        to.addMarket(market, position);
        if (!from.removeMarket(market))
        {
            end(from, to);
        }
    }

    /** Ends a session whose markets have all been moved or deleted. */
    private void end(final RemoteFrames session, final RemoteFrames successor)
    {
        if (sessions.remove(session))
        {
            endedStartCount += session.startCount();
            if (session.markets.takesNew)
            {
                successor.takeNewMarkets();
            }
        }
    }

    private RemoteFrames sessionAt(final int server)
    {
        return sessions.stream().filter((session) -> server == session.serverIndex()).findAny()
            .orElseGet(() -> addSession().continueAt(server));
    }

    boolean isAnyServerConnected()
    {
        return sessions.get(0).isAnyServerConnected();
    }

    private boolean isStale()
    {
        boolean isStale = false;
        for (int i = 0; i < sessions.size(); i++)
        {
            isStale |= sessions.get(i).isStale();
        }

        return isStale && servers.size() > 1;
    }

    private void route()
    {
        final long nowNs = clock.nanoTime();
        if (null != surveyed)
        {
            pollSurvey(nowNs);
        }
        else if (!isStale())
        {
            isPositioned |= sessions.get(0).isStarted();
            isVerified = false;
            deadlineNs = nowNs + GRACE_NS;
            survey.close();
        }
        else if (!isPositioned || nowNs - deadlineNs >= 0)
        {
            final Map<String, ReadPosition> stale = new TreeMap<>();
            sessions.stream().filter(RemoteFrames::isStale).forEach((session) -> stale.putAll(session.positions()));
            final int marketCount = positions().size();
            if (marketCount > surveyedMarketCount)
            {
                survey.close(); // Its streams are sized for the number of markets.
            }

            surveyedMarketCount = marketCount;
            survey.start(stale.keySet());
            surveyed = stale;
            surveyPollsLeft = SURVEY_POLLS_MIN;
            deadlineNs = clock.nanoTime() + SURVEY_TIMEOUT_NS;
        }
    }

    private void pollSurvey(final long nowNs)
    {
        surveyPollsLeft = Math.max(0, surveyPollsLeft - 1);
        if (survey.poll())
        {
            final boolean isLast = survey.isComplete() || (!isPositioned &&
                surveyed.keySet().stream().allMatch((market) -> survey.isOwnedElsewhere(market, sessions.get(0).serverIndex())));
            deadlineNs = isLast ? nowNs + (isPositioned ? GRACE_NS : 0) : nowNs + Math.max(GRACE_NS, deadlineNs - nowNs);
            surveyPollsLeft = isLast ? 0 : surveyPollsLeft;
        }

        if (0 == surveyPollsLeft && nowNs - deadlineNs >= 0)
        {
            isVerified = !survey.hasFailed();
            for (final RemoteFrames session : List.copyOf(sessions))
            {
                session.positions().forEach((market, position) -> routeMarket(market, position, session));
            }

            surveyed = null;
            isPositioned = true;
            deadlineNs = nowNs + SURVEY_PAUSE_NS;
        }
    }

    private void routeMarket(final String market, final ReadPosition position, final RemoteFrames session)
    {
        final ReadPosition before = surveyed.remove(market);
        final int current = session.serverIndex();
        final int best = survey.best(market, current);
        final ReadPosition end = survey.end(best, market);
        final boolean isShorter = end.txid() < position.txid() || (0 < end.position() && end.position() < position.position());
        if (null == before || best == current || isShorter)
        {
            return;
        }

        if (!isPositioned && context.isLiveOnly && !context.positions.containsKey(market) && !position.requiresFirstFrame())
        {
            move(market, end, session, sessionAt(best));
        }
        else if (before.txid() == position.txid() && survey.end(current, market).txid() <= position.txid())
        {
            // The current server has been read to its end first, because the other one may have deleted those frames.
            move(market, position, session, sessionAt(best));
        }
        else if (end.txid() > Math.max(position.txid(), survey.end(current, market).txid()))
        {
            isVerified = false;
        }
    }

    Map<String, ReadPosition> positions()
    {
        final Map<String, ReadPosition> positions = new TreeMap<>();
        sessions.forEach((session) -> positions.putAll(session.positions()));

        return positions;
    }

    boolean isAtHead()
    {
        return 0 == lagFrames();
    }

    long lagFrames()
    {
        boolean isKnown = isVerified || !isStale();
        long total = 0;
        for (int i = 0; i < sessions.size(); i++)
        {
            final long lag = sessions.get(i).lagFrames();
            isKnown &= BelayReader.UNKNOWN_LAG != lag;
            total += Math.max(0, lag);
        }

        return total > 0 || isKnown ? total : BelayReader.UNKNOWN_LAG;
    }

    boolean isStarted()
    {
        if (!isPositioned)
        {
            return sessions.get(0).isStarted() && null == surveyed && !isStale();
        }

        return sessions.stream().allMatch(RemoteFrames::isStarted);
    }

    /** Returns the name of the first node that is being read, or an empty string. */
    String nodeName()
    {
        String name = "";
        for (int i = 0; i < sessions.size() && name.isEmpty(); i++)
        {
            name = sessions.get(i).nodeName();
        }

        return name;
    }

    long reconnectCount()
    {
        long startCount = endedStartCount;
        for (int i = 0; i < sessions.size(); i++)
        {
            startCount += sessions.get(i).startCount();
        }

        return Math.max(0, startCount - 1);
    }
}
