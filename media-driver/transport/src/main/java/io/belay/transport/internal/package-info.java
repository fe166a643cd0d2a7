/** Parts of the transport that Belay's other modules use, and that may change in any release. */
@Internal
package io.belay.transport.internal;

import io.belay.support.api.Internal;
