/**
 * A gateway that serves a key-value store and markets to Redis clients. {@link io.belay.redis.RedisGateway} assembles it from the
 * subpackages: {@code resp} (the protocol), {@code command} (requests and their completion), {@code keys} (the commands on keys),
 * {@code store} (their execution), {@code streams} (markets as streams), {@code access} (users and TLS) and
 * {@code server} (connections).
 */
package io.belay.redis;
