/** Benchmarks of the Redis gateway. Start reading at {@link io.belay.bench.redis.RedisCommand}. */
package io.belay.bench.redis;
