/** The {@code belay redis} command, which runs a {@link io.belay.redis.RedisGateway} as a service. */
package io.belay.cli.redis;
