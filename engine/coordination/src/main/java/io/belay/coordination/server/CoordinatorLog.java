package io.belay.coordination.server;

import static io.aeron.CommonContext.ENDPOINT_PARAM_NAME;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.AdminRequestType;
import io.aeron.cluster.codecs.AdminResponseCode;
import io.aeron.logbuffer.Header;
import io.belay.coordination.ReplicatedLog;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.AeronStreams;
import io.belay.transport.Channels;
import io.belay.transport.HostAddress;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.QuickSetup;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The Aeron Cluster client through which commands are proposed to the coordinators. It finds the leader through any coordinator,
 * and reconnects if responses stop. It uses its own Aeron client, so that other users of the media driver never wait for the
 * coordinators. Not thread-safe.
 * <p>
 * The session is closed while nothing is being proposed, because the driver would poll the session's sockets as often as those
 * that carry appends. An idle client reconnects periodically to check that the coordinators are reachable.
 */
public final class CoordinatorLog implements ReplicatedLog, AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long REQUEST_GAP_NS = TimeUnit.SECONDS.toNanos(1);
    /** Short, because followers redirect clients to a failed leader until they have elected a new one. */
    private static final long OPEN_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int TIMEOUT_DOUBLINGS_MAX = 5;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The time in which the coordinators normally notice that their leader has failed, and elect another. */
    private static final long ELECTION_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    /** How long the leader must be unreachable before the listener is notified. Longer than an election. */
    private static final long UNREACHABLE_AFTER_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long IDLE_AFTER_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long IDLE_PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int TERM_BYTES = 1 << 16;
    private static final int RESPONSE_LIMIT = 256;
    private static final int RESPONSE_STREAM_ID = 1203;
    private static final String ANY_PORT = ":0";
    private static final Pattern LOOPBACK = Pattern.compile("127\\..*|\\[(0:){7}1]");

    private final GroupMembers members;
    private final List<HostAddress> hosts;
    private final String aeronDirectory;
    private final String configuredResponseEndpoint;
    private final Listener listener;
    private final NanoClock clock = SystemNanoClock.INSTANCE;
    /** The connections of the current attempt, one for each response endpoint. The first to complete becomes the session. */
    private final List<AeronCluster.AsyncConnect> connects = new ArrayList<>();
    private AeronStreams driver;
    private AeronCluster session;
    private CoordinatorResponseHandler handler;
    private GroupMembers.Member leader;
    private int attemptCount;
    /** Whether the last session used an ephemeral port. */
    private boolean isAnyPort;
    private volatile boolean repeatsConnects;
    private int repeatCount;
    private long connectNs;
    private boolean isIdle;
    private long neededNs = clock.nanoTime();
    private long retryNs = clock.nanoTime();
    private long keepAliveNs;
    /** The send time of the first command since the last response. The next field is the send time of the latest command. */
    private long firstUnansweredNs;
    private long lastSentNs;
    private boolean isAwaitingResponse;
    private boolean isSnapshotRequested;
    private long snapshotRequestedNs;
    private boolean hasBegunSnapshot;
    private long reachedNs = clock.nanoTime();
    private NoCoordinatorException failure;

    /**
     * Notified, on the polling thread, when no leader has been reachable for several seconds, and when one is reachable again.
     */
    public interface Listener
    {
        /** A listener that ignores both events. */
        Listener NONE = new Listener()
        {
            @Override
            public void onUnreachable(final NoCoordinatorException failure)
            {
                // The caller detects the failure by its own timeout.
            }

            @Override
            public void onReachable(final NoCoordinatorException failure)
            {
                // No action needed.
            }
        };

        /**
         * Called once when no leader has been reachable for several seconds.
         *
         * @param failure describes the failure and its cause.
         */
        void onUnreachable(NoCoordinatorException failure);

        /**
         * Called when a leader is reachable again.
         *
         * @param failure the exception that was passed to {@link #onUnreachable}.
         */
        void onReachable(NoCoordinatorException failure);
    }

    /**
     * Creates a client that receives responses on an ephemeral port, which a firewall may block.
     *
     * @param members        all coordinators.
     * @param aeronDirectory the directory of the media driver to use.
     * @param listener       notified when the coordinators become unreachable.
     */
    public CoordinatorLog(final GroupMembers members, final String aeronDirectory, final Listener listener)
    {
        this(members, aeronDirectory, ANY_PORT, listener);
    }

    /**
     * Creates a client that receives responses on a given port.
     *
     * @param members                    all coordinators.
     * @param aeronDirectory             the directory of the media driver to use.
     * @param configuredResponseEndpoint the response endpoint, which other streams of the driver may share. It is
     *                                   {@code host:port}, or {@code :port} for the local address that routes to the
     *                                   coordinators. If no response arrives there, the client also tries an ephemeral port.
     * @param listener                   notified when the coordinators become unreachable.
     */
    public CoordinatorLog(
        final GroupMembers members, final String aeronDirectory, final String configuredResponseEndpoint, final Listener listener)
    {
        this.members = members;
        hosts = members.all().stream().map((member) -> new HostAddress(member.endpoint(0))).toList();
        this.aeronDirectory = aeronDirectory;
        this.configuredResponseEndpoint = configuredResponseEndpoint;
        this.listener = listener;
    }

    /**
     * Makes this client repeat a connection request every 100 ms for as long as an election takes, without waiting for the
     * earlier ones to time out. A request that arrives during an election is never answered. Thread-safe.
     * <p>
     * A surplus request that the leader has accepted leaves a session there until that times out. The periodic check of an idle
     * client therefore does not repeat.
     */
    public void repeatConnects()
    {
        repeatsConnects = true;
    }

    @Override
    public boolean propose(final DirectBuffer buffer, final int offset, final int length)
    {
        keepConnected();
        if (null == session || session.offer(buffer, offset, length) <= 0)
        {
            return false;
        }

        final long nowNs = clock.nanoTime();
        if (!isAwaitingResponse || nowNs - lastSentNs > REQUEST_GAP_NS) // Some commands have no response.
        {
            isAwaitingResponse = true;
            firstUnansweredNs = nowNs;
        }

        lastSentNs = nowNs;

        return true;
    }

    /** Records that a command without a response has been applied, so that a series of them does not end the session. */
    void onCommandApplied()
    {
        isAwaitingResponse = false;
    }

    /** Keeps the session open, or opens it. Callers that must be able to propose without delay call this in every duty cycle. */
    void keepConnected()
    {
        neededNs = clock.nanoTime();
        if (isIdle)
        {
            exitIdle(neededNs);
        }
    }

    boolean wasNeededSince(final long timeNs)
    {
        return neededNs - timeNs > 0;
    }

    private void exitIdle(final long nowNs)
    {
        isIdle = false;
        retryNs = nowNs;
        reachedNs = nowNs;
    }

    private void enterIdle(final long nowNs)
    {
        closeSession();
        isIdle = true;
        retryNs = nowNs + IDLE_PROBE_INTERVAL_NS;
    }

    @Override
    public int poll(final CoordinatorResponseHandler responseHandler)
    {
        handler = responseHandler;
        final long nowNs = clock.nanoTime();
        try
        {
            return null != session ? pollSession(nowNs) : connects.isEmpty() ? startConnect(nowNs) : pollConnects(nowNs);
        }
        catch (final RuntimeException ex) // Various exceptions signal the loss of the driver, the coordinators or the route.
        {
            closeSession();
            retryNs = clock.nanoTime() + RETRY_NS;
            if (null == failure && retryNs - reachedNs > UNREACHABLE_AFTER_NS)
            {
                leader = null;
                failure = new NoCoordinatorException(members, ex);
                listener.onUnreachable(failure);
            }

            return 0;
        }
    }

    /**
     * Returns the last known leader, or null if there is none or its id is not in the configured list.
     */
    public GroupMembers.Member leader()
    {
        return leader;
    }

    /** Returns whether a session with a leader is open. */
    boolean isOpen()
    {
        return null != session;
    }

    /** Opens a status poller for one coordinator. It uses this object's Aeron client, which must be connected. */
    CoordinatorStatusPoller openStatusPoller(final GroupMembers.Member member) throws IOException
    {
        final String host = hosts.get(member.id()).endpoint();

        return new CoordinatorStatusPoller(member, host.substring(0, host.lastIndexOf(':') + 1) + member.archivePort(),
            members.all().size(), driver, configuredResponseEndpoint);
    }

    /**
     * Asks the leader to take a Raft snapshot; {@link #hasBegunSnapshot} returns the result. A deposed leader does not respond,
     * so a later call repeats the request after a timeout.
     */
    void requestSnapshot()
    {
        keepConnected();
        if (null != session && (!isSnapshotRequested || neededNs - snapshotRequestedNs > TIMEOUT_NS))
        {
            isSnapshotRequested = session.sendAdminRequestToTakeASnapshot(1);
            snapshotRequestedNs = neededNs;
        }
    }

    boolean hasBegunSnapshot()
    {
        return hasBegunSnapshot;
    }

    private int startConnect(final long nowNs)
    {
        if (nowNs - retryNs < 0)
        {
            return null == driver ? 0 : driver.aeron().conductorAgentInvoker().invoke(); // Avoids a client timeout.
        }

        if (isIdle)
        {
            exitIdle(nowNs);
        }

        if (null == driver || !driver.isDriverAlive())
        {
            CloseHelper.quietClose(driver);
            driver = null;
            driver = AeronStreams.connect(
                new Aeron.Context().aeronDirectoryName(aeronDirectory).clientName("belay-group").useConductorAgentInvoker(true),
                Loggers.debugHandler(CoordinatorLog.class), Loggers.debugHandler(CoordinatorLog.class)::onError,
                    (waitedNs) -> waitedNs < RETRY_NS);
        }

        final List<GroupMembers.Member> contacted = membersToContact(attemptCount);
        repeatCount = 0;
        final boolean triesAnyPort = isAnyPort || attemptCount > members.all().size();
        attemptCount++;
        final List<String> endpoints = endpoints(contacted);
        // Every attempt includes the configured port, because a firewall may admit no other.
        connects.add(connect(endpoints, configuredResponseEndpoint));
        if (triesAnyPort && !ANY_PORT.equals(configuredResponseEndpoint))
        {
            connects.add(connect(endpoints, ANY_PORT));
        }

        return 1;
    }

    private AeronCluster.AsyncConnect connect(final List<String> endpoints, final String responseAddress)
    {
        connectNs = clock.nanoTime();
        final String responseHost = responseAddress.startsWith(":") ? localHost(endpoints) : "";

        return AeronCluster.asyncConnect(new AeronCluster.Context()
            .aeron(driver.aeron())
            .ownsAeronClient(false)
            .clientName("belay-group")
            .ingressChannel(QuickSetup.mark("aeron:udp?term-length=" + TERM_BYTES + "|mtu=" + DatagramSize.ANY_PATH_BYTES))
            .ingressEndpoints(String.join(",", endpoints))
            .egressChannel(Channels.udp(responseHost + responseAddress))
            .egressStreamId(RESPONSE_STREAM_ID)
            .messageTimeoutNs(openTimeoutNs())
            .newLeaderTimeoutNs(TIMEOUT_NS)
            .errorHandler(Loggers.debugHandler(CoordinatorLog.class))
            .egressListener(new EgressAdapter()));
    }

    /** Returns the connect timeout, which doubles with each round of attempts to allow for an overloaded machine. */
    private long openTimeoutNs()
    {
        return OPEN_TIMEOUT_NS << Math.min(attemptCount / (members.all().size() + 1), TIMEOUT_DOUBLINGS_MAX);
    }

    /**
     * Returns the coordinators to contact in the next attempt. The first one to accept the connection must name the leader, but a
     * coordinator that is partitioned from the others accepts it and never does. After an attempt with all coordinators, each is
     * therefore omitted in turn.
     */
    private List<GroupMembers.Member> membersToContact(final int attempt)
    {
        final List<GroupMembers.Member> membersToContact = new ArrayList<>(members.all());
        final int omitted = attempt % (membersToContact.size() + 1) - 1;
        if (omitted >= 0 && membersToContact.size() > 1)
        {
            membersToContact.remove(omitted);
        }

        return membersToContact;
    }

    /** Returns the ingress endpoints as IP addresses, because the media driver would block all its clients on a DNS lookup. */
    private List<String> endpoints(final List<GroupMembers.Member> membersToContact)
    {
        final List<String> endpoints = new ArrayList<>();
        TransportException unknown = null;
        for (final GroupMembers.Member member : membersToContact)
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

    /** Returns the local address to which the coordinators can respond: the source address of the route to them. */
    private static String localHost(final List<String> endpoints)
    {
        String localAddress = "127.0.0.1";
        for (final String endpoint : endpoints)
        {
            try
            {
                localAddress = LOOPBACK.matcher(localAddress).matches() ?
                    HostAddress.localAddressFor(endpoint.substring(endpoint.indexOf('=') + 1)) : localAddress;
            }
            catch (final IOException ignore)
            {
                // There is currently no route to this coordinator.
            }
        }

        return localAddress.replaceFirst("%[^]]*", "");
    }

    private int pollConnects(final long nowNs)
    {
        if (repeatsConnects && nowNs - connectNs > RETRY_NS && nowNs - reachedNs < ELECTION_NS &&
            nowNs - neededNs < IDLE_AFTER_NS)
        {
            connects.add(connect(endpoints(membersToContact(attemptCount + repeatCount++)), configuredResponseEndpoint));
        }

        int work = 0;
        for (int i = 0; i < connects.size(); i++)
        {
            final AeronCluster.AsyncConnect connect = connects.get(i);
            final int step = connect.step();
            try
            {
                session = connect.poll();
            }
            catch (final RuntimeException ex)
            {
                if (1 == connects.size())
                {
                    throw ex;
                }

                CloseHelper.quietClose(connects.remove(i));
                return 1;
            }

            if (null != session)
            {
                connects.remove(i);
                onConnected();
                return 1;
            }

            work += step == connect.step() ? 0 : 1; // Each step counts as work, or idling would exceed the connect timeout.
        }

        return work;
    }

    private void onConnected()
    {
        closeConnects();
        isAnyPort = ChannelUri.parse(session.egressSubscription().channel()).get(ENDPOINT_PARAM_NAME).endsWith(ANY_PORT);
        attemptCount = 0;
        isAwaitingResponse = false;
        isSnapshotRequested = false;
        if (null != failure)
        {
            listener.onReachable(failure);
            failure = null;
        }
    }

    private int pollSession(final long nowNs)
    {
        driver.aeron().conductorAgentInvoker().invoke();
        final int work = pollResponses();
        final int leaderId = session.leaderMemberId();
        leader = leaderId < members.all().size() ? members.all().get(leaderId) : null;
        reachedNs = session.ingressPublication().isConnected() ? nowNs : reachedNs;
        if (session.isClosed() || nowNs - reachedNs > TIMEOUT_NS ||
            (isAwaitingResponse && lastSentNs - firstUnansweredNs > TIMEOUT_NS))
        {
            closeSession();
            retryNs = nowNs;
        }
        else if (nowNs - neededNs > IDLE_AFTER_NS)
        {
            enterIdle(nowNs);
        }
        else if (nowNs - keepAliveNs > 0)
        {
            session.sendKeepAlive();
            keepAliveNs = nowNs + KEEP_ALIVE_NS;
        }

        return work;
    }

    /** Aeron delivers only ten responses per poll, and the caller's duty cycle may visit every market. */
    private int pollResponses()
    {
        int total = 0;
        int count;
        do
        {
            count = session.pollEgress();
            total += count;
        }
        while (count > 0 && total < RESPONSE_LIMIT && !session.isClosed());

        return total;
    }

    private final class EgressAdapter implements EgressListener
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
            isAwaitingResponse = false;
            handler.onResponse(buffer, offset, length);
        }

        /** The leader rejects a snapshot request while it is taking a snapshot. */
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
            isSnapshotRequested = false;
        }
    }

    private void closeSession()
    {
        CloseHelper.quietClose(session);
        session = null;
        closeConnects();
    }

    private void closeConnects()
    {
        CloseHelper.quietCloseAll(connects);
        connects.clear();
    }

    @Override
    public void close()
    {
        closeSession();
        CloseHelper.quietClose(driver);
        driver = null;
        retryNs = clock.nanoTime() + TimeUnit.DAYS.toNanos(1);
    }
}
