/**
 * Inbound and outbound streams: the seam between the engine and Aeron, and the one place that reads an offer's result.
 * <p>
 * Where to begin: {@link io.belay.transport.OutboundStream} and {@link io.belay.transport.InboundStream} say what all else
 * relies on; {@link io.belay.transport.AeronStreams} opens them over Aeron; the test kit has others in memory. A server
 * keeps its clients in a {@link io.belay.transport.SessionTable}, and they reach it by {@link io.belay.transport.Connector}.
 * <p>
 * <b>A restarted node buries its predecessor</b> ({@code DriverClients}). The driver would keep a killed client's
 * subscriptions for ten seconds, and hold back every stream that they share. The new node holds the journal's lock, so the
 * old one is dead, and the driver is told so by that client's own close.
 * <p>
 * <b>A killed driver is buried, too</b> ({@code DriverTime}). Its clients would go by its last heartbeat for ten seconds. The
 * first one that sees its lock free writes in that place what a driver writes that ends in order, and all others read it.
 */
package io.belay.transport;
