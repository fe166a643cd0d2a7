package io.belay.runner;

import io.belay.sbe.runner.RunnerSessionStatusDecoder;

/** Explains to a gateway's user why its session was refused or has ended. */
final class SessionFailures
{
    private SessionFailures()
    {
    }

    static StateMachineException of(final Gateway.Context config, final RunnerSessionStatusDecoder status)
    {
        final String market = "market '" + config.market + "'";

        return switch (status.code())
        {
            case OTHER_PRINCIPAL -> new StateMachineException(StateMachineException.Code.SESSION_REFUSED, "the gateway name '" +
                config.name + "' of " + market + " belongs to another secret, or to the nodes' machines. Use a secret with " +
                "the same name as before, or another gateway name");
            case TABLE_FULL -> new StateMachineException(StateMachineException.Code.SESSION_REFUSED, market + " already has " +
                (config.name.isEmpty() ? GatewayTable.ANONYMOUS_MAX + " anonymous" : GatewayTable.NAMED_MAX + " named") +
                " gateways, none of which can be evicted. Close one, or reuse a name");
            case UNKNOWN_MESSAGE -> new StateMachineException(StateMachineException.Code.UNKNOWN_SEQUENCE, "gateway '" +
                config.name + "' cannot start at message " + config.firstMessage + ", which " + market + " does not have. Its " +
                "last message is " + status.lastMessage() + ", and the last confirmed one is " + status.confirmedMessage() +
                ". Check the gateway's name and firstMessage");
            case TIMEOUT -> new StateMachineException(StateMachineException.Code.SESSION_CLOSED, "the session has timed out, " +
                "because the primary of " + market + " has not heard from this gateway for " + config.sessionTimeout.toMillis() +
                " ms. Connect again, and poll regularly");
            default -> new StateMachineException(
                StateMachineException.Code.SESSION_CLOSED, "the state machine of " + market + " has closed the session");
        };
    }

    static StateMachineException lostMessages(final Gateway.Context config)
    {
        return new StateMachineException(StateMachineException.Code.UNKNOWN_SEQUENCE, "market '" + config.market +
            "' no longer has this gateway's last messages: an operator has accepted the loss of frames. Connect again");
    }
}
