/**
 * Transfers files between two processes, using the same protocol as snapshot transfer between nodes. The media driver provides
 * link encryption, so the protocol has no handshake.
 * <p>
 * Start reading at {@link io.belay.files.peer.PeerDownload}, which sends requests to a {@link io.belay.files.peer.Peer}, and at
 * {@link io.belay.files.peer.FileServer}, which responds to them. Only {@link io.belay.files.peer.PeerStreams} depends on Aeron.
 */
@Internal
package io.belay.files.peer;

import io.belay.support.api.Internal;
