package io.belay.client;

import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorRequest.Kind;
import io.belay.client.internal.OperatorResponse;
import io.belay.sbe.client.Command;
import io.belay.support.api.PublicApi;
import io.belay.transport.NodeCounter;
import io.belay.wire.MarketId;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * Administrative commands that change a market's owner or standby, like {@code belay promote}, {@code belay handover} and
 * {@code belay assign}; that create, close and delete markets; and that reload the configuration. Obtain an instance from
 * {@link BelayClient#operator()}.
 * <p>
 * Commands go to the node to which the client {@linkplain BelayClient.Context#node connected}, called <em>this node</em> below.
 * They do not follow a market's owner, and a node on another machine refuses them.
 * <pre>{@code
 * // Move BTC-USD from its owner, alpha, to its standby, beta.
 * BelayClient.Context context = new BelayClient.Context().aeronDirectoryName("/dev/shm/belay").node("alpha");
 * try (BelayClient client = BelayClient.connect(context))
 * {
 *     Change change = client.operator().handOver("BTC-USD", "beta", TimeUnit.SECONDS.toNanos(30));
 *     System.out.println(change.isDone() ? "the owner is " + change.owner() : change.ending() + ": " + change.text());
 * }
 * }</pre>
 * <p>
 * Every method blocks until the change has finished or the timeout expires, and delivers the outcomes of appends meanwhile. A
 * refusal or failure is returned as a {@link Change}. A timeout or an interrupt throws, but does not cancel a command that was
 * already sent, so check {@code belay status} before repeating it.
 * <p>
 * The node logs the user and process id of the caller. If {@code belay.operators.group} is set on the node and this process is
 * not in that group, every call but {@link #listMarkets} returns {@link Change.Ending#REFUSED}.
 * <p>
 * Not thread-safe: an operator shares the threading rules of its {@link BelayClient}. Calling a method from a handler throws an
 * {@link IllegalStateException}, and an invalid market name throws an {@link IllegalArgumentException}.
 */
@PublicApi
public final class Operator
{
    private final ClientCore clientCore;

    Operator(final ClientCore clientCore)
    {
        this.clientCore = clientCore;
    }

    /**
     * Makes this node the owner of a market. If the current owner responds, it hands the market over without loss. If the owner
     * is unresponsive, this node takes over and runs degraded, at W=1, provided that it has the degraded-mode permission or the
     * caller accepts loss. When the other node returns, it catches up and the market returns to W=2 automatically.
     *
     * @param market         the market's name.
     * @param isLossAccepted true to take over even though acknowledged appends may be lost. The decision is recorded in the
     *                       journal.
     * @param timeoutNs      the maximum time to wait, in nanoseconds. The change continues after a timeout.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change promote(final String market, final boolean isLossAccepted, final long timeoutNs)
    {
        return change(MarketId.of(market), Command.PROMOTE, isLossAccepted, false, "", timeoutNs);
    }

    /**
     * Makes this node the owner of all markets of another node, as {@link #promote} does for one market.
     *
     * @param owner          the name of the node that currently owns the markets.
     * @param isLossAccepted true to take over even though acknowledged appends may be lost.
     * @param timeoutNs      the maximum time to wait for all markets, in nanoseconds. The changes continue after a timeout.
     * @return the combined result, which is {@code DONE} only if every market was taken over.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change promoteAllOf(final String owner, final boolean isLossAccepted, final long timeoutNs)
    {
        return change(0, Command.PROMOTE, isLossAccepted, false, owner, timeoutNs);
    }

    /**
     * Hands a market that this node owns over to its standby. Appends pause briefly, and nothing is lost.
     *
     * @param market    the market's name.
     * @param node      the name of the market's standby.
     * @param timeoutNs the maximum time to wait, in nanoseconds. The change continues after a timeout.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change handOver(final String market, final String node, final long timeoutNs)
    {
        return change(MarketId.of(market), Command.HANDOVER, false, false, node, timeoutNs);
    }

    /**
     * Replaces the standby of a market that this node owns. The old standby must first acknowledge its removal, because it may
     * have the permission to take over at W=1. The command completes when the new standby has caught up.
     *
     * @param market         the market's name.
     * @param standby        the name of the new standby; empty for none, in which case the market runs at W=1.
     * @param isLossAccepted true to make the new standby discard the entries that only it has, even if they were acknowledged.
     *                       This is needed if the logs have diverged because that node continued as owner while another was
     *                       promoted.
     * @param isVouched      true if the old standby is unreachable and the caller confirms that its disk has been wiped. The
     *                       confirmation is recorded in the journal.
     * @param timeoutNs      the maximum time to wait, in nanoseconds. The change continues after a timeout.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change assign(
        final String market,
        final String standby,
        final boolean isLossAccepted,
        final boolean isVouched,
        final long timeoutNs)
    {
        return change(MarketId.of(market), Command.ASSIGN, isLossAccepted, isVouched, standby, timeoutNs);
    }

    /**
     * Moves all markets to this node's site without loss, like {@code belay site switch}. This node becomes their owner, and
     * another node of its site their standby. Markets that are already at this site stay where they are.
     *
     * @param isDryRun  true to only check that every market can move.
     * @param timeoutNs the maximum time to wait, in nanoseconds. The changes continue after a timeout.
     * @return the combined result. After {@code FAILED}, repeat the call to move the remaining markets.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change switchSite(final boolean isDryRun, final long timeoutNs)
    {
        return change(0, isDryRun ? Command.SITE_SWITCH_CHECK : Command.SITE_SWITCH, false, false, "", timeoutNs);
    }

    /**
     * Makes this node the owner of all markets of a lost site, at the ends of its own logs. It is refused while a node of that
     * site responds. <b>With a sharded store or a state machine, use {@code belay site promote} instead,</b> which first ends
     * their markets at a consistent point.
     *
     * @param isLossAccepted true to promote this node; false to only check whether the promotion would be refused.
     * @param timeoutNs      the maximum time to wait, in nanoseconds. The changes continue after a timeout.
     * @return the combined result.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change promoteSite(final boolean isLossAccepted, final long timeoutNs)
    {
        return change(0, Command.SITE_PROMOTE, isLossAccepted, false, "", timeoutNs);
    }

    /**
     * Discards the end of a follower's log, as {@code belay site promote} does before {@link #promoteSite}. The journal keeps the
     * entries, marked as superseded. It is refused unless this node is a follower whose owner does not respond.
     *
     * @param market    the market's name.
     * @param position  the position of the last entry to keep.
     * @param txid      the txid of the last frame up to that position, which the caller must have read from this node's journal.
     * @param timeoutNs the maximum time to wait, in nanoseconds.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change truncate(final String market, final long position, final long txid, final long timeoutNs)
    {
        return change(MarketId.of(market), Command.TRUNCATE, true, false, position + ":" + txid, timeoutNs);
    }

    /**
     * Lets this node follow again after its logs have diverged from those of their owners, like {@code belay rejoin}.
     *
     * @param market         the market's name; empty for all markets that have followers.
     * @param isLossAccepted true to discard the entries that only this node has, even if they were acknowledged.
     * @param timeoutNs      the maximum time to wait, in nanoseconds.
     * @return {@code DONE} once no log has diverged; {@code REFUSED}, with a list of those entries, if their loss is not
     *         accepted.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed or this node is
     *         lost.
     */
    public Change rejoin(final String market, final boolean isLossAccepted, final long timeoutNs)
    {
        return change(market.isEmpty() ? 0 : MarketId.of(market), Command.REJOIN, isLossAccepted, false, "", timeoutNs);
    }

    /**
     * Creates markets, and waits until they accept appends. {@code belay.markets.dynamic} must allow their names, and this node
     * must be their configured owner. Idempotent.
     *
     * @param names     the names of up to 10,000 markets.
     * @param timeoutNs the time that the node may take, in nanoseconds. The call waits up to a second longer for its response.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed.
     */
    public MarketReport createMarkets(final Collection<String> names, final long timeoutNs)
    {
        return MarketReport.of(call(Kind.CREATE, names, timeoutNs));
    }

    /**
     * Closes markets that this node owns, and waits until their last txids are final. They can still be read, but refuse appends
     * with {@link RefusalCode#MARKET_CLOSED}, and cannot be reopened. Idempotent.
     *
     * @param names     the names of up to 10,000 markets.
     * @param timeoutNs the time that the node may take, in nanoseconds. The call waits up to a second longer for its response.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed.
     */
    public MarketReport closeMarkets(final Collection<String> names, final long timeoutNs)
    {
        return MarketReport.of(call(Kind.CLOSE, names, timeoutNs));
    }

    /**
     * Deletes closed markets that this node owns. Their backups remain, and their names cannot be used again. Idempotent.
     *
     * @param names     the names of up to 10,000 markets.
     * @param isForced  true to delete them even if a backup, follower or named reader still needs their frames.
     * @param timeoutNs the time that the node may take, in nanoseconds. The call waits up to a second longer for its response.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed.
     */
    public MarketReport deleteMarkets(final Collection<String> names, final boolean isForced, final long timeoutNs)
    {
        return MarketReport.of(call(isForced ? Kind.FORCE_DELETE : Kind.DELETE, names, timeoutNs));
    }

    /**
     * Describes markets, including named ones that are deleted. Unknown names are left out. Any user may call this method.
     *
     * @param names     the names of up to 10,000 markets; empty for all open and closed ones.
     * @param timeoutNs the time that the node may take, in nanoseconds. The call waits up to a second longer for its response.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed.
     */
    public MarketReport listMarkets(final Collection<String> names, final long timeoutNs)
    {
        return MarketReport.of(call(Kind.LIST, names, timeoutNs));
    }

    /**
     * Makes this node read its configuration files again, like {@code belay config reload}. It applies nothing unless they are
     * valid. The other services of its machine follow within seconds. Idempotent.
     *
     * @param isDryRun  true to only validate the files, and report the changes.
     * @param timeoutNs the time that the node may take, in nanoseconds. The call waits up to a second longer for its response.
     * @return the result of the command.
     * @throws BelayException with the code {@code TIMEOUT} or {@code INTERRUPTED}, or if the client is closed.
     */
    public ReloadReport reloadConfig(final boolean isDryRun, final long timeoutNs)
    {
        return ReloadReport.of(call(isDryRun ? Kind.CHECK_RELOAD : Kind.RELOAD, List.of(), timeoutNs));
    }

    private OperatorResponse call(final Kind kind, final Collection<String> names, final long timeoutNs)
    {
        final OperatorRequest request = new OperatorRequest(kind, List.copyOf(names), timeoutNs);
        final boolean isOutermost = clientCore.guard().enter();
        try
        {
            clientCore.requireNotInHandler("a blocking call");
            clientCore.end().requireOpen();
            clientCore.requireNotCancelled("nothing was sent");
            final Session session = clientCore.sessions().home();
            if (session.isRemote())
            {
                return OperatorResponse.refused("node '" + session.nodeName() + "' is on another machine: run the command there");
            }

            final Path socket = NodeCounter.operatorSocket(clientCore.aeronDirectory(), session.nodeId());

            return new OperatorCall(session.nodeName(), request).await(socket, () ->
            {
                clientCore.poll();
                clientCore.requireNotCancelled("the node may still act on the request");
            });
        }
        finally
        {
            clientCore.guard().exit(isOutermost);
        }
    }

    private Change change(
        final long marketId,
        final Command command,
        final boolean isLossAccepted,
        final boolean isVouched,
        final String nodeName,
        final long timeoutNs)
    {
        final boolean isOutermost = clientCore.guard().enter();
        try
        {
            final Session session = clientCore.sessions().home();
            final Path socket =
                session.isRemote() ? null : NodeCounter.operatorSocket(clientCore.aeronDirectory(), session.nodeId());
            try (CommandRegistration registration = new CommandRegistration(socket, timeoutNs))
            {
                return clientCore.blocking().call(session, (correlationId) ->
                {
                    final byte[] request = session.requests().encodeCommand(
                        correlationId, session.id(), marketId, command, isLossAccepted, isVouched, nodeName);

                    return registration.poll(request) && session.requests().send(request);
                }, timeoutNs).change();
            }
        }
        finally
        {
            clientCore.guard().exit(isOutermost);
        }
    }
}
