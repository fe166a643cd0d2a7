package io.belay.bench.result;

import static io.belay.bench.result.Bounds.atLeast;
import static io.belay.bench.result.Bounds.atMost;

/** The goals for the Redis gateway. Each is the ratio of two metrics of the same round. */
public final class RedisGoals
{
    /** The p50 of a SET, and that of a put by the Java client. */
    public static final String LATENCY = "latency.gateway";
    public static final String LATENCY_JAVA = "latency.java";
    /** SETs per second at the gateway, and durable SETs per second at Valkey. */
    public static final String SET = "set.gateway";
    public static final String SET_VALKEY = "set.valkey";
    /** GETs per second at the gateway and at Valkey. */
    public static final String GET = "get.gateway";
    public static final String GET_VALKEY = "get.valkey";
    /** XADDs per second, and appends per second by a Java client that batches them and by one that does not. */
    public static final String XADD = "xadd.gateway";
    public static final String XADD_BATCHED = "xadd.java-batched";
    public static final String XADD_UNBATCHED = "xadd.java-unbatched";
    /** XADDs with IDMP per second. */
    public static final String XADD_IDMP = "xadd.gateway-idmp";
    /** The number of connections at which SETs and GETs per second are compared. */
    public static final int CONNECTIONS = 64;
    /** The number of requests in flight at which XADDs and appends are compared. */
    public static final int PIPELINE_DEPTH = 256;

    private RedisGoals()
    {
    }

    public static Goal latency(final Results results)
    {
        return results.ratio("SET, p50, against BelayStore.put", atMost(1.5, 1.2), LATENCY, LATENCY_JAVA);
    }

    public static Goal set(final Results results)
    {
        return results.ratio(
            "SET/s, " + CONNECTIONS + " connections, against Valkey with WAITAOF 1 1", atLeast(1, 3), SET, SET_VALKEY);
    }

    public static Goal get(final Results results)
    {
        return results.ratio("GET/s, " + CONNECTIONS + " connections, against Valkey", atLeast(0.4, 1), GET, GET_VALKEY);
    }

    public static Goal xadd(final Results results)
    {
        return results.ratio(
            "XADD/s, " + PIPELINE_DEPTH + " in flight, against batched Java appends", atLeast(0.4, 0.8), XADD, XADD_BATCHED);
    }

    public static Goal xaddIdmp(final Results results)
    {
        return results.ratio(
            "XADD IDMP/s, " + PIPELINE_DEPTH + " in flight, against plain XADD", atLeast(0.8, 1), XADD_IDMP, XADD);
    }

    /** Returns the rate of XADDs relative to a Java client with default settings. No goal applies to it. */
    public static PerRound xaddAgainstUnbatched(final Results results)
    {
        return results.figure(XADD).dividedBy(results.figure(XADD_UNBATCHED));
    }
}
