package io.belay.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.client.Market;
import io.belay.client.log.LogAppender;
import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RoleCode;
import io.belay.sbe.runner.RunnerAnswerDecoder;
import io.belay.sbe.runner.RunnerCloseEncoder;
import io.belay.sbe.runner.RunnerHelloEncoder;
import io.belay.sbe.runner.RunnerMessageDecoder;
import io.belay.sbe.runner.RunnerOpenEncoder;
import io.belay.sbe.runner.RunnerOrderedReplyDecoder;
import io.belay.sbe.runner.RunnerReplyDecoder;
import io.belay.sbe.runner.RunnerSessionHelloEncoder;
import io.belay.sbe.runner.RunnerSessionOpenEncoder;
import io.belay.sbe.runner.RunnerSessionStatusDecoder;
import io.belay.sbe.runner.RunnerStatusDecoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.transport.MessageHandler;
import io.belay.transport.RetryTimer;
import io.belay.transport.ServerConnection;
import io.belay.transport.internal.SenderNames;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The duty cycle of a gateway: it finds the primary, opens a session through the log, appends commands, and receives their
 * replies. It does not use Aeron or the system clocks and never sleeps, so the simulator runs it unchanged. Not thread-safe.
 */
final class GatewayCycle
{
    private static final int MESSAGES_MAX = 256;
    /** A longer time between two polls is the application's pause, and does not count towards the timeout. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SEARCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Gateway.Context config;
    private final long instance;
    private final LogAppender log;
    private final ReplyHandler handler;
    private final CommandWindow commands;
    private final QueryWindow queries = new QueryWindow();
    private final MessageReceiver messages;
    private final List<Connection> connections = new ArrayList<>();
    private final long timeoutNs;
    private final byte[] name;
    private final RetryTimer openRetry = new RetryTimer();
    private final LogAppender.Listener onOpenOutcome = (sequence, txid, w) -> onOpenOutcome(txid);
    private final Reply reply = new Reply();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunnerHelloEncoder hello = new RunnerHelloEncoder();
    private final RunnerStatusDecoder status = new RunnerStatusDecoder();
    private final RunnerReplyDecoder replyDecoder = new RunnerReplyDecoder();
    private final RunnerSessionHelloEncoder sessionHello = new RunnerSessionHelloEncoder();
    private final RunnerSessionStatusDecoder sessionStatus = new RunnerSessionStatusDecoder();
    private final RunnerOrderedReplyDecoder orderedReply = new RunnerOrderedReplyDecoder();
    private final RunnerMessageDecoder messageDecoder = new RunnerMessageDecoder();
    private final RunnerAnswerDecoder answer = new RunnerAnswerDecoder();
    private final ExpandableArrayBuffer envelope = new ExpandableArrayBuffer();
    private final UnsafeBuffer nested = new UnsafeBuffer(new byte[0]);
    /** The nodes' addresses for remote appends, as the replicas have reported them. A connecting client reads them too. */
    private final ReportedNodes reportedNodes = new ReportedNodes();
    /** The newest status of a primary. */
    private long epoch;
    private long term;
    private long statusTxid;
    private long statusReceived;
    private long statusNs;
    /** The format of the session or the log, or 0 if the primary is of version 0.3. */
    private int format;
    private Connection primaryConnection;
    private String primaryNode;
    private Role otherRole;
    /** Until when a replica counts as having no space for this gateway. */
    private long refusedUntilNs;
    /** The lowest txid at which a request to open the session is known to be durable. */
    private long openTxid = Long.MAX_VALUE;
    /** The txid at which the session was opened, or 0 until then. */
    private long session;
    /** The newest epoch in which something of this session is known to have been committed. */
    private long committedEpoch;
    /** Whether the session uses the frames of format 2. */
    private boolean isAuthenticated;
    private int secretHash;
    /** The last message to deliver before a closed session ends. */
    private long finalMessage = Long.MAX_VALUE;
    private long closeSequence = Market.TRY_LATER;
    private StateMachineException failure;
    private long nowNs;
    private long progressNs;
    private int replyCount;

    /**
     * The streams to the replicas on this machine, or to one on another machine.
     *
     * @param streamId the id of the stream of replies.
     */
    record Streams(ServerConnection connection, int streamId)
    {
    }

    private final class Connection implements MessageHandler
    {
        private final Streams streams;
        private final long id;
        private final byte[] endpoint;
        private final RetryTimer timer = new RetryTimer();
        /** The run of the replica that has responded last, and that which has last responded as the primary. */
        private long replica;
        private long primary;
        private boolean isDuplicate;
        private long primaryNs;

        Connection(final Streams streams, final long id)
        {
            this.streams = streams;
            this.id = id;
            endpoint = streams.connection.replyEndpoint().getBytes(UTF_8);
        }

        void sendHello()
        {
            if (timer.isDue(nowNs))
            {
                hello.wrapAndApplyHeader(out, 0, headerEncoder).connection(id).instance(instance).answered(commands.answered())
                    .streamId(streams.streamId).wantsReplies(isDuplicate ? Flag.F : Flag.T)
                    .putEndpoint(endpoint, 0, endpoint.length).putName(name, 0, name.length);
                if (offerHello())
                {
                    timer.onSent(nowNs);
                }
                else
                {
                    timer.dueAt(nowNs + SEARCH_INTERVAL_NS);
                }
            }
        }

        /** A replica of version 0.3 ignores the first message. None can be running once a session has format 2. */
        private boolean offerHello()
        {
            final boolean isUpgraded = isOpened() && isAuthenticated;
            sessionHello.wrapAndApplyHeader(envelope, 0, headerEncoder)
                .lastMessage(isUpgraded ? messages.last() : GatewayConnection.NO_MESSAGES).putHello(out, 0, hello.limit());

            return streams.connection.requests().offer(envelope, 0, sessionHello.limit()) &&
                (isUpgraded || streams.connection.requests().offer(out, 0, hello.limit()));
        }

        @Override
        public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
        {
            switch (null == failure ? RunnerMessages.templateOf(buffer, offset, length) : 0)
            {
                case RunnerReplyDecoder.TEMPLATE_ID -> onReply(replyDecoder.wrapAndApplyHeader(buffer, offset, header));
                case RunnerOrderedReplyDecoder.TEMPLATE_ID -> onReply(orderedReply.wrapAndApplyHeader(buffer, offset, header));
                case RunnerMessageDecoder.TEMPLATE_ID -> deliver(messageDecoder.wrapAndApplyHeader(buffer, offset, header));
                case RunnerAnswerDecoder.TEMPLATE_ID -> onAnswer(answer.wrapAndApplyHeader(buffer, offset, header));
                case RunnerStatusDecoder.TEMPLATE_ID -> onStatus(this, status.wrapAndApplyHeader(buffer, offset, header), null);
                case RunnerSessionStatusDecoder.TEMPLATE_ID ->
                {
                    if (0 == sessionStatus.wrapAndApplyHeader(buffer, offset, header).statusLength())
                    {
                        refusedUntilNs = nowNs + PAUSE_NS;
                        return true;
                    }

                    sessionStatus.wrapStatus(nested);
                    if (RunnerStatusDecoder.TEMPLATE_ID == RunnerMessages.templateOf(nested))
                    {
                        onStatus(this, status.wrapAndApplyHeader(nested, 0, header), sessionStatus);
                    }
                }
                default ->
                {
                    // The message is malformed, or the gateway has ended.
                }
            }

            return true;
        }
    }

    /**
     * @param streams  the first element is preferred for a replica that is reached in two ways.
     * @param instance a random positive number, which identifies this run of the gateway.
     */
    GatewayCycle(
        final Gateway.Context config,
        final List<Streams> streams,
        final LogAppender log,
        final ReplyHandler handler,
        final long instance,
        final long startNs)
    {
        this.config = config;
        this.instance = instance;
        this.log = log;
        this.handler = handler;
        commands = new CommandWindow(log);
        messages = new MessageReceiver(config.messageHandler, log);
        streams.forEach(this::add);
        timeoutNs = config.timeout.toNanos();
        name = config.name.getBytes(UTF_8);
        nowNs = startNs;
        progressNs = startNs;
        refusedUntilNs = startNs;
    }

    /**
     * Names the client secret that may use the session if a node of version 0.3 opens it. Later versions overwrite this with the
     * secret that they have authenticated. Only a node sets the principal.
     */
    void setSecretName(final String secretName)
    {
        secretHash = secretName.isEmpty() ? 0 : SenderNames.hashOf(secretName);
    }

    /** Adds the streams to a replica. */
    void add(final Streams streams)
    {
        connections.add(new Connection(streams, instance + connections.size()));
    }

    /** Returns whether the session has been opened, although it may have ended since. */
    boolean isOpened()
    {
        return 0 != session;
    }

    /** Returns why the gateway has ended, or null. */
    StateMachineException failure()
    {
        return failure;
    }

    /** Returns the node of the newest known primary, or null. */
    String primaryNode()
    {
        return primaryNode;
    }

    Map<String, String> nodeAddresses()
    {
        return reportedNodes.addresses();
    }

    CommandWindow commands()
    {
        return commands;
    }

    /** Returns the command's sequence, or {@link Market#TRY_LATER}. */
    long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        requireUsable();

        return commands.offer(buffer, offset, length);
    }

    /** Returns the query's number, or {@link Market#TRY_LATER}. */
    long query(final DirectBuffer buffer, final int offset, final int length)
    {
        requireUsable();

        return queries.offer(buffer, offset, length);
    }

    private void requireUsable()
    {
        if (null != failure)
        {
            throw new StateMachineException(failure.code(), failure.getMessage(), failure);
        }
    }

    /** Returns the number of commands and queries that have no result. */
    int inFlight()
    {
        return commands.size() + queries.size();
    }

    /** Runs one duty cycle, and returns the number of replies, answers and messages that it has delivered. */
    int poll(final long timeNs)
    {
        progressNs = 0 == inFlight() ? timeNs : timeNs - nowNs > PAUSE_NS ? progressNs + (timeNs - nowNs) : progressNs;
        nowNs = timeNs;
        replyCount = 0;
        if (null == failure)
        {
            if (isOpened())
            {
                commands.resendIfIgnored(statusReceived, Long.MAX_VALUE == finalMessage ? statusTxid : 0);
                commands.poll(nowNs);
                messages.confirmIfDue(session, nowNs);
            }
            else
            {
                log.poll(onOpenOutcome);
            }

            for (int i = 0; i < connections.size(); i++)
            {
                final Connection connection = connections.get(i);
                connection.streams.connection.replies().poll(connection, MESSAGES_MAX);
                connection.sendHello();
            }

            queries.poll(nowNs);
            sendOpen();
            log.flush();
        }

        if (null == failure && nowNs - progressNs >= timeoutNs)
        {
            end(new StateMachineException(StateMachineException.Code.TIMEOUT, "no reply from market '" + config.market +
                "' for " + config.timeout.toMillis() + " ms: " + describeWait()));
        }

        while (null != failure && !commands.isEmpty())
        {
            replyCount++;
            handler.onReply(reply.empty(Reply.Code.UNKNOWN, commands.removeOldest()));
        }

        for (int left = null != failure || 0 == format ? queries.size() : 0; left > 0; left--)
        {
            replyCount++;
            config.answerHandler.onReply(reply.failedQuery(queries.removeOldest(),
                null != failure ? failure.getMessage() : "the primary has no queries: upgrade its belay-runner to version 0.4"));
        }

        return replyCount;
    }

    private void sendOpen()
    {
        if (!isOpened() && null == failure && null != primaryNode && openRetry.isDue(nowNs) && log.open())
        {
            if (!isAuthenticated && config.usesSessionFeatures())
            {
                end(new StateMachineException(StateMachineException.Code.VERSION, "the log of market '" + config.market +
                    "' has the format of version 0.3, without messages or session timeouts. Upgrade belay-runner at all " +
                    "replicas, and raise Replica.Context.version"));
            }
            else if (Market.TRY_LATER != log.append(out, encodeOpen()))
            {
                openRetry.onSent(nowNs);
            }
        }
    }

    private int encodeOpen()
    {
        if (!isAuthenticated)
        {
            return new RunnerOpenEncoder().wrapAndApplyHeader(out, 0, headerEncoder).instance(instance).seenTxid(statusTxid)
                .firstSequence(config.firstSequence).putName(name, 0, name.length).limit();
        }

        return new RunnerSessionOpenEncoder().wrapAndApplyHeader(out, 0, headerEncoder).sender(secretHash)
            .timeoutMs((int)config.sessionTimeout.toMillis()).instance(instance).seenTxid(statusTxid)
            .firstSequence(config.firstSequence).firstMessage(config.firstMessage).principal("")
            .receivesMessages(RunnerMessages.flag(null != config.messageHandler)).putName(name, 0, name.length).limit();
    }

    private void onOpenOutcome(final long txid)
    {
        openTxid = txid > 0 ? Math.min(openTxid, txid) : openTxid;
    }

    private void deliver(final RunnerMessageDecoder message)
    {
        if (isOpened() && messages.isNext(message, commands.answered()))
        {
            committedEpoch = Math.max(committedEpoch, message.epoch());
            replyCount++;
            messages.deliver(message);
        }
    }

    private void onAnswer(final RunnerAnswerDecoder message)
    {
        if (queries.isOldest(message.number()))
        {
            progressNs = commands.isEmpty() ? nowNs : progressNs;
            replyCount++;
            queries.removeOldest();
            config.answerHandler.onReply(reply.wrap(message));
        }
    }

    private void onReply(final RunnerOrderedReplyDecoder message)
    {
        message.wrapReply(nested);
        if (message.afterMessage() <= messages.last() && RunnerReplyDecoder.TEMPLATE_ID == RunnerMessages.templateOf(nested))
        {
            onReply(replyDecoder.wrapAndApplyHeader(nested, 0, header));
        }
    }

    private void onReply(final RunnerReplyDecoder message)
    {
        if (commands.isEmpty() || message.sequence() != commands.answered() + 1)
        {
            return; // A duplicate, or a reply was lost. The primary sends them again when the hellos show no progress.
        }

        // A reply from before this session answers whatever the gateway's previous run has submitted under that sequence.
        final boolean isOther =
            message.txid() < session && ReplyCode.REPLY_EXPIRED != message.code() && message.commandCrc() != commands.oldestCrc();
        committedEpoch = Math.max(committedEpoch, message.epoch());
        progressNs = nowNs;
        replyCount++;
        final long sequence = commands.removeOldest();
        handler.onReply(isOther ? reply.empty(Reply.Code.OTHER_CONTENT, sequence) : reply.wrap(message));
    }

    /** @param details null for a replica of version 0.3. */
    private void onStatus(final Connection from, final RunnerStatusDecoder message, final RunnerSessionStatusDecoder details)
    {
        final boolean isPrimary = RoleCode.PRIMARY == message.role();
        final boolean isNewReplica = from.replica != message.replica();
        from.replica = message.replica();
        from.primary = isPrimary ? from.replica : from.primary;
        from.isDuplicate = from != connections.get(0) && from.replica == connections.get(0).primary;
        otherRole = isPrimary || RoleCode.NULL_VAL == message.role() ? otherRole : Role.of(message.role());
        final boolean isNewTerm = message.epoch() != epoch ? message.epoch() > epoch : message.term() > term;
        if (isPrimary && (isNewTerm || (message.epoch() == epoch && message.term() == term && message.txid() >= statusTxid)))
        {
            epoch = message.epoch();
            term = message.term();
            statusTxid = message.txid();
            statusReceived = message.received();
            statusNs = nowNs;
            format = null == details ? 0 : details.format();
            isAuthenticated = isOpened() ? isAuthenticated : format > ReplicatedState.FIRST_FORMAT;
            routeQueries(from, isNewTerm);
            if (isOpened())
            {
                checkSession(message, isNewTerm);
            }
            else
            {
                tryToOpen(message);
            }

            if (null != details && null == failure)
            {
                checkDetails(message, details);
            }
        }

        // Replicas on this machine share one connection, and their addresses are of no use.
        if ((isPrimary && isNewTerm) || (isNewReplica && from != connections.get(0)))
        {
            final String node = message.node();
            primaryNode = isPrimary && isNewTerm ? node : primaryNode;
            reportedNodes.onList(message.addresses(), isPrimary && isNewTerm);
        }
    }

    /** Prefers shared memory, and otherwise stays with a connection for as long as the primary responds on it. */
    private void routeQueries(final Connection from, final boolean isNewTerm)
    {
        from.primaryNs = nowNs;
        if (isNewTerm || null == primaryConnection ||
            (from != primaryConnection && (from == connections.get(0) || nowNs - primaryConnection.primaryNs >= PAUSE_NS)))
        {
            primaryConnection = from;
            queries.sendTo(from.streams.connection.requests(), from.id);
        }
    }

    private void checkDetails(final RunnerStatusDecoder primary, final RunnerSessionStatusDecoder details)
    {
        if (isOpened() && instance == primary.instance())
        {
            if (primary.epoch() > committedEpoch && details.lastMessage() < messages.last())
            {
                end(SessionFailures.lostMessages(config));
            }

            messages.onConfirmed(details.confirmedMessage());
            finalMessage = SessionCode.OPEN == details.code() ? finalMessage : Math.min(finalMessage, details.lastMessage());
            // Messages that follow a command which this session has not repeated stay for the next session.
            final boolean hasMessages =
                null != config.messageHandler && messages.last() < finalMessage && primary.received() == primary.lastSequence();
            if (SessionCode.OPEN != details.code() && commands.answered() >= primary.received() && !hasMessages)
            {
                end(SessionFailures.of(config, details));
            }
        }
        else if (!isOpened() && SessionCode.OPEN != details.code())
        {
            end(SessionFailures.of(config, details));
        }
    }

    private void tryToOpen(final RunnerStatusDecoder primary)
    {
        if (instance == primary.instance() && primary.session() > 0 && primary.received() >= 0)
        {
            session = primary.session();
            committedEpoch = primary.epoch();
            commands.start(session, primary.received() + 1, isAuthenticated);
            connections.forEach((connection) -> connection.timer.reset()); // The next hello asks for the messages.
        }
        else if (primary.txid() >= openTxid && config.firstSequence > primary.lastSequence() + 1)
        {
            // A primary that has not applied the request may have been deposed, and may lack the last commands.
            end(new StateMachineException(StateMachineException.Code.UNKNOWN_SEQUENCE, "gateway '" + config.name +
                "' cannot start at sequence " + config.firstSequence + ", because the last one that market '" + config.market +
                "' has from it is " + primary.lastSequence() + ". Check the gateway's name and firstSequence"));
        }
    }

    private void checkSession(final RunnerStatusDecoder primary, final boolean isNewTerm)
    {
        // A primary of a later epoch has applied everything that was committed before, unless an operator has accepted its loss.
        // A retry gets a reply of an old epoch, which may overtake a status. Therefore only applied commands are compared.
        final boolean isLater = primary.epoch() > committedEpoch;
        if (primary.session() > session)
        {
            end(new StateMachineException(StateMachineException.Code.REPLACED, "a later gateway with the name '" + config.name +
                "' has connected to market '" + config.market + "'. Give each gateway its own name"));
        }
        else if (instance != primary.instance() ? isLater || primary.txid() >= session :
            isLater && primary.lastSequence() < commands.answered())
        {
            end(new StateMachineException(StateMachineException.Code.UNKNOWN_SEQUENCE, "market '" + config.market +
                "' no longer has this gateway's last commands: an operator has accepted the loss of frames, or too many other " +
                "gateways have connected since. Connect again"));
        }
        else if (isNewTerm && commands.isDurableAfter(primary.received()))
        {
            commands.resendAfter(primary.received());
        }
    }

    /** Explains why the gateway is not open, or has no reply. */
    String describeWait()
    {
        if (null != primaryNode && nowNs - statusNs < PAUSE_NS)
        {
            return "the primary is at node '" + primaryNode + "', but " +
                (log.lastError().isEmpty() ? "the market accepts no appends; check 'belay status'" : log.lastError()) +
                (nodeAddresses().isEmpty() && !config.replicas.isEmpty() ?
                    ". No node has an address for remote clients: set belay.node.NAME.clients for both nodes" : "");
        }

        if (nowNs - refusedUntilNs < 0)
        {
            return "a replica has reached its limit of " + GatewayServer.SESSIONS_MAX + " connected gateways. Close unused " +
                "gateways, or let threads share one";
        }

        if (null != primaryNode)
        {
            return "the primary at node '" + primaryNode + "' no longer responds, and no other has been found. Check 'belay " +
                "status', and that the gateway has the addresses of the replicas on other machines";
        }

        if (Role.RECOVERING == otherRole)
        {
            return "only a replica in the role RECOVERING responds. Wait until it has applied the log, which 'belay status' " +
                "shows, or raise the timeout. A primary on another machine needs Gateway.Context.replicas";
        }

        return (null == otherRole ? "no replica responds" : "only a replica in the role " + otherRole + " responds") +
            " on this machine" + (config.replicas.isEmpty() ? "" : " or at " + String.join(", ", config.replicas)) +
            ". Check the market's name. Start a Replica beside the market's owner. If that is on another machine, set " +
            "Replica.Context.listen there and Gateway.Context.replicas here" +
            (config.replicas.isEmpty() ? "" : ". If the cluster is encrypted, check the secret in Gateway.Context.link");
    }

    /** Ends the gateway, unless it has already ended. The next poll completes the commands that have no reply as UNKNOWN. */
    void end(final StateMachineException reason)
    {
        failure = null == failure ? reason : failure;
    }

    /** Polls for the outcome of {@link #sendClose}, and returns whether it is still to come. */
    boolean isClosePending()
    {
        log.poll((sequence, txid, w) -> closeSequence = sequence == closeSequence ? Market.TRY_LATER : closeSequence);

        return Market.TRY_LATER != closeSequence;
    }

    /** Ends the session. If the frame is lost, the session times out, is replaced, or is evicted from a full table. */
    void sendClose()
    {
        if (isOpened() && isAuthenticated)
        {
            closeSequence = messages.confirm(session, true);
            log.flush();
        }
        else if (isOpened() && 0 == name.length)
        {
            log.append(out, new RunnerCloseEncoder().wrapAndApplyHeader(out, 0, headerEncoder).session(session).limit());
            log.flush();
        }
    }
}
