package io.belay.redis.server;

import io.belay.redis.access.Users;
import io.belay.redis.access.WatchedFiles;
import javax.net.ssl.SSLContext;

/**
 * The settings of the network thread.
 *
 * @param users null if clients need not authenticate.
 * @param tls   null for connections without TLS.
 */
public record ServerSettings(
    WatchedFiles<Users> users,
    WatchedFiles<SSLContext> tls,
    int connectionsMax,
    long memoryBytes,
    long stallTimeoutNs,
    boolean isFlushAllowed,
    String version)
{
}
