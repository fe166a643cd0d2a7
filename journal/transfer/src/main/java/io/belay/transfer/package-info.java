/**
 * Moves files from one process to another, in pieces that are sent again when they are lost. It knows neither what is in a
 * file nor the messages: whoever uses it gives both a meaning, as {@code replication} does for snapshots.
 * <p>
 * {@link io.belay.transfer.FileReceiver} asks for a window of pieces at a time, and {@link io.belay.transfer.FileSender}
 * answers. The receiver alone remembers how far it has come, so either side may be restarted at any time.
 */
package io.belay.transfer;
