/** Encodings that several of Belay's modules use, and whose Java types may change in any release. */
@Internal
package io.belay.wire.internal;

import io.belay.support.api.Internal;
