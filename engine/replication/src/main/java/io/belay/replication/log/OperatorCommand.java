package io.belay.replication.log;

import java.util.List;

import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandRequestDecoder;

/**
 * A decoded {@code CommandRequest}.
 *
 * @param sessionId      the session of the client that sent the command.
 * @param correlationId  the id of the request within that session.
 * @param marketId       the id of the market, or 0 to promote all markets of a node.
 * @param type           the kind of command.
 * @param isLossAccepted whether {@code --accept-loss} was given.
 * @param isWipeConfirmed      whether {@code --old-disk-is-wiped} was given.
 * @param nodeName       the node that the command names, or empty.
 */
public record OperatorCommand(
    long sessionId, long correlationId, long marketId, Command type, boolean isLossAccepted, boolean isWipeConfirmed,
    String nodeName)
{
    /** Longer than any valid node name. The name is logged, so its length must be bounded. */
    private static final int NAME_LENGTH_MAX = 128;

    public static OperatorCommand of(final CommandRequestDecoder request)
    {
        final String name = request.nodeName();

        return new OperatorCommand(request.clientSession(), request.correlationId(), request.marketId(), request.command(),
            BooleanType.T == request.lossAccepted(), BooleanType.T == request.vouched(),
            name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX)));
    }

    /** Returns a map key. A record's own {@code equals} is linked at its first call, which would stall the owner agent. */
    public List<Object> key()
    {
        return List.of(sessionId, correlationId, marketId, type, isLossAccepted, isWipeConfirmed, nodeName);
    }

    /** Returns the command as an operator types it, without the market. */
    public String describe()
    {
        final String text = switch (type)
        {
            case PROMOTE -> 0 == marketId ? "promote --all-of " + nodeName : "promote";
            case HANDOVER -> "handover --to " + nodeName;
            case SITE_SWITCH -> "site switch";
            case SITE_SWITCH_CHECK -> "site switch --dry-run";
            case SITE_PROMOTE -> "site promote";
            case TRUNCATE -> "truncate after position:txid " + nodeName;
            case REJOIN -> "rejoin";
            default -> "assign --standby " + (nodeName.isEmpty() ? "none" : nodeName);
        };

        return text + (isLossAccepted ? " --accept-loss" : "") + (isWipeConfirmed ? " --old-disk-is-wiped" : "");
    }
}
