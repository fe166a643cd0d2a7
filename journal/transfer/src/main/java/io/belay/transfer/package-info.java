/**
 * Resumable file transfer between processes, in chunks that are retransmitted when lost. This package defines neither the file
 * contents nor the messages; subclasses supply both, as {@code replication} does for snapshots.
 * <p>
 * Begin reading at {@link io.belay.transfer.FileReceiver}, which requests a window of chunks at a time from a
 * {@link io.belay.transfer.FileSender}. Only the receiver keeps a durable record of progress, so either side may be restarted at
 * any time.
 */
@Internal
package io.belay.transfer;

import io.belay.support.api.Internal;
