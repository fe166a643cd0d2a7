/**
 * Starts and monitors child processes, for tests, demos, benchmarks and the crash harness.
 */
@Internal
package io.belay.support.child;

import io.belay.support.api.Internal;
