package io.belay.coordination.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.AdminRequestType;
import io.aeron.cluster.codecs.AdminResponseCode;
import io.aeron.logbuffer.Header;
import io.belay.coordination.ReplicatedLog;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The group's log by way of Aeron Cluster: finds the leader from any member, and connects anew when it hears nothing. It has a
 * client of its own at the media driver, so that whoever shares that with it never waits for the group. Of one thread.
 * <p>
 * While nobody proposes anything it has no session, for the driver would look at its sockets as often as at those that carry
 * appends. From time to time it looks whether the group is there.
 */
public final class CoordinatorLog implements ReplicatedLog, AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    /** The other members name a leader that has just died, until they elect the next one. */
    private static final long OPEN_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int LONGER_MAX = 5;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    /** An election is no loss. */
    private static final long LOSS_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long REST_AFTER_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int TERM_BYTES = 1 << 16;
    private static final int ANSWER_STREAM_ID = 1203;
    private static final String ANY_PORT = ":0";
    private static final Pattern LOOPBACK = Pattern.compile("127\\..*|\\[(0:){7}1]");

    private final GroupMembers members;
    private final List<HostAddress> hosts;
    private final String aeronDirectory;
    private final String answers;
    private final Listener listener;
    private final NanoClock clock = SystemNanoClock.INSTANCE;
    private AeronStreams driver;
    private AeronCluster.AsyncConnect opening;
    private AeronCluster session;
    private AnswerHandler handler;
    private GroupMembers.Member leader;
    private int tryCount;
    private boolean isAnyPort;
    private boolean isResting;
    private long neededNs = clock.nanoTime();
    private long retryNs = clock.nanoTime();
    private long keepAliveNs;
    /** Since when commands are sent and nothing is answered, and when the last one was. */
    private long askingNs;
    private long askedNs;
    private boolean isAsking;
    private boolean isSnapshotAsked;
    private long snapshotAskedNs;
    private boolean hasBegunSnapshot;
    private long reachedNs = clock.nanoTime();
    private NoCoordinatorException loss;

    /** Hears, on the thread that polls, when the group is lost for some seconds, and when it is there again. */
    public interface Listener
    {
        /** Does not want to know. */
        Listener NONE = new Listener()
        {
            @Override
            public void onLost(final NoCoordinatorException loss)
            {
                // The caller sees it.
            }

            @Override
            public void onFound(final NoCoordinatorException loss)
            {
                // The same.
            }
        };

        /**
         * @param loss with the reason.
         */
        void onLost(NoCoordinatorException loss);

        /**
         * @param loss that is over.
         */
        void onFound(NoCoordinatorException loss);
    }

    /**
     * Hears the members' answers at any port, which a firewall may not let in.
     *
     * @param members        of the group.
     * @param aeronDirectory of the media driver to use.
     * @param listener       hears when the group is lost.
     */
    public CoordinatorLog(final GroupMembers members, final String aeronDirectory, final Listener listener)
    {
        this(members, aeronDirectory, ANY_PORT, listener);
    }

    /**
     * @param members        of the group.
     * @param aeronDirectory of the media driver to use.
     * @param answers        host and port where this process hears the members, which may be in use by other streams of that
     *                       driver; without the host, the address by which they see this machine. When nothing comes there, it
     *                       tries any port.
     * @param listener       hears when the group is lost.
     */
    public CoordinatorLog(
        final GroupMembers members, final String aeronDirectory, final String answers, final Listener listener)
    {
        this.members = members;
        hosts = members.all().stream().map((member) -> new HostAddress(member.endpoint(0))).toList();
        this.aeronDirectory = aeronDirectory;
        this.answers = answers;
        this.listener = listener;
    }

    @Override
    public boolean propose(final DirectBuffer buffer, final int offset, final int length)
    {
        need();
        if (null == session || session.offer(buffer, offset, length) <= 0)
        {
            return false;
        }

        final long nowNs = clock.nanoTime();
        if (!isAsking || nowNs - askedNs > PAUSE_NS) // Not every command is answered.
        {
            isAsking = true;
            askingNs = nowNs;
        }

        askedNs = nowNs;

        return true;
    }

    /** Whoever will propose something, and cannot wait for a session then, says so all the time. */
    void need()
    {
        neededNs = clock.nanoTime();
        if (isResting)
        {
            wake(neededNs);
        }
    }

    private void wake(final long nowNs)
    {
        isResting = false;
        retryNs = nowNs;
        reachedNs = nowNs;
    }

    private void rest(final long nowNs)
    {
        leave();
        isResting = true;
        retryNs = nowNs + REST_NS;
    }

    @Override
    public int poll(final AnswerHandler answerHandler)
    {
        handler = answerHandler;
        final long nowNs = clock.nanoTime();
        try
        {
            return null != session ? follow(nowNs) : null != opening ? open() : begin(nowNs);
        }
        catch (final RuntimeException ex) // Of many kinds, by a client that has lost its driver, the group, or its way.
        {
            leave();
            retryNs = clock.nanoTime() + RETRY_NS;
            if (null == loss && retryNs - reachedNs > LOSS_NS)
            {
                leader = null;
                loss = new NoCoordinatorException(members, ex);
                listener.onLost(loss);
            }

            return 0;
        }
    }

    /**
     * @return the member that led the group when it was last asked, or null; also when it is none of those that are known.
     */
    public GroupMembers.Member leader()
    {
        return leader;
    }

    /** Whether a leader has answered, and is still there as far as is known. */
    boolean isOpen()
    {
        return null != session;
    }

    /** Asks one member with this client, which must live. */
    StateQuestion ask(final GroupMembers.Member member) throws IOException
    {
        final String host = hosts.get(member.id()).endpoint();

        return new StateQuestion(member, host.substring(0, host.lastIndexOf(':') + 1) + member.archivePort(),
            members.all().size(), driver, answers);
    }

    /**
     * What the leader says of it comes back to {@link #hasBegunSnapshot}. One that leads no more says nothing: so it is asked
     * again after a while.
     */
    void requestSnapshot()
    {
        need();
        if (null != session && (!isSnapshotAsked || neededNs - snapshotAskedNs > TIMEOUT_NS))
        {
            isSnapshotAsked = session.sendAdminRequestToTakeASnapshot(1);
            snapshotAskedNs = neededNs;
        }
    }

    boolean hasBegunSnapshot()
    {
        return hasBegunSnapshot;
    }

    private int begin(final long nowNs)
    {
        if (nowNs - retryNs < 0)
        {
            return null == driver ? 0 : driver.aeron().conductorAgentInvoker().invoke(); // Else the driver gives it up.
        }

        if (isResting)
        {
            wake(nowNs);
        }

        if (null == driver || !driver.isDriverAlive())
        {
            CloseHelper.quietClose(driver);
            driver = null;
            driver = AeronStreams.connect(
                new Aeron.Context().aeronDirectoryName(aeronDirectory).clientName("belay-group").useConductorAgentInvoker(true),
                (error) -> {}, (cause) -> {}, (waitedNs) -> waitedNs < RETRY_NS);
        }

        final List<GroupMembers.Member> asked = some();
        isAnyPort ^= tryCount > 0 && 0 == tryCount % (members.all().size() + 1);
        tryCount++;
        final List<String> endpoints = endpoints(asked);
        opening = AeronCluster.asyncConnect(new AeronCluster.Context()
            .aeron(driver.aeron())
            .ownsAeronClient(false)
            .clientName("belay-group")
            .ingressChannel("aeron:udp?term-length=" + TERM_BYTES)
            .ingressEndpoints(String.join(",", endpoints))
            .egressChannel(Channels.udp(answerEndpoint(endpoints)))
            .egressStreamId(ANSWER_STREAM_ID)
            .messageTimeoutNs(openTimeoutNs())
            .newLeaderTimeoutNs(TIMEOUT_NS)
            .errorHandler((error) -> {})
            .egressListener(new Answers()));

        return 1;
    }

    /** On a crowded machine it may take longer: so each round of tries gets more time. */
    private long openTimeoutNs()
    {
        return OPEN_TIMEOUT_NS << Math.min(tryCount / (members.all().size() + 1), LONGER_MAX);
    }

    /**
     * The first member that answers tells who leads. One that has lost the others answers too, and tells nothing: so after a try
     * with all of them each is left out in turn.
     */
    private List<GroupMembers.Member> some()
    {
        final List<GroupMembers.Member> some = new ArrayList<>(members.all());
        final int omitted = tryCount % (some.size() + 1) - 1;
        if (omitted >= 0 && some.size() > 1)
        {
            some.remove(omitted);
        }

        return some;
    }

    /** In numbers: the media driver would wait for the name service, and serve nobody meanwhile. */
    private List<String> endpoints(final List<GroupMembers.Member> some)
    {
        final List<String> endpoints = new ArrayList<>();
        TransportException unknown = null;
        for (final GroupMembers.Member member : some)
        {
            try
            {
                endpoints.add(member.id() + "=" + hosts.get(member.id()).endpoint());
            }
            catch (final TransportException ex)
            {
                unknown = ex;
            }
        }

        if (endpoints.isEmpty())
        {
            throw unknown;
        }

        return endpoints;
    }

    private String answerEndpoint(final List<String> endpoints)
    {
        final String place = isAnyPort ? ANY_PORT : answers;

        return place.startsWith(":") ? ownHost(endpoints) + place : place;
    }

    /** By which address of this machine the members can answer: the one from which the system would send to them. */
    private static String ownHost(final List<String> endpoints)
    {
        String own = "127.0.0.1";
        for (final String endpoint : endpoints)
        {
            try
            {
                own = LOOPBACK.matcher(own).matches() ?
                    HostAddress.ownTowards(endpoint.substring(endpoint.indexOf('=') + 1)) : own;
            }
            catch (final IOException ignore)
            {
                // No way to this one now.
            }
        }

        return own.replaceFirst("%[^]]*", "");
    }

    private int open()
    {
        final int step = opening.step();
        session = opening.poll();
        if (null == session)
        {
            return step == opening.step() ? 0 : 1; // There are many, and little time: whoever polls must not rest after each.
        }

        opening = null;
        tryCount = 0;
        isAsking = false;
        isSnapshotAsked = false;
        if (null != loss)
        {
            listener.onFound(loss);
            loss = null;
        }

        return 1;
    }

    private int follow(final long nowNs)
    {
        driver.aeron().conductorAgentInvoker().invoke();
        final int work = session.pollEgress();
        final int leaderId = session.leaderMemberId();
        leader = leaderId < members.all().size() ? members.all().get(leaderId) : null;
        reachedNs = session.ingressPublication().isConnected() ? nowNs : reachedNs;
        if (session.isClosed() || nowNs - reachedNs > TIMEOUT_NS || (isAsking && askedNs - askingNs > TIMEOUT_NS))
        {
            leave();
            retryNs = nowNs;
        }
        else if (nowNs - neededNs > REST_AFTER_NS)
        {
            rest(nowNs);
        }
        else if (nowNs - keepAliveNs > 0)
        {
            session.sendKeepAlive();
            keepAliveNs = nowNs + KEEP_ALIVE_NS;
        }

        return work;
    }

    private final class Answers implements EgressListener
    {
        @Override
        public void onMessage(
            final long clusterSessionId,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header)
        {
            isAsking = false;
            handler.onAnswer(buffer, offset, length);
        }

        /** The leader refuses while it writes one. */
        @Override
        public void onAdminResponse(
            final long clusterSessionId,
            final long correlationId,
            final AdminRequestType requestType,
            final AdminResponseCode responseCode,
            final String message,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength)
        {
            hasBegunSnapshot |= AdminResponseCode.OK == responseCode;
            isSnapshotAsked = false;
        }
    }

    private void leave()
    {
        CloseHelper.quietCloseAll(session, opening);
        session = null;
        opening = null;
    }

    @Override
    public void close()
    {
        leave();
        CloseHelper.quietClose(driver);
        driver = null;
        retryNs = clock.nanoTime() + TimeUnit.DAYS.toNanos(1);
    }
}
