/**
 * Object stores: storage for named, write-once objects, with no knowledge of their content.
 * <p>
 * Start reading at {@link io.belay.files.store.SegmentStore}.
 */
@Internal
package io.belay.files.store;

import io.belay.support.api.Internal;
