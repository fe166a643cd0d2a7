/**
 * The format of a segment: an object that contains a range of one market's committed entries. Every node produces the same
 * segments.
 * <p>
 * Start reading at {@link io.belay.files.segment.PackedSegment} for the layout, and at {@link io.belay.files.segment.ObjectName}
 * for the naming scheme.
 */
@Internal
package io.belay.files.segment;

import io.belay.support.api.Internal;
