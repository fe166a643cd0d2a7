/**
 * Places where objects are kept by name, and written once. They know nothing of what the objects hold.
 * <p>
 * Where to begin: {@link io.belay.files.store.SegmentStore}.
 */
package io.belay.files.store;
