/**
 * Inbound and outbound message streams: the interface between the engine and Aeron. Only this package interprets the result codes
 * of an Aeron offer.
 * <p>
 * Start with {@link io.belay.transport.OutboundStream} and {@link io.belay.transport.InboundStream}, which define the guarantees
 * that the engine relies on. {@link io.belay.transport.AeronStreams} implements them over Aeron, and the test sources have
 * in-memory implementations. A server tracks its clients in a {@link io.belay.transport.SessionTable}, and clients connect to it
 * with {@link io.belay.transport.Connector}.
 * <p>
 * <b>A restarted node closes its predecessor's Aeron client</b> ({@link io.belay.transport.DriverClients}). The driver would
 * otherwise keep a killed client's subscriptions for ten seconds, and they would back pressure every stream that they share. The
 * new node holds the journal's lock, which proves that the old one is dead, so it sends the close command on that client's
 * behalf.
 * <p>
 * <b>Clients detect a killed driver immediately.</b> They would otherwise trust its last heartbeat for ten
 * seconds. The first client that finds the driver's lock released overwrites the heartbeat with the value that a driver writes on
 * a clean shutdown, and all other clients read that value.
 */
@Internal
package io.belay.transport;

import io.belay.support.api.Internal;
