package io.belay.transport;

import io.aeron.Aeron;
import io.aeron.DriverProxy;
import io.aeron.status.HeartbeatTimestamp;
import org.agrona.concurrent.status.CountersReader;

/**
 * Inspects and closes other clients of a media driver by their client ids.
 * <p>
 * The driver keeps the publications and subscriptions of a killed process until the client liveness timeout expires, which is 10
 * s by default. Until then they back pressure every stream that they share with other clients.
 */
public final class DriverClients
{
    /** Returned by {@link #heartbeatMs} for a client that the driver does not know. */
    public static final long NO_CLIENT = Long.MIN_VALUE;

    private final Aeron aeron;

    /**
     * Creates a view of the driver to which the given client is connected.
     */
    public DriverClients(final Aeron aeron)
    {
        this.aeron = aeron;
    }

    /**
     * Returns the time of a client's last heartbeat. A running client updates it at least twice a second.
     *
     * @param clientId the client's id, as returned by {@link CountersReader#getCounterOwnerId}.
     * @return the time in epoch milliseconds, or {@link #NO_CLIENT}.
     */
    public long heartbeatMs(final long clientId)
    {
        final CountersReader counters = aeron.countersReader();
        final int counterId = HeartbeatTimestamp.findCounterIdByRegistrationId(
            counters, HeartbeatTimestamp.HEARTBEAT_TYPE_ID, clientId);

        return CountersReader.NULL_COUNTER_ID == counterId ? NO_CLIENT : counters.getCounterValue(counterId);
    }

    /**
     * Sends the close command on behalf of a client whose process is known to be dead. The driver releases the client's resources
     * at its next timer check, which runs once a second by default. This method does not wait for that.
     *
     * @param clientId the id of the dead client.
     */
    public void closeDeadClient(final long clientId)
    {
        new DriverProxy(aeron.context().toDriverBuffer(), clientId).clientClose();
    }
}
