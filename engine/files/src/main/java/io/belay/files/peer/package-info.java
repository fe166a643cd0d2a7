/**
 * Files between two processes, by the transfer that snapshots take between nodes. Links are sealed below, so there is no
 * handshake.
 * <p>
 * Where to begin: a {@link io.belay.files.peer.Fetch} asks a {@link io.belay.files.peer.Peer}, and its
 * {@link io.belay.files.peer.FileServer} answers. None of them knows Aeron; {@link io.belay.files.peer.PeerStreams} does.
 */
package io.belay.files.peer;
