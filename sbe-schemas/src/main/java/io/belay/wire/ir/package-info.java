/**
 * Parses SBE's intermediate representation (IR) of a schema. It is used to validate received messages, and by the tools that
 * print entries of any version. Begin reading at {@code Ir}. This package is not public API.
 */
@Internal
package io.belay.wire.ir;

import io.belay.support.api.Internal;
