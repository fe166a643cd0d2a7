/**
 * A range of one market's committed entries as a file: the same at each node.
 * <p>
 * Where to begin: {@link io.belay.files.segment.PackedSegment} has the layout, {@link io.belay.files.segment.ObjectName} the
 * names.
 */
package io.belay.files.segment;
