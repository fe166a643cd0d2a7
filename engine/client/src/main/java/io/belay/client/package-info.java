/**
 * The client library, with which an application appends to Belay's replicated log. The library contains no journal code and does
 * not need Chronicle Queue on the class path.
 * <p>
 * Start with {@link io.belay.client.BelayClient}, which explains durability and failover and has a complete example.
 * {@link io.belay.client.Market} appends, {@link io.belay.client.Outcome} is the result of an append, and
 * {@link io.belay.client.Operator} changes which nodes store a market. To read a market, use {@code BelayReader} from the
 * {@code belay-fanout} library.
 * <h2>Requirements</h2>
 * <ul>
 * <li>Java 25 or later, started with {@code --add-opens java.base/jdk.internal.misc=ALL-UNNAMED}.</li>
 * <li>The versions of Agrona and Aeron that Belay was built with. If another version comes first on the class path,
 *     {@code connect} logs a warning, or throws a {@link LinkageError} if a class or method is missing. Both name the versions
 *     found and required.</li>
 * </ul>
 * <h2>Implementation notes</h2>
 * <p>
 * Begin reading at {@link io.belay.client.ClientCore}, which assigns each append its client sequence and sends it over the
 * {@link io.belay.client.Session} with the node that owns the market.
 * <p>
 * <b>Owner discovery.</b> {@link io.belay.client.OwnerLocator} queries every reachable node: those on the local machine through
 * shared memory, and those on other machines if {@code Context.remote} is set. Discovery starts when a node reports that it does
 * not own the market, disconnects, or is briefly unresponsive. The claim with the highest epoch wins. The client does not wait
 * for the old owner, which may not know its successor. Nor does it wait for the media driver, in which the streams of a killed
 * process appear connected for seconds.
 * <p>
 * <b>Automatic resending is off by default</b> ({@code resendBufferLength}), because it costs one more copy of each append, and
 * because an order that has been delayed for a minute may no longer be wanted. {@code appendAndAwait} always resends, since it
 * still has the caller's buffer.
 * <p>
 * <b>Resending preserves order.</b> After a refusal, the client resends the first append alone, and the others once that append
 * is durable ({@link io.belay.client.ResendGate}). Appends that are already in transit cannot overtake them: each append carries
 * the number of refusals that its client has seen, and the node rejects it if that number is out of date.
 */
package io.belay.client;
