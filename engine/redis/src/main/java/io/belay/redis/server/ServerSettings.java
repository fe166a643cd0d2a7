package io.belay.redis.server;

import io.belay.redis.access.ServerCertificate;
import io.belay.redis.access.Users;
import io.belay.redis.access.WatchedFiles;

/**
 * The settings of the network thread.
 *
 * @param users null if clients need not authenticate.
 * @param tls   null for connections without TLS.
 */
public record ServerSettings(
    WatchedFiles<Users> users,
    WatchedFiles<ServerCertificate> tls,
    int connectionsMax,
    long memoryBytes,
    long stallTimeoutNs,
    boolean isFlushAllowed,
    boolean isOrderPerMarket,
    String version)
{
}
