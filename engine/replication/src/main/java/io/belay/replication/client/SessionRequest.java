package io.belay.replication.client;

/**
 * A client's request to open a session.
 *
 * @param clientId    the id of the client, or 0 to have one assigned.
 * @param isNewClient whether this is the first process to use that id.
 * @param name        the name of the client in the node's log messages.
 * @param endpoint    the address and port at which a remote client receives responses, or null for a local client.
 */
public record SessionRequest(
    long correlationId, long clientId, boolean isNewClient, int responseStreamId, String name, int sourceId, String endpoint)
{
    private static final int NAME_LENGTH_MAX = 256;

    /** Creates the request of a local client. */
    public SessionRequest(
        final long correlationId,
        final long clientId,
        final boolean isNewClient,
        final int responseStreamId,
        final String name,
        final int sourceId)
    {
        this(correlationId, clientId, isNewClient, responseStreamId, name, sourceId, null);
    }

    boolean isRemote()
    {
        return null != endpoint;
    }

    /** Returns as much of the name as a session keeps. */
    String shortName()
    {
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_MAX));
    }

    String endpointOrEmpty()
    {
        return isRemote() ? endpoint : "";
    }
}
