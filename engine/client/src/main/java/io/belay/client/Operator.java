package io.belay.client;

import java.nio.file.Path;

import io.belay.sbe.client.Command;
import io.belay.transport.NodeCounter;
import io.belay.wire.MarketId;

/**
 * What an operator asks of a client's node: to change who keeps a market. All calls block until the change has ended.
 * <p>
 * The node logs the user and process id of the caller. If it has {@code belay.operators.group} set and this process is not in
 * that group, every call returns {@link Change.Ending#REFUSED}.
 */
public final class Operator
{
    private final Appends appends;

    Operator(final Appends appends)
    {
        this.appends = appends;
    }

    /**
     * Makes the node the owner of a market. When the present owner answers, it hands the market over and
     * nothing is lost. When it is silent, the node becomes the owner alone, with W=1, if it holds the right to; a
     * standby that comes back is brought up and counted again by itself.
     *
     * @param market         by name.
     * @param isLossAccepted whether to go on although acknowledged appends may be lost; written into the journal.
     * @param timeoutNs      to wait for the end; the change goes on when it is over.
     * @return how it ended.
     * @throws BelayException with TIMEOUT, or because the client is closed or its node is gone.
     */
    public Change promote(final String market, final boolean isLossAccepted, final long timeoutNs)
    {
        return change(MarketId.of(market), Command.PROMOTE, isLossAccepted, false, "", timeoutNs);
    }

    /**
     * Makes the node the owner of all markets of another node, as {@link #promote} does for one.
     *
     * @param owner          the node that owns them now, by name.
     * @param isLossAccepted whether to go on although acknowledged appends may be lost.
     * @param timeoutNs      to wait for the end of all.
     * @return how they ended; done when all were.
     * @throws BelayException with TIMEOUT, or because the client is closed or its node is gone.
     */
    public Change promoteAllOf(final String owner, final boolean isLossAccepted, final long timeoutNs)
    {
        return change(0, Command.PROMOTE, isLossAccepted, false, owner, timeoutNs);
    }

    /**
     * Hands a market that the node owns over to its standby: nothing is lost, appends wait.
     *
     * @param market    by name.
     * @param node      the standby, by name.
     * @param timeoutNs to wait for the end; the change goes on when it is over.
     * @return how it ended.
     * @throws BelayException with TIMEOUT, or because the client is closed or its node is gone.
     */
    public Change handOver(final String market, final String node, final long timeoutNs)
    {
        return change(MarketId.of(market), Command.HANDOVER, false, false, node, timeoutNs);
    }

    /**
     * Gives a market that the node owns another standby. The old one must accept that it is none any more,
     * for it may hold the right to go on alone. Ends when the new one holds all.
     *
     * @param market         by name.
     * @param standby        the new standby, by name; empty for none, so that the market goes on with W=1.
     * @param isLossAccepted whether the new standby shall drop what only it holds, though that may have been
     *                       acknowledged: the history of an owner that went on while another one was promoted.
     * @param isVouched      whether the caller vouches that the disk of the old standby, which cannot be asked, is
     *                       wiped; written into the journal.
     * @param timeoutNs      to wait for the end; the change goes on when it is over.
     * @return how it ended.
     * @throws BelayException with TIMEOUT, or because the client is closed or its node is gone.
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

    private Change change(
        final long marketId,
        final Command command,
        final boolean isLossAccepted,
        final boolean isVouched,
        final String nodeName,
        final long timeoutNs)
    {
        final boolean isOutermost = appends.guard().enter();
        try
        {
            final Session session = appends.sessions().home();
            final Path socket =
                session.isRemote() ? null : NodeCounter.operatorSocket(appends.aeronDirectory(), session.nodeId());
            try (CommandRegistration registration = new CommandRegistration(socket, timeoutNs))
            {
                return appends.blocking().ask(session, (correlationId) ->
                {
                    final byte[] request = session.requests().encodeCommand(
                        correlationId, session.id(), marketId, command, isLossAccepted, isVouched, nodeName);

                    return registration.poll(request) && session.requests().send(request);
                }, timeoutNs).change();
            }
        }
        finally
        {
            appends.guard().exit(isOutermost);
        }
    }
}
