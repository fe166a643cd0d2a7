package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.RunnerCloseDecoder;
import io.belay.sbe.runner.RunnerConfirmDecoder;
import io.belay.sbe.runner.RunnerOpenDecoder;
import io.belay.sbe.runner.RunnerSessionOpenDecoder;
import io.belay.sbe.runner.RunnerTimeoutDecoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.wire.MarketId;

import java.util.function.BiConsumer;

/** Applies the frames that open and close sessions, for the {@link FrameApplier}. Deterministic. */
final class SessionApplier
{
    /** Stands for the secret of a RunnerOpen, which is unknown. The hashes that nodes write are never negative. */
    private static final int UNKNOWN_SECRET = -1;

    private final ReplicatedState state;
    private final GatewayTable table;
    private final BiConsumer<Session, CloseReason> onEvent;

    private record Request(String name, long instance, long seenTxid, long firstSequence, int secretHash, String principal,
        long firstMessage)
    {
    }

    /** @param onEvent tells the state machine of a session's end or, with a null reason, of its beginning. */
    SessionApplier(final ReplicatedState state, final BiConsumer<Session, CloseReason> onEvent)
    {
        this.state = state;
        this.onEvent = onEvent;
        table = state.gateways;
    }

    void onOpen(final RunnerOpenDecoder frame)
    {
        open(new Request(frame.name(), frame.instance(), frame.seenTxid(), frame.firstSequence(), UNKNOWN_SECRET, "", 0),
            0, false);
    }

    void onOpen(final RunnerSessionOpenDecoder frame)
    {
        open(new Request(frame.name(), frame.instance(), frame.seenTxid(), frame.firstSequence(), frame.sender(),
            frame.principal(), frame.firstMessage()), Math.max(0, frame.timeoutMs()), Flag.T == frame.receivesMessages());
    }

    /** Begins a session and ends the gateway's previous one, unless the request is outdated or is refused. */
    private void open(final Request request, final int timeoutMs, final boolean receivesMessages)
    {
        final Sender known = table.find(GatewayTable.key(request.name, request.instance));
        final Sender sender = null == known ? new Sender(request.name) : known;
        if (0 == state.term || 0 == request.instance || !(request.name.isEmpty() || MarketId.isName(request.name)) ||
            table.isOutdated(known, request.instance, request.seenTxid) || !admit(request, sender))
        {
            return;
        }

        table.removeAbandonedBacklogs();
        close(sender, SessionCode.CLOSED, CloseReason.REPLACED);
        table.open(sender, request.instance, new Session(state.txid, request.name, request.principal));
        sender.received = 0 == request.firstSequence ? sender.replies.last() : request.firstSequence - 1;
        sender.answered = sender.received;
        sender.isAuthenticated = UNKNOWN_SECRET != request.secretHash;
        sender.isNameReserved |= sender.isAuthenticated;
        sender.secretHash = Math.max(0, request.secretHash);
        sender.timeoutMs = timeoutMs;
        sender.receivesMessages = receivesMessages;
        if (0 != request.firstMessage)
        {
            table.continueMessagesAt(sender, request.firstMessage);
        }

        if (state.isUpgraded())
        {
            table.expireAbandonedReplies();
        }

        table.trimReplies();
        announce(sender);
    }

    private boolean admit(final Request request, final Sender sender)
    {
        if (sender.isNameReserved && !isSameHolder(request, sender))
        {
            return refuse(request, SessionCode.OTHER_PRINCIPAL);
        }

        if (request.firstSequence < 0 || request.firstSequence > sender.replies.last() + 1)
        {
            return false; // The gateway finds this out from the last sequence in the primary's status.
        }

        if (0 != request.firstMessage &&
            (request.firstMessage < sender.messages.oldestKept() || request.firstMessage > sender.messages.last() + 1))
        {
            return refuse(request, SessionCode.UNKNOWN_MESSAGE);
        }

        if (null == sender.session && table.isFull(request.name.isEmpty()))
        {
            final Sender evicted = table.findEvictable(request.name.isEmpty(), request.secretHash);
            if (null == evicted)
            {
                return refuse(request, SessionCode.TABLE_FULL);
            }

            table.remove(evicted);
            close(evicted, SessionCode.CLOSED, CloseReason.EVICTED);
        }

        return true;
    }

    /** A gateway without a secret may go back to version 0.3, which is not authenticated, once its session has ended. */
    private static boolean isSameHolder(final Request request, final Sender sender)
    {
        // A session that a node of version 0.3 has opened has no principal, but the hash that the gateway has stated.
        final boolean isStatedSecret =
            sender.session.principal().isEmpty() && 0 != sender.secretHash && request.secretHash == sender.secretHash;

        return (isStatedSecret || request.principal.equals(sender.session.principal())) &&
            (UNKNOWN_SECRET != request.secretHash || !sender.isAuthenticated || !sender.isOpen());
    }

    private boolean refuse(final Request request, final SessionCode code)
    {
        table.refuse(request.instance, code);

        return false;
    }

    /** Tells the state machine of an open session, unless it knows the session already. */
    void announce(final Sender sender)
    {
        if (!sender.isAnnounced && sender.isOpen() && state.isUpgraded())
        {
            sender.isAnnounced = true;
            onEvent.accept(sender.session, null);
        }
    }

    /** Removes an anonymous gateway. One with a name is kept, because it may come back. */
    void onClose(final RunnerCloseDecoder frame)
    {
        final Sender sender = table.findSession(frame.session());
        if (null != sender && sender.name.isEmpty() && !sender.isAuthenticated)
        {
            onGatewayClosed(sender);
        }
    }

    void onConfirm(final RunnerConfirmDecoder frame)
    {
        final Sender sender = table.findSession(frame.session());
        if (null != sender && sender.accepts(frame.sender()))
        {
            sender.onUsed(state.txid);
            table.continueMessagesAt(
                sender, Math.max(sender.messages.first(), Math.min(frame.lastMessage(), sender.messages.last()) + 1));
            if (Flag.T == frame.closes())
            {
                onGatewayClosed(sender);
            }
        }
    }

    private void onGatewayClosed(final Sender sender)
    {
        if (sender.name.isEmpty())
        {
            table.remove(sender);
        }

        close(sender, SessionCode.CLOSED, CloseReason.CLOSED);
    }

    void onTimeout(final RunnerTimeoutDecoder frame)
    {
        final Sender sender = table.findSession(frame.session());
        if (null != sender && state.isTermOpen && frame.term() == state.term && frame.usedTxid() == sender.usedTxid)
        {
            close(sender, SessionCode.TIMEOUT, CloseReason.TIMEOUT);
        }
    }

    /** Closes a session if it is open, and tells the state machine if that has not been done. */
    void close(final Sender sender, final SessionCode code, final CloseReason reason)
    {
        sender.code = sender.isOpen() ? code : sender.code;
        if (sender.isAnnounced)
        {
            sender.isAnnounced = false;
            onEvent.accept(sender.session, reason);
        }
    }
}
