/**
 * The parts of the wire format that the generated SBE codecs do not cover: the common prefix and checksum of entries, validation
 * of received messages, frame batches, market ids and epoch numbers. Begin reading at {@link io.belay.wire.Entry} and
 * {@link io.belay.wire.MessageGuard}.
 */
package io.belay.wire;
